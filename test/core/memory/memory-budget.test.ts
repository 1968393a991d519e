import { describe, expect, test } from 'vitest';
import type { HeapMeter, HeapUsage } from '../../../packages/core/src/memory/heap-meter.js';
import { MemoryBudget, memoryBudget } from '../../../packages/core/src/memory/memory-budget.js';

const MIB = 1024 * 1024;
const COLLECTION_MS = 10;

/** A heap whose contents the test sets, in MiB. */
class FakeHeap implements HeapMeter {
  systemBytes = 1000 * MIB;
  heapLimitBytes = 4000 * MIB;
  live: HeapUsage = { heap: 0, external: 0 };
  objects = 0;
  buffers = 0;
  garbage = 0;
  time = 0;
  collections = 0;
  incrementalCollections = 0;
  #endMarking = (): void => {};

  sample(): HeapUsage {
    return { heap: (this.objects + this.garbage) * MIB, external: this.buffers * MIB };
  }

  collect(): void {
    this.collections++;
    this.time += COLLECTION_MS;
    this.garbage = 0;
    this.live = this.sample();
  }

  collectIncrementally(): Promise<void> {
    this.incrementalCollections++;
    return new Promise((resolve) => {
      this.#endMarking = resolve;
    });
  }

  /** Ends the incremental collection, which leaves this much garbage behind. */
  async finishMarking(garbage = 0): Promise<void> {
    this.garbage = garbage;
    this.live = this.sample();
    this.#endMarking();
    await Promise.resolve();
  }

  now(): number {
    return this.time;
  }

  delete(mebibytes: number): void {
    this.objects -= mebibytes;
    this.garbage += mebibytes;
  }
}

const budgetOf100 = (contents: Partial<FakeHeap>) => {
  const heap = Object.assign(new FakeHeap(), contents);
  const budget = new MemoryBudget(100 * MIB, heap);
  return { heap, budget, isFull: (afterMs = 1): boolean => budget.isShort((heap.time += afterMs)) };
};

test.each([
  [16_256, 6400],
  [1006, 300],
  [256, 64],
])('a system with %i MiB has room for two states of its default budget, %i MiB', (systemMib, budgetMib) => {
  const heap = Object.assign(new FakeHeap(), { systemBytes: systemMib * MIB });
  expect(new MemoryBudget(undefined, heap).budgetBytes).toBe(budgetMib * MIB);
});

test("only the default budget leaves room for a second state in V8's heap", () => {
  const heap = Object.assign(new FakeHeap(), { systemBytes: 16_000 * MIB, heapLimitBytes: 1000 * MIB, objects: 500 });
  const budgets = [new MemoryBudget(undefined, heap), new MemoryBudget(2000 * MIB, heap)];
  expect(budgets.map((budget) => budget.isShort(0))).toEqual([true, false]);
  expect(budgets.map(({ limitBytes }) => limitBytes / MIB)).toEqual([432, 750]);
});

describe('memory that the node frees by itself', () => {
  const holders: object[] = [];
  /** Returns a budget of 100 MiB, just after a collection. */
  const holding = (stateMib: number, kind: 'logs' | 'queues', mebibytes: number) => {
    const { heap, budget, isFull } = budgetOf100({ objects: stateMib, buffers: mebibytes });
    const holder = {
      get reclaimableBytes() {
        return heap.buffers * MIB;
      },
    };
    holders.push(holder);
    budget.reclaimable.add(kind, holder);
    heap.collect();
    return { heap, budget, isFull };
  };

  test.each([
    [60, 'logs', 30, false, Number.POSITIVE_INFINITY],
    [60, 'logs', 55, false, 10],
    [99, 'logs', 20, false, 6],
    [60, 'logs', 70, true, 0],
    [101, 'logs', 5, true, 20],
    [90, 'queues', 90, false, Number.POSITIVE_INFINITY],
  ] as const)('with %i MiB of state, and %s of %i MiB, full is %s and the logs may grow by %d MiB', (state, kind, size, full, headroom) => {
    const { budget, isFull } = holding(state, kind, size);
    expect([isFull(), budget.logHeadroomBytes / MIB]).toEqual([full, headroom]);
    expect(budget.usedBytes > budget.limitBytes).toBe(full);
  });

  test('is not reported as used, even after it has been freed', () => {
    const { heap, budget, isFull } = holding(60, 'logs', 55);
    expect([isFull(), budget.usedBytes / MIB]).toEqual([false, 60]);
    [heap.buffers, heap.garbage] = [0, 55];
    expect([isFull(), budget.usedBytes / MIB]).toEqual([false, 60]);
  });

  test('counts the logs of all threads towards one limit', () => {
    const { budget, isFull } = holding(60, 'logs', 30);
    budget.otherThreads = { live: 0, recent: 0, logs: 40 * MIB };
    expect([isFull(), budget.logHeadroomBytes]).toEqual([true, 0]);
  });
});

test.each([0, -1, 1e6, 1e9 + 0.5, Number.NaN, '2gb'])('memoryBudget refuses %s', (bytes) => {
  expect(() => memoryBudget(bytes as number)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});

test.each([
  ['objects', { objects: 101 }],
  ['buffers', { buffers: 101 }],
  ['both together', { objects: 51, buffers: 51 }],
  ["objects that fill three quarters of V8's heap", { objects: 61, heapLimitBytes: 80 * MIB }],
])('memory is full with %s', async (_, contents) => {
  const { heap, budget, isFull } = budgetOf100(contents);
  isFull();
  await heap.finishMarking();
  expect(isFull()).toBe(true);
  expect(budget.usedBytes).toBeGreaterThan(budget.limitBytes);
});

test('the live memory of other threads counts against the budget', async () => {
  const { heap, budget, isFull } = budgetOf100({ objects: 60 });
  budget.otherThreads = { live: 0, recent: 50 * MIB };
  // The other threads may hold only garbage, so each thread first finds out how much of its own memory is live.
  expect([isFull(), heap.incrementalCollections]).toEqual([false, 1]);
  await heap.finishMarking();
  budget.otherThreads = { live: 50 * MIB, recent: 0 };
  expect(isFull()).toBe(true);
});

test('no collection is forced below the limit', () => {
  const { heap, isFull } = budgetOf100({ objects: 50, garbage: 49 });
  expect([isFull(), isFull(60_000), heap.collections, heap.incrementalCollections]).toEqual([false, false, 0, 0]);
});

describe('while only garbage exceeds the limit', () => {
  test('one incremental collection runs at a time, and none is forced', () => {
    const { heap, isFull } = budgetOf100({ objects: 70, garbage: 42 });
    expect([isFull(), isFull(60_000), heap.collections, heap.incrementalCollections]).toEqual([false, false, 0, 1]);
  });

  test('incremental collections are ten times their duration apart', async () => {
    const { heap, isFull } = budgetOf100({ objects: 99, garbage: 2 });
    isFull();
    heap.time += 2000;
    await heap.finishMarking();
    heap.garbage = 2;
    expect([isFull(19_999), heap.incrementalCollections]).toEqual([false, 1]);
    expect([isFull(1), heap.incrementalCollections, heap.collections]).toEqual([false, 2, 0]);
  });

  test.each([
    ['the budget', { objects: 95 }, 0.5],
    ["V8's heap", { objects: 58, heapLimitBytes: 80 * MIB }, 0.1],
  ])('steady garbage near the limit of %s forces no collection', async (_, contents, mibPerSecond) => {
    const { heap, isFull } = budgetOf100(contents);
    for (let second = 0, finished = 0, marking = 0; second < 600; second++) {
      heap.garbage += mibPerSecond;
      expect(isFull(1000)).toBe(false);
      if (heap.incrementalCollections === finished || ++marking % 6 !== 0) continue;
      finished++;
      await heap.finishMarking();
    }
    expect(heap.collections).toBe(0);
    expect(heap.incrementalCollections).toBeGreaterThan(10);
  });

  test.each([
    ['an eighth of the budget', { objects: 70, garbage: 42.4 }],
    ["a 32nd of the limit of V8's heap", { objects: 40, garbage: 21.8, heapLimitBytes: 80 * MIB }],
  ])('a collection is forced beyond %s, even during an incremental one', (_, contents) => {
    const { heap, isFull } = budgetOf100(contents);
    expect([isFull(), heap.collections, heap.incrementalCollections]).toEqual([false, 0, 1]);
    heap.garbage += 0.2;
    expect([isFull(), heap.collections]).toEqual([false, 1]);
  });

  test.each([
    [101, true],
    [99, false],
  ])('a forced collection checks an incremental one that finds too much, with %i MiB live', async (objects, expected) => {
    const { heap, isFull } = budgetOf100({ objects, garbage: 5 });
    expect(isFull()).toBe(false);
    await heap.finishMarking(3);
    expect([isFull(), heap.collections]).toEqual([expected, 1]);
  });

  test.each([
    ['are missing', undefined],
    ['throw', () => expect.unreachable()],
    ['reject', () => Promise.reject(new Error('unsupported'))],
  ])('collections are forced periodically if incremental ones %s', async (_, collectIncrementally) => {
    const { heap, isFull } = budgetOf100({ objects: 90, garbage: 12, collectIncrementally } as Partial<FakeHeap>);
    isFull();
    await Promise.resolve();
    expect([isFull(), heap.collections]).toEqual([false, 1]);
    heap.garbage = 12;
    expect([isFull(900), heap.collections]).toEqual([false, 1]);
    expect([isFull(100), heap.collections]).toEqual([false, 2]);
  });
});

test('garbage never makes memory full, even if a collection by V8 has left it behind', () => {
  const { heap, isFull } = budgetOf100({ objects: 90, garbage: 500 });
  expect(isFull()).toBe(false);
  heap.garbage = 15;
  heap.live = heap.sample();
  expect(isFull()).toBe(false);
});

test('fast growth is detected within an eighth of the budget', () => {
  const { heap, isFull } = budgetOf100({ objects: 99, garbage: 2 });
  while (!isFull()) heap.objects++;
  expect(heap.objects).toBeLessThanOrEqual(113);
});

test("fast growth is detected below 80% of V8's heap, where repeated collections would abort the process", () => {
  const { heap, isFull } = budgetOf100({ objects: 74, garbage: 2, heapLimitBytes: 100 * MIB });
  while (!isFull()) heap.objects++;
  expect(heap.objects).toBeLessThan(80);
});

describe('while memory is full', () => {
  const fullBudget = async () => {
    const full = budgetOf100({ objects: 105 });
    full.isFull();
    await full.heap.finishMarking();
    expect(full.isFull()).toBe(true);
    return full;
  };

  test('a deletion is noticed at once', async () => {
    const { heap, budget, isFull } = await fullBudget();
    heap.delete(10);
    budget.executed();
    expect(isFull()).toBe(false);
  });

  test('memory that is freed without a command is noticed within a second', async () => {
    const { heap, isFull } = await fullBudget();
    heap.delete(10);
    expect(isFull(1000)).toBe(false);
  });

  test('collections take about a twentieth of the time, however many commands run', async () => {
    const { heap, budget, isFull } = await fullBudget();
    while (heap.time < 20_000) {
      budget.executed();
      isFull();
    }
    expect((heap.collections * COLLECTION_MS) / heap.time).toBeCloseTo(0.05, 2);
    expect(heap.incrementalCollections).toBe(1);
  });
});

test('a replaced state is collected at the next check, even if no other collection is due', () => {
  const { heap, budget, isFull } = budgetOf100({ objects: 130 });
  expect(isFull()).toBe(true);
  heap.delete(65);
  expect(isFull()).toBe(true);
  budget.stateReplaced();
  expect(isFull()).toBe(false);
});
