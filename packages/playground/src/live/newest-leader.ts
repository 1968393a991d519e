import type { ClosedGroupStatus } from '@synod/core/internal';
import type { ClusterView } from '@synod/operator/internal/browser';

/**
 * Returns the view with each group's leader taken from the highest ballot. Nodes report at different times, and one that was suspended may
 * believe that it still leads.
 */
export const withNewestLeaders = (clusterView: ClusterView): ClusterView => ({
  ...clusterView,
  groups: clusterView.groups.map((group) => {
    const [newest] = [...group.told.values()]
      .filter(({ leader, ballot }) => leader !== undefined && ballot !== undefined)
      .sort((a, b) => compareBallots(b, a));
    return group.leader === undefined || newest?.leader === undefined ? group : { ...group, leader: newest.leader };
  }),
});

const compareBallots = (a: ClosedGroupStatus, b: ClosedGroupStatus): number => {
  const [[eraA, roundA], [eraB, roundB]] = [parseBallot(a), parseBallot(b)];
  return eraA - eraB || roundA - roundB;
};

/** Parses a ballot into its era (membership configuration number) and round. It is formatted as `3.a`, or as `2:3.a` in era 2. */
const parseBallot = ({ ballot }: ClosedGroupStatus): readonly [number, number] => {
  const [, era = 0, round = 0] = /^(?:(\d+):)?(\d+)\./.exec(String(ballot)) ?? [];
  return [Number(era), Number(round)];
};
