import { ConfigurationError, majority, type Quorums } from '@synod/core';
import { quorumsOf } from '@synod/core/consensus';
import { nameOf, RULES, refuseUnguardedFastVotes, shown, withBuiltInRoles } from '@synod/core/internal';
import { type LogProtocol, type LogVariant, proposerWire, VotingState } from '@synod/core/multi-paxos';
import { fastMajority, isFastSystem } from '../quorums.js';
import type { FastSettings } from './options.js';
import { programQuorums } from './program-quorums.js';
import { wire } from './wire.js';

/** The settings with which a running group switches to the protocol and the quorums in its program, by a rolling restart. */
export interface SwitchSettings {
  /**
   * The protocol that the group first started with. It identifies the group's messages and data, so never change it. With it, the group
   * switches to its `quorums(…)`, by default `fastMajority`, once all members ask for the same. Classic quorums mean Multi-Paxos.
   */
  readonly startedAs?: 'multiPaxos' | 'fastPaxos' | undefined;
  /** The rule of the `quorums(…)` that the group first started with, if it had any. Needs `startedAs`. Never change it. */
  readonly initialQuorums?: Quorums | undefined;
}

const refuse = (problem: string): never => {
  throw new ConfigurationError('BAD_OPTION', `fastPaxos: ${problem}`);
};

/** Returns the classic part of a rule. Multi-Paxos accepts a rule with fast quorums, but its eras must never open the fast path. */
const withoutFastQuorums = (rule: Quorums): Quorums => {
  const classic: Quorums = (voters) => {
    const system = rule(voters);
    const { members, fingerprint } = system;
    return { members, fingerprint, isPhase1: (nodes) => system.isPhase1(nodes), isPhase2: (nodes) => system.isPhase2(nodes) };
  };
  return Object.hasOwn(RULES, nameOf(rule)?.name ?? '') ? rule : classic;
};

/**
 * Returns Fast Paxos for a group whose log decides, for each era, whether it has fast quorums. The group keeps the identity that it started
 * with, so nodes and clients with its first program stay connected. Throws `ConfigurationError` (`BAD_OPTION`). (`RULES.md` of core, §4.5,
 * W1 to W5)
 */
export const switchingLog = (
  log: LogProtocol,
  { startedAs, initialQuorums }: SwitchSettings,
  { steps = 1 }: FastSettings = {},
): LogVariant => {
  if (startedAs !== 'multiPaxos' && startedAs !== 'fastPaxos')
    refuse(`startedAs is ${shown(startedAs)}; it must be "multiPaxos" or "fastPaxos", whichever the group first started with`);
  if (initialQuorums !== undefined && typeof initialQuorums !== 'function')
    refuse(`initialQuorums is ${shown(initialQuorums)}; it must be a rule such as majority, without quorums(…) around it`);
  const startedFast = startedAs === 'fastPaxos';
  const initial = startedFast ? (initialQuorums ?? fastMajority) : withoutFastQuorums(initialQuorums ?? majority);
  const switching: LogProtocol = {
    ...log,
    quorumsOf: (voters, rule = initial) =>
      ((startedFast && rule === initial) || isFastSystem(rule(voters)) ? log.quorumsOf : quorumsOf)(voters, rule),
    protocolSwitch: { initial, programOf: (rule, isInherited) => programQuorums(startedFast, initial, rule, isInherited) },
  };
  if (startedFast) return switching;
  // The fingerprint of Multi-Paxos cannot ensure that all nodes have the same number of steps.
  if (steps !== 1) refuse(`fast.steps is ${steps}; it must be 1 in a group that started as Multi-Paxos`);
  const base = withBuiltInRoles<LogProtocol>({
    ...switching,
    name: 'multi-paxos/2',
    fingerprint: '',
    wire: { ...wire, proposer: proposerWire },
    acceptor: (context, ...others) => {
      const acceptor = log.acceptor(context, ...others);
      refuseUnguardedFastVotes(context.self.node, VotingState.of(context));
      return acceptor;
    },
  });
  // Clients with Multi-Paxos receive `opened` too, and drop it silently only if it is the message of a plug-in.
  return { ...base, builtInPlugin: { name: log.name, messages: { proposer: { opened: wire.proposer.opened } } } };
};
