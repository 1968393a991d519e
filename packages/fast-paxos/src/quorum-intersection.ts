const MAX_ENUMERATED_ACCEPTORS = 16;

/** A violation of the quorum requirement: a phase-1 quorum and two fast quorums with no acceptor common to all three. */
export interface UnsafeTriple {
  readonly phase1: readonly string[];
  readonly fast: readonly [readonly string[], readonly string[]];
}

/** The parts of a quorum system needed to check that any phase-1 quorum and any two fast quorums share an acceptor. */
interface CheckedQuorums {
  readonly members: readonly string[];
  isPhase1(nodes: ReadonlySet<string>): boolean;
  isFast(nodes: ReadonlySet<string>): boolean;
}

export const describeTriple = ({ phase1, fast: [one, other] }: UnsafeTriple): string =>
  `the phase-1 quorum ${formatNodes(phase1)} and the fast quorums ${formatNodes(one)} and ${formatNodes(other)} have no acceptor in common`;

const formatNodes = (nodes: readonly string[]): string => nodes.join(', ') || 'of nobody';

/**
 * Finds three quorums that make the system unsafe. Returns undefined if there are none, or if there are more than `MAX_ENUMERATED_ACCEPTORS`
 * acceptors.
 *
 * If three quorums have no common member, each node of the phase-1 quorum is missing from one of the two fast quorums. The search therefore
 * tries every split of a minimal phase-1 quorum into the nodes that one fast quorum lacks and the nodes that the other lacks.
 */
export const findUnsafeTriple = ({ members, isPhase1, isFast }: CheckedQuorums): UnsafeTriple | undefined => {
  if (members.length > MAX_ENUMERATED_ACCEPTORS) return undefined;
  const all = (1 << members.length) - 1;
  const nodesOf = (set: number): readonly string[] => members.filter((_, i) => (set & (1 << i)) !== 0);
  const tabulate = (predicate: (nodes: ReadonlySet<string>) => boolean): readonly boolean[] =>
    Array.from({ length: all + 1 }, (_, set) => predicate(new Set(nodesOf(set))));
  const phase1 = tabulate(isPhase1);
  const fast = tabulate(isFast);
  for (let set = 0; set <= all; set++) {
    if (!phase1[set] || members.some((_, i) => (set & (1 << i)) !== 0 && phase1[set & ~(1 << i)])) continue;
    for (let missed = set; ; missed = (missed - 1) & set) {
      const [one, other] = [all & ~missed, all & ~(set & ~missed)];
      if (fast[one] && fast[other])
        return { phase1: nodesOf(set), fast: [nodesOf(minimal(one, fast, members.length)), nodesOf(minimal(other, fast, members.length))] };
      if (missed === 0) break;
    }
  }
  return undefined;
};

/**
 * Shrinks a quorum, given as a bit mask of acceptors, until no acceptor can be removed. `isQuorum` is a lookup table indexed by such masks.
 */
const minimal = (set: number, isQuorum: readonly boolean[], bits: number): number => {
  let kept = set;
  for (let i = 0; i < bits; i++) if (isQuorum[kept & ~(1 << i)]) kept &= ~(1 << i);
  return kept;
};

/**
 * Returns the smallest number of `members` whose loss makes `enough` false, or undefined if there are too many members to try every subset.
 */
export const minFatalLosses = (members: readonly string[], enough: (survivors: ReadonlySet<string>) => boolean): number | undefined => {
  if (members.length > MAX_ENUMERATED_ACCEPTORS) return undefined;
  let minimal = members.length;
  for (let lost = 0; lost < 1 << members.length; lost++) {
    const survivors = members.filter((_, i) => (lost & (1 << i)) === 0);
    if (members.length - survivors.length < minimal && !enough(new Set(survivors))) minimal = members.length - survivors.length;
  }
  return minimal;
};
