import type { Quorums } from '../quorum.js';
import { namedRule } from './rule-serialization.js';
import { describeGap, refuse, wholeNumber } from './validation-helpers.js';

/** The number of acceptors in a quorum of each phase. */
export interface Counts {
  readonly phase1: number;
  readonly phase2: number;
}

/**
 * Flexible quorums by size: any `phase1` acceptors are a phase-1 quorum, and any `phase2` acceptors a phase-2 quorum. The sum of the two
 * must exceed the number of acceptors. With a small `phase2`, commands wait for fewer acceptors and are stored on fewer disks, but
 * elections need more acceptors. (Howard, Malkhi & Spiegelman, Flexible Paxos §3)
 */
export const counts = (given: Counts): Quorums =>
  namedRule('counts', given, (members) => {
    const phase1 = wholeNumber('counts: phase1', given.phase1, members.length);
    const phase2 = wholeNumber('counts: phase2', given.phase2, members.length);
    if (phase1 + phase2 <= members.length) {
      const gap = { phase1: members.slice(0, phase1), phase2: members.slice(-phase2) };
      refuse(
        `counts: ${describeGap(gap)}; phase1 ${phase1} and phase2 ${phase2} must together be more than the ${members.length} acceptors`,
        { code: 'QUORUMS_DISJOINT', ...gap },
      );
    }
    return {
      members,
      isPhase1: atLeast(members, phase1),
      isPhase2: atLeast(members, phase2),
      fingerprint: `counts(${phase1},${phase2};${[...members].sort().join(',')})`,
    };
  });

/** Builds a quorum test by size: the returned function is true for any set that contains at least `needed` of the acceptors `members`. */
export const atLeast =
  (members: readonly string[], needed: number) =>
  (nodes: ReadonlySet<string>): boolean => {
    let count = 0;
    for (const member of members) if (nodes.has(member)) count++;
    return count >= needed;
  };
