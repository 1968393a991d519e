import { checkChanges } from '../../consensus/multi-paxos/client/member-change-client.js';
import { ruleReference } from '../../consensus/quorums/rule-serialization.js';
import type { MemberChanges, MemberRole } from '../../replication/client-types-and-errors.js';
import type { SerializedMemberChanges } from '../messages/catalog.js';

/** Validates a membership change and converts it to serializable form. Throws `RefusedError` (`BAD_CHANGE`). */
export const toPlainChanges = (changes: MemberChanges): SerializedMemberChanges => {
  const { roles = [], ...rest } = checkChanges(changes);
  return { ...rest, roles };
};

export const fromPlainChanges = ({
  add,
  remove,
  replace,
  roles,
  quorums,
  force,
  unlessRemoved,
  isApprovedJoin,
}: SerializedMemberChanges): MemberChanges => ({
  add,
  remove,
  replace,
  force,
  ...(unlessRemoved && { unlessRemoved }),
  ...(isApprovedJoin && { isApprovedJoin }),
  ...(roles.length > 0 && { roles: Object.fromEntries(roles.map(({ node, roles }) => [node, roles as readonly MemberRole[]])) }),
  ...(quorums !== undefined && { quorums: ruleReference(quorums) }),
});

export const namedIn = ({ add, remove, replace, roles }: SerializedMemberChanges): readonly string[] => [
  ...new Set([...add, ...remove, ...replace, ...roles.map(({ node }) => node)]),
];
