import { afterEach, expect, test, vi } from 'vitest';
import { IncrementalCollector } from '../../../packages/core/src/memory/incremental-collector.js';
import type { NodeProcess } from '../../../packages/core/src/node-process.js';

const [MAJOR, MARKING] = [4, 8].map((kind) => ({ detail: { kind } })) as [object, object];

afterEach(() => void vi.unstubAllGlobals());

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A runtime in which the test decides what V8 reports. */
const setUp = (measureMemory: unknown = vi.fn(async () => {})) => {
  const runtime = { queued: [] as object[], deliver: (..._: object[]): void => {}, onProfile: vi.fn((): object[] => []) };
  vi.stubGlobal(
    'PerformanceObserver',
    class {
      constructor(callback: (list: object) => void) {
        runtime.deliver = (...entries) => callback({ getEntries: () => entries });
      }
      observe = (): void => {};
      takeRecords = (): object[] => runtime.queued.splice(0);
    },
  );
  class GCProfiler {
    start = (): void => {};
    stop = () => ({ statistics: runtime.onProfile() });
  }
  const emitWarning = vi.fn();
  const process = { emitWarning, getBuiltinModule: () => ({ GCProfiler, setImmediate: async () => {}, measureMemory }) };
  const onCollected = vi.fn();
  const collector = new IncrementalCollector(process as unknown as NodeProcess, onCollected);
  return { runtime, process, emitWarning, measureMemory, onCollected, collector };
};

type Runtime = ReturnType<typeof setUp>['runtime'];

test.each<[string, (runtime: Runtime) => unknown]>([
  ['has been reported', (runtime) => runtime.deliver(MARKING, MAJOR, MARKING)],
  ['is still queued', (runtime) => runtime.queued.push(MARKING)],
  [
    'is so recent that only the profiler shows it',
    (runtime) =>
      runtime.onProfile.mockReturnValueOnce([{ gcType: 'IncrementalMarking' }]).mockImplementationOnce(() => {
        runtime.queued.push(MARKING);
        return [];
      }),
  ],
])('a collection waits for a running marking whose start %s', async (_, startMarking) => {
  const { runtime, collector, measureMemory, onCollected } = setUp();
  startMarking(runtime);
  onCollected.mockClear();
  const onEnd = vi.fn();
  const collection = collector.collect().then(onEnd);
  await nextTurn();
  expect(onEnd).not.toHaveBeenCalled();
  runtime.deliver(MAJOR);
  await collection;
  expect(onCollected).toHaveBeenCalledOnce();
  expect(measureMemory).not.toHaveBeenCalled();
  await collector.collect();
  expect(measureMemory).toHaveBeenCalledExactlyOnceWith({ execution: 'eager' });
});

test.each([
  ['is missing', null],
  ['throws', () => expect.unreachable()],
  ['rejects', () => Promise.reject(new Error('unsupported'))],
])('if vm.measureMemory %s, the collection rejects, and warnings still work', async (_, measureMemory) => {
  const { collector, process, emitWarning } = setUp(measureMemory);
  await expect(collector.collect()).rejects.toThrow();
  expect(process.emitWarning).toBe(emitWarning);
});
