import type { SeededRandom } from './seeded-random.js';

/** Draws a random duration in ms, with a resolution of 1 µs. */
export type Delay = (random: SeededRandom) => number;

/** A constant delay of `ms`, which does not consume randomness. */
export const always =
  (ms: number): Delay =>
  () =>
    ms;

/** A delay uniformly distributed between `low` and `high` ms. */
export const between =
  (low: number, high: number): Delay =>
  (random) =>
    random.between(Math.round(low * 1000), Math.round(high * 1000)) / 1000;

/** A delay drawn from `rare` in `perMille` of 1000 cases, and otherwise from `usual`. */
export const mostly =
  (usual: Delay, perMille: number, rare: Delay): Delay =>
  (random) =>
    (random.chance(perMille) ? rare : usual)(random);
