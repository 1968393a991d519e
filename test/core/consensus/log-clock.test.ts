import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LogClock } from '../../../packages/core/src/consensus/log-clock.js';

describe('the log clock', () => {
  test('never goes back, whatever the wall clock does, and gains or loses no more than an eighth on real time', async () => {
    const step = fc.record({ elapsed: fc.nat(10_000), jump: fc.integer({ min: -1_000_000, max: 1_000_000 }) });
    await fc.assert(
      fc.property(fc.nat(1_000_000), fc.nat(1_000_000), fc.array(step, { maxLength: 30 }), (last, wall, steps) => {
        const clock = new LogClock(last, wall, 0);
        let [now, before] = [0, Math.max(last, wall)];
        for (const { elapsed, jump } of steps) {
          now += elapsed;
          const stamp = clock.stamp(wall + now + jump, now);
          expect(stamp).toBeGreaterThanOrEqual(Math.floor(before + elapsed * 0.875) - 1);
          expect(stamp).toBeLessThanOrEqual(before + elapsed * 1.125 + 1);
          expect(Number.isSafeInteger(stamp)).toBe(true);
          before = stamp;
        }
      }),
    );
  });
});
