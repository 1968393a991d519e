import { sameBytes } from '../../encoding/bytes.js';
import type { StateMachine } from '../state-machine.js';
import { unwrapManagedState } from '../versions.js';
import { type Difference, firstDifference } from './first-difference.js';

/** The result of a divergence check: how the states of two replicas compare after executing the same slots. */
export interface StateComparison {
  /**
   * The verdict. `unknown` means that the snapshots differ, which is possible for equal states if the state machine is not a plain value
   * and has no digest.
   */
  readonly is: 'same' | 'other' | 'unknown';
  /** The first difference, if it can be determined. */
  readonly first?: Difference;
}

/** Compares the states of two machines created by the same program. Reads both states in full. */
export const compareStates = (one: StateMachine, other: StateMachine): StateComparison => {
  if (haveSamePieces(one, other)) return { is: 'same' };
  const [held, heldThere] = [unwrapManagedState(one), unwrapManagedState(other)];
  if (held !== undefined && heldThere !== undefined) {
    // Compare normalized copies: one state may have just been restored from a snapshot, while the other holds values that snapshots do not
    // preserve.
    const first = firstDifference(held.copy(), heldThere.copy());
    return first === undefined ? { is: 'unknown' } : { is: 'other', first };
  }
  const [digest, there] = [one.digest?.(), other.digest?.()];
  return { is: !digest || !there ? 'unknown' : digest === there ? 'same' : 'other' };
};

const haveSamePieces = (one: StateMachine, other: StateMachine): boolean => {
  const others = other.snapshot()[Symbol.iterator]();
  for (const piece of one.snapshot()) {
    const there = others.next();
    if (there.done === true || !sameBytes(piece, there.value)) return false;
  }
  return others.next().done === true;
};
