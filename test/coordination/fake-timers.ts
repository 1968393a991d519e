import { onTestFinished, vi } from 'vitest';
import { EPOCH_MS, VirtualCluster, type VirtualClusterOptions } from '../support/virtual-cluster.js';

const TICK_MS = 5;
const TIMEOUT_MS = 60_000;

/** Fakes the platform's timers and clocks, which lock clients use, until the end of the test. */
export const fakeClocks = (): void => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
};

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Creates a cluster whose virtual time advances while the test awaits, and drives the fake timers. */
export const clusterOnFakeTimers = (options: VirtualClusterOptions): VirtualCluster => {
  fakeClocks();
  vi.setSystemTime(EPOCH_MS);
  const cluster = new VirtualCluster(options).autoAdvance();
  const tick = (): void => {
    vi.advanceTimersByTime(TICK_MS);
    cluster.scheduler.schedule(tick, TICK_MS);
  };
  cluster.scheduler.schedule(tick, TICK_MS);
  return cluster;
};

/** Waits until `assert` passes, on the timers of `clusterOnFakeTimers`. Unlike `vi.waitFor`, it uses no real time. */
export const eventually = async (assert: () => unknown): Promise<void> => {
  for (const end = performance.now() + TIMEOUT_MS; ; await sleep(4 * TICK_MS))
    try {
      await assert();
      return;
    } catch (error) {
      if (performance.now() > end) throw error;
    }
};
