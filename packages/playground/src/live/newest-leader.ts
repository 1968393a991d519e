import type { ClusterView } from '@synod/operator/internal/browser';
import { isHigher } from '../history/formatted-ballots.js';

/**
 * Returns the view with each group's leader taken from the highest ballot. Nodes report at different times, and one that was suspended may
 * believe that it still leads.
 */
export const withNewestLeaders = (clusterView: ClusterView): ClusterView => ({
  ...clusterView,
  groups: clusterView.groups.map((group) => {
    const [newest] = [...group.reports.values()]
      .filter(({ leader, ballot }) => leader !== undefined && ballot !== undefined)
      .sort((a, b) => (isHigher(String(a.ballot), String(b.ballot)) ? -1 : 1));
    return group.leader === undefined || newest?.leader === undefined ? group : { ...group, leader: newest.leader };
  }),
});
