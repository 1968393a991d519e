import { VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { HealthMonitor } from '../../../../packages/core/src/operations/monitoring/health-monitor.js';

test('an idle node measures its lag only with its checks, which keep their interval', () => {
  const scheduler = new VirtualTimeScheduler(undefined, 4300);
  const [samples, checks]: [number[], number[]] = [[], []];
  const monitor = new HealthMonitor(
    scheduler,
    { flushLog: () => {} } as never,
    { duration: () => samples.push(scheduler.now()) } as never,
    { check: () => {} } as never,
    [{ check: (now) => checks.push(now) }],
    () => expect.unreachable(),
    () => {},
  );
  monitor.start([], () => scheduler.now() >= 500 && scheduler.now() < 3000);
  scheduler.flush();
  expect(checks).toEqual([250, 1250, 2250, 3250, 4250]);
  expect(samples).toEqual([250, 500, 1250, 2250, 3250, 3500, 3750, 4000, 4250]);
  expect(monitor.lag).toBe(0);
});
