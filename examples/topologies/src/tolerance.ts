import type { Quorums } from '@synod/core';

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
    withElections: most(acceptors, (left) => isPhase1(left) && isPhase2(left)),
    underTheLeader: most(acceptors, isPhase2),
  };
};

/** The max number of arbitrary nodes that can be removed while the rest still form a quorum. */
const most = (acceptors: readonly string[], suffice: (left: ReadonlySet<string>) => boolean): number => {
  const fewest = new Array<number>(acceptors.length + 1).fill(0);
  for (let set = 0; set < 1 << acceptors.length; set++) {
    const left = acceptors.filter((_, i) => (set & (1 << i)) !== 0);
    if (!suffice(new Set(left))) fewest[acceptors.length - left.length] = 1;
  }
  return Math.max(0, fewest.indexOf(1) - 1);
};
