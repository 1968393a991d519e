import { counts, grid, type QuorumSystem, type Quorums, type Topology, topology } from '@synod/core';
import { type FastQuorums, fastCounts } from '@synod/fast-paxos';

/** Dedicated acceptor nodes, one leader with a learner and one without, and learners that do not vote. Every node proposes. */
export const apart = (acceptors: readonly string[]): Topology =>
  topology({
    ...Object.fromEntries(acceptors.map((node) => [node, ['acceptor', 'proposer']])),
    'leader-1': ['leader', 'proposer'],
    'leader-2': ['leader', 'learner', 'proposer'],
    'learner-1': ['learner', 'proposer'],
  });

/** Returns true if the remaining nodes have quorums for both phases. */
export const outlives =
  ({ members, isPhase1, isPhase2 }: QuorumSystem) =>
  (lost: ReadonlySet<string>): boolean => {
    const left = new Set(members.filter((node) => !lost.has(node)));
    return isPhase1(left) && isPhase2(left);
  };

/** Flexible quorums: small in phase 2, and large in phase 1. With an even number of acceptors, two phase-1 quorums need not intersect. */
export const flexible: Quorums = (members) => {
  const half = Math.floor(members.length / 2);
  if (members.length === 4) return grid([members.slice(0, 2), members.slice(2)])(members);
  const few = Math.max(1, half);
  const many = members.length - few + 1;
  return counts(members.length % 2 === 0 ? { phase1: few, phase2: many } : { phase1: many, phase2: few })(members);
};

/** Flexible quorums with the smallest valid fast quorum. A read then needs more acceptors than a classic phase 2. */
export const flexibleFast: FastQuorums = (members) => {
  const { length } = members;
  const phase2 = Math.max(1, Math.floor(length / 2));
  const phase1 = length - phase2 + 1;
  return fastCounts({ phase1, phase2, fast: Math.floor((2 * length - phase1) / 2) + 1 })(members);
};

/** Dedicated acceptor nodes, two proposers, and learners of which only some receive votes directly. */
export const decreeApart = (acceptors: readonly string[]): Topology =>
  topology({
    ...Object.fromEntries(acceptors.map((node) => [node, ['acceptor', 'learner']])),
    'proposer-1': ['proposer', 'learner'],
    'proposer-2': ['proposer', 'learner'],
    'learner-1': ['learner'],
  });
