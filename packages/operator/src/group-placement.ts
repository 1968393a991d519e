import type { GroupStatus, NodeStatus } from '@synod/core';

export const isNonMember = ({ noVoteDiagnosis }: GroupStatus): boolean =>
  noVoteDiagnosis?.code === 'NOT_YET_MEMBER' || noVoteDiagnosis?.code === 'REMOVED';

/** Only groups with a log, which report `membersVersion` or on a witness `chosen`, have members of their own. */
const isMemberOfLog = (group: GroupStatus): boolean =>
  (group.membersVersion ?? group.chosen) !== undefined && group.roles.includes('acceptor') && !isNonMember(group);

/**
 * True if a node is outside `group` by design: it is a member of other groups only, as when groups are spread over different machines. That
 * it has no vote in `group` is then no problem. `groups` are all groups of the node.
 */
export const isPlacedElsewhere = (group: GroupStatus, groups: NodeStatus['groups']): boolean =>
  isNonMember(group) && Object.values(groups).some(isMemberOfLog);
