import type { GroupView } from '../view/cluster-view.js';

export const NEW_NODE_ADVICE =
  'A new node needs the SYNOD_PEERS that the cluster first started with, and its own address in SYNOD_ADDRESS; with startNode, it needs "join" (docs/membership.md).';

/** True if `node` waits to found a group that already serves without it. Its settings then list other initial nodes than the group had. */
export const hasOtherInitialNodes = (node: string, { reports }: GroupView): boolean =>
  reports.get(node)?.obstacleDiagnosis?.code === 'AWAITING_BOOTSTRAP' &&
  // After a membership change, the node may instead be a removed founder.
  [...reports.values()].some(
    ({ verdict, members, membersVersion }) => verdict.writes && membersVersion === 0 && members?.includes(node) === false,
  );
