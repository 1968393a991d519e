import { monitorEventLoopDelay } from 'node:perf_hooks';
import { expect, onTestFinished, test, vi } from 'vitest';
import { prometheus } from '../../../packages/operator/src/metrics/prometheus.js';

const STATISTICS = ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'];

test('the event loop is sampled from the first scrape, which has real values, until scrapes stop', async () => {
  const monitors = Object.getPrototypeOf(monitorEventLoopDelay());
  const [enable, disable] = [vi.spyOn(monitors, 'enable'), vi.spyOn(monitors, 'disable')];
  onTestFinished(() => {
    vi.useRealTimers();
    for (const spy of [enable, disable]) spy.mockRestore();
  });
  const registry = prometheus(() => expect.unreachable());
  const [dormant] = enable.mock.contexts as ReturnType<typeof monitorEventLoopDelay>[];
  expect(enable).toHaveBeenCalledTimes(1);
  const scrape = async (): Promise<void> => {
    const gauges = STATISTICS.map((each) => registry.getSingleMetric(`nodejs_eventloop_lag_${each}_seconds`)?.get());
    const [min, max, ...others] = (await Promise.all(gauges)).map((gauge) => gauge?.values[0]?.value);
    expect(min).toBeGreaterThan(0);
    expect(min).toBeLessThanOrEqual(max as number);
    expect(others.filter(Number.isFinite)).toHaveLength(5);
  };

  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  await scrape();
  vi.advanceTimersByTime(14 * 60_000);
  await scrape();
  vi.advanceTimersByTime(14 * 60_000);
  expect(disable).not.toHaveBeenCalled();
  vi.advanceTimersByTime(60_000);
  expect(disable.mock.contexts).toEqual([enable.mock.contexts.at(-1)]);
  await scrape();
  vi.runOnlyPendingTimers();
  // The library's own monitor has not woken the process meanwhile.
  expect(dormant?.count).toBe(0);
});

test('the library neither wakes an idle process for the event loop utilization, nor serves it unsampled', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const registry = prometheus(() => expect.unreachable());
  const start = Date.now();
  vi.advanceTimersToNextTimer();
  expect(Date.now() - start).toBeGreaterThan(3_600_000);
  expect(registry.getMetricsAsArray().filter(({ name }) => name.includes('eventloop_utilization'))).toEqual([]);
});
