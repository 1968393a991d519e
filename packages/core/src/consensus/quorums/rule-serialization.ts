import type { QuorumRule } from '../../replication/log/membership.js';
import type { QuorumSystem, Quorums } from '../quorum.js';
import { refuse } from './validation-helpers.js';

/**
 * The property under which a serializable quorum rule stores its name and arguments. The symbol is shared by all copies of this package.
 */
const NAME = Symbol.for('@synod/core/quorums/name');

/** Tags the quorum rule `make` with a name and arguments from which every node can rebuild it. `given` must be plain JSON. */
export const namedRule = <Q extends Quorums>(name: string, given: unknown, make: Q): Q =>
  Object.assign(make, { [NAME]: { name, ...(given !== undefined && { given }) } satisfies QuorumRule });

/**
 * Returns the serializable form of a rule, as stored in the log; undefined for a user-defined function, which other nodes might not have.
 */
export const nameOf = (rule: Quorums): QuorumRule | undefined => (rule as { readonly [NAME]?: QuorumRule })[NAME];

/** Returns a rule that only names another in a membership change. The group's leader looks it up, and validates its arguments. */
export const ruleReference = ({ name, given }: QuorumRule): Quorums =>
  namedRule(name, given, () => refuse(`a reference to the quorums ${name} is valid only in a membership change`));

/** Quorum rule factories by name. Each builds a rule from its arguments. */
export type Rules = Readonly<Record<string, (given: never) => Quorums>>;

/** Throws `ConfigurationError` (`BAD_QUORUMS`) if the name is unknown or the arguments are invalid. */
export const ruleOf = ({ name, given }: QuorumRule, rules: Rules): Quorums => {
  const make = Object.hasOwn(rules, name) ? rules[name] : undefined;
  if (make === undefined) {
    const known = Object.keys(rules).join(', ') || 'only those that the group was given';
    return refuse(`this version of Synod does not know the quorums ${JSON.stringify(name)} for such a group; it knows ${known}`);
  }
  return make(given as never);
};

/**
 * Builds the quorum system of a reconfigurable group, from the rule named in its log or else the rule that the group was given. Throws
 * `ConfigurationError` (`BAD_QUORUMS`).
 */
export type GroupQuorums = (acceptors: readonly string[], rule?: QuorumRule) => QuorumSystem;

export const groupQuorums =
  (quorumsOf: (acceptors: readonly string[], rule?: Quorums) => QuorumSystem, rules: Rules, given?: Quorums): GroupQuorums =>
  (acceptors, rule) =>
    quorumsOf(acceptors, rule === undefined ? given : ruleOf(rule, rules));
