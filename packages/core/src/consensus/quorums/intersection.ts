import type { QuorumSystem } from '../quorum.js';

export const MAX_ENUMERATED_ACCEPTORS = 16;

/** A minimal phase-1 quorum and a minimal phase-2 quorum that do not intersect. */
export interface DisjointQuorums {
  readonly phase1: readonly string[];
  readonly phase2: readonly string[];
}

/**
 * Checks quorum intersection by enumeration. Returns two disjoint quorums that make the system unsafe; undefined if there are none, or if
 * there are more than `MAX_ENUMERATED_ACCEPTORS` acceptors.
 */
export const findDisjointQuorums = ({ members, isPhase1, isPhase2 }: QuorumSystem): DisjointQuorums | undefined => {
  if (members.length > MAX_ENUMERATED_ACCEPTORS) return undefined;
  for (let set = 0; set < 1 << members.length; set++) {
    const inside = members.filter((_, i) => (set & (1 << i)) !== 0);
    const outside = members.filter((_, i) => (set & (1 << i)) === 0);
    // The complement of a phase-1 quorum must not be a phase-2 quorum.
    if (isPhase1(new Set(inside)) && isPhase2(new Set(outside)))
      return { phase1: minimalQuorum(inside, isPhase1), phase2: minimalQuorum(outside, isPhase2) };
  }
  return undefined;
};

const minimalQuorum = (nodes: readonly string[], isQuorum: (nodes: ReadonlySet<string>) => boolean): readonly string[] => {
  let quorum = nodes;
  for (const node of nodes) {
    const without = quorum.filter((other) => other !== node);
    if (isQuorum(new Set(without))) quorum = without;
  }
  return quorum;
};
