import { hasLegacyRules } from '../../rules.js';
import { bailOut } from './bailout.js';

/** Max bytes that a script may allocate in total. Beyond it the script falls back to the interpreter, which accounts for freed memory. */
const MAX_ALLOCATED_BYTES = 8 << 20;

/**
 * Max stack words for all active functions; each takes at least `FRAME_WORDS`. This is far below any machine's real stack limit, which differs
 * between replicas.
 */
export const MAX_STACK_WORDS = 20_000;
const FRAME_WORDS = 200;

/** Max steps of a transpiled script: about 10 ms. Beyond it the script falls back to the interpreter, which enforces the real limit. */
const MAX_STEPS = 2_000_000;

/** The step, stack and memory budget of the running transpiled script. It is identical at every replica, regardless of the hardware. */
export class Budget {
  #most = 0;
  #steps = 0;
  stack = 0;
  #room = 0;

  /** Resets the budget for a new script. `steps` is the number that remain for all scripts of the request. */
  begin(steps: number): void {
    this.#most = this.#steps = Math.min(steps, MAX_STEPS);
    this.stack = 0;
    this.#room = MAX_ALLOCATED_BYTES;
  }

  /**
   * Charges for entering a function that needs `steps` and `words` of stack, not counting its callees. Returns the value to which `stack`
   * must be reset on exit.
   */
  enter(steps: number, words: number): number {
    const before = this.stack;
    this.stack += FRAME_WORDS + words;
    if (this.stack > MAX_STACK_WORDS) bailOut();
    this.spend(steps);
    return before;
  }

  spend(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0) bailOut();
  }

  /** Charges for library work that is free in version 1 of the rules. */
  readonly charge = (steps: number): void => {
    if (!hasLegacyRules()) this.spend(steps);
  };

  /** Steps used by the script so far. */
  get spent(): number {
    return this.#most - Math.max(0, this.#steps);
  }

  /** Charges for comparing `chars` characters. */
  read(chars: number): void {
    if (chars >= 64) this.spend(chars >> 6);
  }

  /** Charges for copying `values`, and returns them. */
  copied<T extends readonly unknown[]>(values: T): T {
    if (values.length >= 8) this.spend(hasLegacyRules() ? values.length >> 3 : values.length);
    return values;
  }

  take(bytes: number): void {
    this.#room -= bytes;
    if (this.#room < 0) bailOut();
    this.charge(bytes >> 4);
  }
}
