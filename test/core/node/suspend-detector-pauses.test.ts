import { VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { SuspendDetector } from '../../../packages/core/src/node/startup/suspend-detector.js';

test.each([0, 60_000])('a pause between two clock readings adds nothing to a suspend of %d ms', (lengthMs) => {
  const scheduler = new VirtualTimeScheduler();
  let [pauseMs, suspendedMs] = [0, 0];
  const clockAfterPause = (): number => {
    scheduler.frame += pauseMs;
    pauseMs = 0;
    return scheduler.now() + suspendedMs;
  };
  const detector = new SuspendDetector(scheduler, { now: clockAfterPause }, clockAfterPause);
  [pauseMs, suspendedMs] = [5000, lengthMs];
  expect(detector.totalMs()).toBeLessThanOrEqual(lengthMs);
  expect(detector.totalMs()).toBe(lengthMs);
});
