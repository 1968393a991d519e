import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { type Difference, firstDifference } from '../divergence/first-difference.js';
import type { StateMachine } from '../state-machine.js';
import { unwrapManagedState } from '../versioned-machine.js';

/** The result of a divergence check: how the states of two replicas compare after executing the same slots. */
export interface StateDifference {
  /**
   * Whether the two states are equal. `unknown` means that their snapshots differ but that proves nothing: a state machine that is not a
   * plain value and has no digest may write different snapshots of equal states.
   */
  readonly is: 'same' | 'other' | 'unknown';
  /** The first difference, if it can be determined. */
  readonly first?: Difference;
}

/** Compares the states of two machines created by the same program. Reads both states in full. */
export const compareStates = (one: StateMachine, other: StateMachine): StateDifference => {
  if (haveSameSnapshot(one, other)) return { is: 'same' };
  const [managed, otherManaged] = [unwrapManagedState(one), unwrapManagedState(other)];
  if (managed !== undefined && otherManaged !== undefined) {
    // Compare copies that hold only what a snapshot would preserve. One replica may have just been restored from a snapshot, while the
    // other still holds values that snapshots drop.
    const first = firstDifference(managed.copy(), otherManaged.copy());
    return first === undefined ? { is: 'unknown' } : { is: 'other', first };
  }
  const [digest, otherDigest] = [one.digest?.(), other.digest?.()];
  return { is: !digest || !otherDigest ? 'unknown' : digest === otherDigest ? 'same' : 'other' };
};

const haveSameSnapshot = (one: StateMachine, other: StateMachine): boolean => {
  const others = other.snapshot()[Symbol.iterator]();
  for (const chunk of one.snapshot()) {
    const otherChunk = others.next();
    if (otherChunk.done === true || !sameBytes(chunk, otherChunk.value)) return false;
  }
  return others.next().done === true;
};
