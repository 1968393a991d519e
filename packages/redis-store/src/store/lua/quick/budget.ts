import { hasLegacyRules } from '../../rules.js';
import { unsure } from './unsure.js';

/** Bytes that a script may take altogether. With more it is Lua's, which counts what is free again. */
const ROOM = 8 << 20;

/**
 * Words of the stack that functions under way may take, and that each takes at least. It is far less than any machine has: where the stack really ends
 * differs from replica to replica.
 */
export const MAX_STACK = 20_000;
const FRAME = 200;

/** Steps after which a script is Lua's, which says what is too long: 10 ms or so. */
const MAX_STEPS = 2_000_000;

/** What the script under way may still do. The same at every replica, whatever their machines are like. */
export class Budget {
  #most = 0;
  #steps = 0;
  stack = 0;
  #room = 0;

  /** `steps`: so many are left to all scripts of a request. */
  begin(steps: number): void {
    this.#most = this.#steps = Math.min(steps, MAX_STEPS);
    this.stack = 0;
    this.#room = ROOM;
  }

  /** A function begins, which takes so many steps and words of the stack without what it calls. Returns what `stack` must be set to at its end. */
  enter(steps: number, words: number): number {
    const before = this.stack;
    this.stack += FRAME + words;
    if (this.stack > MAX_STACK) unsure();
    this.spend(steps);
    return before;
  }

  spend(steps: number): void {
    this.#steps -= steps;
    if (this.#steps < 0) unsure();
  }

  /** Library work that was free in version 1 of the rules. */
  readonly charge = (steps: number): void => {
    if (!hasLegacyRules()) this.spend(steps);
  };

  /** Steps that it has taken. */
  get spent(): number {
    return this.#most - Math.max(0, this.#steps);
  }

  /** So many chars are compared. */
  read(chars: number): void {
    if (chars >= 64) this.spend(chars >> 6);
  }

  /** The same values, which go from one place to another. */
  copied<T extends readonly unknown[]>(values: T): T {
    if (values.length >= 8) this.spend(hasLegacyRules() ? values.length >> 3 : values.length);
    return values;
  }

  take(bytes: number): void {
    this.#room -= bytes;
    if (this.#room < 0) unsure();
    this.charge(bytes >> 4);
  }
}
