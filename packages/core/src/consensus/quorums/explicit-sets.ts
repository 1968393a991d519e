import type { Quorums } from '../quorum.js';
import { namedRule } from './rule-serialization.js';
import { describeGap, onlyMembers, refuse } from './validation-helpers.js';

/** An explicit list of the minimal quorums of each phase. Every superset of a quorum is a quorum too. */
export interface Sets {
  readonly phase1: readonly (readonly string[])[];
  readonly phase2: readonly (readonly string[])[];
}

/** Explicitly listed quorums. Every phase-1 quorum must intersect every phase-2 quorum. */
export const sets = ({ phase1, phase2 }: Sets): Quorums =>
  namedRule('sets', { phase1, phase2 }, (members) => {
    for (const [phase, quorums] of Object.entries({ phase1, phase2 })) {
      if (quorums.length === 0) refuse(`sets: ${phase} is empty; list at least one quorum`);
      for (const [i, quorum] of quorums.entries()) {
        if (quorum.length === 0) refuse(`sets: ${phase}[${i}] is empty; a quorum needs at least one acceptor`);
        onlyMembers(`sets: ${phase}[${i}]`, quorum, members);
      }
    }
    for (const one of phase1)
      for (const two of phase2)
        if (!one.some((node) => two.includes(node)))
          refuse(
            `sets: ${describeGap({ phase1: one, phase2: two })}; every phase-1 quorum must have an acceptor in common with every phase-2 quorum`,
            { code: 'QUORUMS_DISJOINT', phase1: one, phase2: two },
          );
    const containsQuorum = (quorums: Sets['phase1']) => (nodes: ReadonlySet<string>) =>
      quorums.some((quorum) => quorum.every((node) => nodes.has(node)));
    return {
      members,
      isPhase1: containsQuorum(phase1),
      isPhase2: containsQuorum(phase2),
      fingerprint: `sets(${canonicalString(phase1)}|${canonicalString(phase2)};${[...members].sort().join(',')})`,
    };
  });

/** Returns a canonical string for the sets, independent of their order. */
const canonicalString = (quorums: Sets['phase1']): string =>
  quorums
    .map((quorum) => [...new Set(quorum)].sort().join(','))
    .sort()
    .join(';');
