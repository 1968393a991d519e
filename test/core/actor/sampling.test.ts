import { expect, test } from 'vitest';
import { TraceSampler } from '../../../packages/core/src/actor/trace-sampler.js';

/** Which of the numbers of a second a node chooses that comes to so many in a second, once it has seen how busy it is. */
const chosenAt = (inSecond: number): ReadonlySet<number> => {
  let now = 0;
  const sampling = new TraceSampler(() => now);
  const chosen = new Set<number>();
  for (let number = 0; number < 2 * inSecond; number++) {
    now = (1000 * number) / inSecond;
    if (sampling.has(number) && number >= inSecond) chosen.add(number);
  }
  return chosen;
};

test('while little happens all of it is chosen, and of more at most about 300 a second', () => {
  expect(chosenAt(250).size).toBe(250);
  for (const busy of [1_000, 10_000, 100_000]) {
    expect(chosenAt(busy).size).toBeGreaterThan(60);
    expect(chosenAt(busy).size).toBeLessThan(450);
  }
});

test('a busier node chooses nothing that one with less to do leaves out', () => {
  const [busy, busier] = [5_000, 10_000].map((inSecond) => {
    let now = 0;
    const sampling = new TraceSampler(() => now);
    for (let i = 0; i < inSecond; i++) {
      now = (1000 * i) / inSecond;
      sampling.has(i);
    }
    return Array.from({ length: 400 }, (_, i) => i).filter((number) => sampling.has(64 * number));
  }) as [number[], number[]];
  expect(busier.length).toBeGreaterThan(0);
  expect(busier.length).toBeLessThan(busy.length);
  expect(busier.filter((number) => !busy.includes(number))).toEqual([]);
});
