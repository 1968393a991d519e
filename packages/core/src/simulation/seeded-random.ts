import { randomBelow } from '../actor/random.js';
import { Sfc32Random } from '../actor/sfc32-random.js';

/**
 * Deterministic RNG that yields the same integers for the same seed on every machine. `split` gives each concern its own stream, derived
 * only from the seed and a label, so that adding a concern or changing its draws never affects another.
 */
export class SeededRandom extends Sfc32Random {
  readonly #high: number;
  readonly #low: number;

  /** `seed` must be a non-negative integer below 2^53. */
  constructor(seed: number);
  constructor(low: number, high: number);
  constructor(low: number, high = Math.floor(low / 0x1_0000_0000)) {
    super(low, high);
    this.#low = low | 0;
    this.#high = high | 0;
  }

  /** Returns an independent generator. A label always yields the same one, regardless of how many numbers this generator has drawn. */
  split(label: string): SeededRandom {
    let low = this.#low ^ 0x85ebca6b;
    let high = this.#high ^ 0xc2b2ae35;
    for (let i = 0; i < label.length; i++) {
      const unit = label.charCodeAt(i);
      low = Math.imul(low ^ unit, 0x9e3779b1);
      high = Math.imul(high ^ unit, 0x5f356495);
      low ^= high >>> 15;
      high ^= low >>> 13;
    }
    return new SeededRandom(Math.imul(low ^ (high >>> 16), 0x85ebca6b), Math.imul(high ^ (low >>> 13), 0xc2b2ae35));
  }

  /** Returns a uniform integer in [0, bound). */
  below(bound: number): number {
    return randomBelow(this, bound);
  }

  /** Returns a uniform integer in [low, high]. */
  between(low: number, high: number): number {
    return low + this.below(high - low + 1);
  }

  /** Returns true in `perMille` of 1000 cases. */
  chance(perMille: number): boolean {
    return perMille > 0 && this.below(1000) < perMille;
  }

  /** Returns a random element of `list`, which must not be empty. */
  pick<T>(list: readonly T[]): T {
    if (list.length === 0) throw new RangeError('pick: the list is empty');
    return list[this.below(list.length)] as T;
  }

  /** Returns a uniformly shuffled copy of `list`. */
  shuffle<T>(list: readonly T[]): T[] {
    const shuffled = [...list];
    for (let i = shuffled.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      [shuffled[i], shuffled[j]] = [shuffled[j] as T, shuffled[i] as T];
    }
    return shuffled;
  }
}
