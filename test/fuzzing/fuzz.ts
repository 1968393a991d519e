/**
 * Runs every parser on random input: `node fuzz.ts SEED SHORT LONG`. A short input is a sequence of tokens. A long one repeats a few tokens,
 * which exposes work that grows faster than the input. Each input is printed before it runs, so the last line names the one that failed.
 */
import { writeSync } from 'node:fs';
import { randomBelow } from '../../packages/core/dist/actor/random.js';
import { SeededRandom } from '../../packages/core/dist/simulation/seeded-random.js';
import type * as targets from './targets.js';

const { TARGETS } = (await import(new URL('targets.ts', import.meta.url).href)) as typeof targets;

const LONG_INPUT_CHARS = 200_000;
/** Far above the linear work for a long input, and far below the quadratic one. */
const MAX_INPUT_CPU_MS = 10_000;

const [seed, shortCount, longCount] = process.argv.slice(2).map(Number) as [number, number, number];
const random = new SeededRandom(seed);
const pick = (items: readonly string[]): string => items[randomBelow(random, items.length)]!;

for (const [name, { tokens, starts = [], run }] of Object.entries(TARGETS)) {
  const some = (max: number): string => Array.from({ length: 1 + randomBelow(random, max) }, () => pick(tokens)).join('');
  for (let i = 0; i < shortCount + longCount; i++) {
    const isLong = i >= shortCount;
    const [start, unit, end] = [pick(['', ...starts]) + pick(['', some(3)]), some(isLong ? 2 : 8), some(3)];
    const times = isLong ? Math.ceil(LONG_INPUT_CHARS / unit.length) : 1;
    // Half of the long inputs repeat their end too, as nested brackets do.
    const endTimes = randomBelow(random, 2) === 0 ? 1 : Math.ceil((times * unit.length) / end.length / 4);
    writeSync(1, `${JSON.stringify({ name, start, unit, times, end, endTimes })}\n`);
    const before = process.threadCpuUsage();
    run(start + unit.repeat(times) + end.repeat(endTimes));
    const cpuMs = process.threadCpuUsage(before).user / 1000;
    if (cpuMs > MAX_INPUT_CPU_MS) throw new Error(`the input took ${cpuMs} ms`);
  }
}
