import { ConfigurationError } from '../../../errors.js';
import type { Configuration, QuorumRule } from '../../../replication/log/membership.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import type { Quorums } from '../../quorum.js';

export type VotersAndRule = Pick<Configuration, 'members' | 'quorums'>;

/** Makes the group's `quorums(…)` the rule to switch to, instead of the rule that the group started with. (`RULES.md` §4.5, W1 to W5) */
export interface ProtocolSwitch {
  /** The rule that the group started with. */
  readonly initial: Quorums;
  /** `isInherited` is true if the rule is that of an earlier version of the group's value. */
  programOf(rule: Quorums | undefined, isInherited?: boolean): ProgramQuorums;
}

/** The quorums that this node's program asks for. They have no effect until the log has chosen them. */
export interface ProgramQuorums {
  /** Returns the program's rule for these members, or the reason why it does not fit them. */
  wanted(configuration: VotersAndRule): QuorumRule | string;
  /** Returns the rule of a configuration, also if that is the initial one, which the log does not name. */
  active(configuration: VotersAndRule): QuorumRule;
  fits(configuration: VotersAndRule, rule: QuorumRule): boolean;
  /** Returns `rule` as the log stores it when it succeeds the rule of `configuration`. */
  successor(configuration: VotersAndRule, rule: QuorumRule): QuorumRule;
  /** Returns the rule to return to from a switched configuration. `isFallback` is true if the replaced one no longer fits the members. */
  rollback(configuration: VotersAndRule): { readonly rule: QuorumRule; readonly isFallback: boolean };
}

export const votersOf = (configuration: VotersAndRule): readonly string[] =>
  membersWithRole(configuration, 'acceptor').map(({ node }) => node);

/** Returns a string that is equal for rules with the same quorums, whether a program or an operator set them. */
export const ruleKey = (rule: QuorumRule | string): string => (typeof rule === 'string' ? '' : JSON.stringify([rule.name, rule.given]));

/** True if the configuration runs the other protocol than the one that the group started with. */
export const isSwitched = (configuration: VotersAndRule | undefined): boolean => configuration?.quorums?.replaces !== undefined;

/** True if a group whose initial quorums have this fingerprint started as Fast Paxos. */
export const startedFast = (fingerprint: string): boolean => fingerprint.startsWith('fast-paxos/');

/** Returns the option with which a node joins a group whose initial quorums have this fingerprint. */
export const switchOptionOf = (fingerprint: string): string =>
  `fastPaxos({ startedAs: '${startedFast(fingerprint) ? 'fastPaxos' : 'multiPaxos'}' })`;

/**
 * Throws `ConfigurationError` (`CHANGED_PROTOCOL`) if frames with the protocol name `wireName` cannot reach a group that the log shows to
 * have started with the quorums `began`.
 */
export const assertStartedAs = (group: string, wireName: string, began: string | undefined): void => {
  if (began === undefined || wireName !== (startedFast(began) ? 'multi-paxos/2' : 'fast-paxos/1')) return;
  throw new ConfigurationError(
    'CHANGED_PROTOCOL',
    `group ${group} started under ${began}, but this program has the identity ${wireName}. Restore the previous protocol, or use ${switchOptionOf(began)}`,
  );
};

/** Explains why a node with the group's first program cannot vote or lead after a switch. */
export const lacksProtocolText = (fingerprint: string): string =>
  `the group has switched to a protocol that this node's program lacks. A leader now switches it back. If no node leads, or this persists, restart the members with ${switchOptionOf(fingerprint)} again, and go back in two rolls: first add quorums(${startedFast(fingerprint) ? 'fastMajority' : 'majority'}), and then remove that and startedAs`;
