import type { ClusterView, GroupView, NodeView } from './cluster-view.js';

/** Clock skew in ms below which a difference in a clock or in log time is ignored, because request latency could explain it. */
const MIN_NOTABLE_SKEW_MS = 1_000;

/** The skew between a group's log time and the wall clocks. */
export interface LogTimeView {
  readonly group: string;
  readonly leader?: string;
  /** Time in ms by which log time lags the clocks. Negative if it is ahead, and 0 if it is in sync. */
  readonly behind?: number;
  /** The reason why the skew is unknown. */
  readonly unknown?: 'no leader' | 'leader not asked' | 'older version';
}

/** Returns each node's clock skew: the time in ms by which its clock is ahead of the median of the known clocks. */
export const clockSkewsOf = ({ nodes }: ClusterView): ReadonlyMap<string, number> => {
  const known = nodes.flatMap(({ name, clock }) => (clock === undefined ? [] : [[name, middleOf(clock)] as const]));
  const sorted = known.map(([, clock]) => clock).sort((a, b) => a - b);
  const median = sorted[(sorted.length - 1) >> 1] ?? 0;
  return new Map(known.map(([name, clock]) => [name, notable(clock - median)]));
};

const middleOf = ({ least, most }: Required<NodeView>['clock']): number => (least + most) / 2;

const notable = (ms: number): number => (Math.abs(ms) < MIN_NOTABLE_SKEW_MS ? 0 : Math.round(ms));

/** Returns the log time skew of each group that has a log time. Not all protocols have one. */
export const logTimesOf = (clusterView: ClusterView, groups: readonly GroupView[]): readonly LogTimeView[] => {
  const clocks = clockSkewsOf(clusterView);
  return groups
    .filter(({ told }) => [...told.values()].some(({ logTime }) => logTime !== undefined))
    .map(({ name: group, leader, told }): LogTimeView => {
      if (leader === undefined) return { group, unknown: 'no leader' };
      const status = told.get(leader);
      if (status === undefined) return { group, leader, unknown: 'leader not asked' };
      const { logTimeAhead } = status;
      if (typeof logTimeAhead !== 'number') return { group, leader, unknown: 'older version' };
      return { group, leader, behind: notable(-logTimeAhead - (clocks.get(leader) ?? 0)) };
    });
};
