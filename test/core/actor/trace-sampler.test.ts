import { expect, test } from 'vitest';
import { TraceSampler } from '../../../packages/core/src/actor/trace-sampler.js';

/** Returns the events sampled in the second second at a steady rate, after the sampler has measured that rate. */
const chosenAt = (perSecond: number): ReadonlySet<number> => {
  let now = 0;
  const sampling = new TraceSampler(() => now);
  const chosen = new Set<number>();
  for (let number = 0; number < 2 * perSecond; number++) {
    now = (1000 * number) / perSecond;
    if (sampling.has(number) && number >= perSecond) chosen.add(number);
  }
  return chosen;
};

test('all events are sampled at a low rate, and about 300 per second at most at higher rates', () => {
  expect(chosenAt(250).size).toBe(250);
  for (const busy of [1_000, 10_000, 100_000]) {
    expect(chosenAt(busy).size).toBeGreaterThan(60);
    expect(chosenAt(busy).size).toBeLessThan(450);
  }
});

test('a busier node samples a subset of what a less busy node samples', () => {
  const [busy, busier] = [5_000, 10_000].map((perSecond) => {
    let now = 0;
    const sampling = new TraceSampler(() => now);
    for (let i = 0; i < perSecond; i++) {
      now = (1000 * i) / perSecond;
      sampling.has(i);
    }
    return Array.from({ length: 400 }, (_, i) => i).filter((number) => sampling.has(64 * number));
  }) as [number[], number[]];
  expect(busier.length).toBeGreaterThan(0);
  expect(busier.length).toBeLessThan(busy.length);
  expect(busier.filter((number) => !busy.includes(number))).toEqual([]);
});
