import type { ClusterView, GroupView, NodeView } from './cluster-view.js';

/**
 * Min difference in ms that counts as skew, for a node's wall clock or a group's replicated clock (log time). Request latency could explain
 * a smaller one.
 */
const MIN_NOTABLE_SKEW_MS = 1_000;

/** How far a group's log time, the replicated clock that expires keys and deadlines, is from the nodes' wall clocks. */
export interface LogTimeView {
  readonly group: string;
  readonly leader?: string;
  /** Time in ms by which the group's replicated clock (log time) lags the wall clocks. Negative if it is ahead, and 0 if it is in sync. */
  readonly behind?: number;
  readonly unknown?: 'no leader' | 'leader not asked';
}

/** Returns each node's clock skew: the time in ms by which its clock is ahead of the median of the known clocks. */
export const clockSkewsOf = ({ nodes }: ClusterView): ReadonlyMap<string, number> => {
  const offsets = nodes.flatMap(({ name, clock }) => (clock === undefined ? [] : [[name, midpoint(clock)] as const]));
  const sorted = offsets.map(([, clock]) => clock).sort((a, b) => a - b);
  const median = sorted[(sorted.length - 1) >> 1] ?? 0;
  return new Map(offsets.map(([name, clock]) => [name, notableSkew(clock - median)]));
};

const midpoint = ({ least, most }: Required<NodeView>['clock']): number => (least + most) / 2;

const notableSkew = (ms: number): number => (Math.abs(ms) < MIN_NOTABLE_SKEW_MS ? 0 : Math.round(ms));

/**
 * Returns how far each group's replicated clock (log time) is from the wall clocks. Groups whose protocol has no such clock are omitted.
 */
export const logTimesOf = (clusterView: ClusterView, groups: readonly GroupView[]): readonly LogTimeView[] => {
  const clocks = clockSkewsOf(clusterView);
  return groups
    .filter(({ reports }) => [...reports.values()].some(({ logTime }) => logTime !== undefined))
    .map(({ name: group, leader, reports }): LogTimeView => {
      if (leader === undefined) return { group, unknown: 'no leader' };
      const status = reports.get(leader);
      if (status === undefined) return { group, leader, unknown: 'leader not asked' };
      const { logTimeAhead } = status;
      if (typeof logTimeAhead !== 'number') return { group, unknown: 'no leader' };
      return { group, leader, behind: notableSkew(-logTimeAhead - (clocks.get(leader) ?? 0)) };
    });
};
