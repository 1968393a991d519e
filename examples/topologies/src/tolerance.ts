import type { Quorums } from 'synod';

/** How many acceptors may crash, whichever they are. */
export interface Tolerance {
  /** The number with which a new leader can still be elected. */
  readonly withElections: number;
  /** The number with which the current leader can still commit commands. */
  readonly underTheLeader: number;
}

export const toleranceOf = (acceptors: readonly string[], rule: Quorums): Tolerance => {
  const { isPhase1, isPhase2 } = rule(acceptors);
  return {
    withElections: maxFailures(acceptors, (remaining) => isPhase1(remaining) && isPhase2(remaining)),
    underTheLeader: maxFailures(acceptors, isPhase2),
  };
};

/** The max number of arbitrary nodes that can be removed while the rest still form a quorum. */
const maxFailures = (acceptors: readonly string[], isQuorum: (remaining: ReadonlySet<string>) => boolean): number => {
  const losesQuorum = new Array<number>(acceptors.length + 1).fill(0);
  for (let set = 0; set < 1 << acceptors.length; set++) {
    const remaining = acceptors.filter((_, i) => (set & (1 << i)) !== 0);
    if (!isQuorum(new Set(remaining))) losesQuorum[acceptors.length - remaining.length] = 1;
  }
  return Math.max(0, losesQuorum.indexOf(1) - 1);
};
