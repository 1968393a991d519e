import type { ClosedGroupStatus, ClosedGroups } from '@synod/core/internal';

export const isNonMember = ({ noVoteDiagnosis }: ClosedGroupStatus): boolean =>
  noVoteDiagnosis?.code === 'NOT_YET_MEMBER' || noVoteDiagnosis?.code === 'REMOVED';

/** Only groups with a log, which report `membersVersion` or on a witness `chosen`, have members of their own. */
const isMemberOfLog = (group: ClosedGroupStatus): boolean =>
  (group.membersVersion ?? group.chosen) !== undefined && group.roles.includes('acceptor') && !isNonMember(group);

/**
 * True if a node is outside `group` by design: it is a member of other groups only, as when groups are spread over different machines. That
 * it has no vote in `group` is then no problem. `groups` are all groups of the node.
 */
export const isPlacedElsewhere = (group: ClosedGroupStatus, groups: ClosedGroups): boolean =>
  isNonMember(group) && Object.values(groups).some(isMemberOfLog);
