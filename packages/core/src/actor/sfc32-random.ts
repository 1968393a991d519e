import type { Random } from './random.js';

/**
 * Seeded PRNG that gives the same sequence on every machine for the same seed of two 32-bit integers (sfc32: C. Doty-Humphrey, PractRand).
 */
export class Sfc32Random implements Random {
  #a: number;
  #b: number;
  #c = 0x9e3779b9 | 0;
  #counter = 1;

  constructor(low: number, high: number) {
    this.#a = low | 0;
    this.#b = high | 0;
    for (let i = 0; i < 12; i++) this.uint32();
  }

  uint32(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }
}
