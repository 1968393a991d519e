import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { withKind } from '../../wiring/inherited-parts.js';
import type { QuorumSystem, Quorums } from '../quorum.js';
import { findDisjointQuorums } from './intersection.js';
import { majority } from './majority.js';
import { describeGap, refuse } from './validation-helpers.js';

/** Container token for a group's quorum rule; the default is `majority`. */
export const QUORUMS = Symbol.for('@synod/core/quorums') as ServiceIdentifier<Quorums>;

/** Bound if the group's rule is that of an earlier version of its value. */
export const INHERITED_QUORUMS = Symbol.for('@synod/core/inherited-quorums') as ServiceIdentifier<true>;

/**
 * The part that sets a group's quorum rule: `group('counters', multiPaxos(), counter, quorums(counts({ phase1: 4, phase2: 2 })))`. Every
 * node of the group must be given the same rule; nodes with different rules cannot communicate.
 */
export const quorums = (rule: Quorums): ContainerModule => quorumsPart(rule, 'own');

const quorumsPart = (rule: Quorums, origin: 'own' | 'inherited'): ContainerModule =>
  withKind(
    { name: 'quorums', inherited: () => quorumsPart(rule, 'inherited') },
    new ContainerModule(({ bind }) => {
      bind(QUORUMS).toConstantValue(rule);
      if (origin === 'inherited') bind(INHERITED_QUORUMS).toConstantValue(true);
    }),
  );

/**
 * Builds and validates the quorum system for `acceptors`. Throws `ConfigurationError` (`BAD_QUORUMS`), also if a user-defined rule has no
 * quorum, or has quorums that do not intersect.
 */
export const quorumsOf = (acceptors: readonly string[], rule: Quorums = majority): QuorumSystem => {
  const system = rule(acceptors);
  const all = new Set(acceptors);
  for (const [phase, met] of [
    ['phase-1', system.isPhase1(all)],
    ['phase-2', system.isPhase2(all)],
  ] as const)
    if (acceptors.length > 0 && !met)
      refuse(
        `${system.fingerprint}: all acceptors together (${acceptors.join(', ')}) are not a ${phase} quorum, so nothing could ever be decided; a rule must accept at least the set of all acceptors`,
      );
  const gap = findDisjointQuorums(system);
  if (gap !== undefined)
    refuse(`${system.fingerprint}: ${describeGap(gap)}; a leader that asks the first would miss a value chosen by the second`);
  return system;
};
