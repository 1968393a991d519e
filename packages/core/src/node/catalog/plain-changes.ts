import { checkChanges } from '../../consensus/multi-paxos/members/member-calls.js';
import { ruleOf } from '../../consensus/quorums/named.js';
import { RULES } from '../../consensus/quorums/rules.js';
import type { MemberChanges, MemberRole } from '../../replication/client.js';
import type { PlainChanges } from './messages.js';

/** Validates a membership change and converts it to serializable form. Throws `RefusedError` (`BAD_CHANGE`). */
export const toPlainChanges = (changes: MemberChanges): PlainChanges => {
  const { roles = [], ...rest } = checkChanges(changes);
  return { ...rest, roles };
};

/**
 * Converts a serialized change back to `MemberChanges`. Throws `ConfigurationError` (`BAD_QUORUMS`) if this release does not know the
 * quorum rule.
 */
export const fromPlainChanges = ({ add, remove, replace, roles, quorums, force }: PlainChanges): MemberChanges => ({
  add,
  remove,
  replace,
  force,
  ...(roles.length > 0 && { roles: Object.fromEntries(roles.map(({ node, roles }) => [node, roles as readonly MemberRole[]])) }),
  ...(quorums !== undefined && { quorums: ruleOf(quorums, RULES) }),
});

/** Returns every node that the change names. */
export const namedIn = ({ add, remove, replace, roles }: PlainChanges): readonly string[] => [
  ...new Set([...add, ...remove, ...replace, ...roles.map(({ node }) => node)]),
];
