import { hasLegacyRules } from '../../behaviour-version.js';
import { bailOut } from './bailout.js';

/** Max bytes that a script may allocate in total. Beyond it the script falls back to the interpreter, which accounts for freed memory. */
const MAX_ALLOCATED_BYTES = 8 << 20;

/**
 * Max estimated stack use of a transpiled script, in words; each active function takes at least `FRAME_WORDS`. It is far below the real
 * stack limit, which differs between machines and so must never decide a result.
 */
export const MAX_STACK_WORDS = 20_000;
const FRAME_WORDS = 200;

/**
 * Max work of a transpiled script, in steps (roughly Lua instructions): about 10 ms. Beyond it the script falls back to the interpreter,
 * which enforces the real limit.
 */
const MAX_STEPS = 2_000_000;

/** The step, stack and memory budget of the running transpiled script. It is identical at every replica, regardless of the hardware. */
export class Budget {
  #initialSteps = 0;
  #steps = 0;
  stack = 0;
  #bytesLeft = 0;

  /** Resets the budget for a new script. `steps` is the amount of work that the scripts of the current request may still do in total. */
  reset(steps: number): void {
    this.#initialSteps = this.#steps = Math.min(steps, MAX_STEPS);
    this.stack = 0;
    this.#bytesLeft = MAX_ALLOCATED_BYTES;
  }

  /**
   * Called when a transpiled function starts: charges its own work (`steps`) and stack use (`words`) to the script, not counting its
   * callees. Returns the value to which `stack` must be reset on exit.
   */
  enterFunction(steps: number, words: number): number {
    const before = this.stack;
    this.stack += FRAME_WORDS + words;
    if (this.stack > MAX_STACK_WORDS) bailOut();
    this.spendSteps(steps);
    return before;
  }

  spendSteps(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0) bailOut();
  }

  /** Log entries with legacy behaviour (`behaviour-version.ts`) are exempt, because earlier releases did not count this work. */
  readonly charge = (steps: number): void => {
    if (!hasLegacyRules()) this.spendSteps(steps);
  };

  get spent(): number {
    return this.#initialSteps - Math.max(0, this.#steps);
  }

  /** Deducts the cost of comparing `chars` characters from the script's work budget. */
  read(chars: number): void {
    if (chars >= 64) this.spendSteps(chars >> 6);
  }

  chargeCopy<T extends readonly unknown[]>(values: T): T {
    if (values.length >= 8) this.spendSteps(hasLegacyRules() ? values.length >> 3 : values.length);
    return values;
  }

  allocate(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft < 0) bailOut();
    this.charge(bytes >> 4);
  }
}
