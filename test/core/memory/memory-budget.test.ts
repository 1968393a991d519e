import { describe, expect, test } from 'vitest';
import type { HeapMeter, HeapUsage } from '../../../packages/core/src/memory/heap-meter.js';
import { MemoryBudget, memoryBudget } from '../../../packages/core/src/memory/memory-budget.js';

const MIB = 1024 * 1024;
const COLLECTION_MS = 10;

/** A heap whose contents the test sets, in MiB. */
class FakeHeap implements HeapMeter {
  readonly systemBytes = 1000 * MIB;
  heapLimitBytes = 4000 * MIB;
  live: HeapUsage = { heap: 0, external: 0 };
  objects = 0;
  buffers = 0;
  garbage = 0;
  time = 0;
  collections = 0;

  sample(): HeapUsage {
    return { heap: (this.objects + this.garbage) * MIB, external: this.buffers * MIB };
  }

  collect(): void {
    this.collections++;
    this.time += COLLECTION_MS;
    this.garbage = 0;
    this.live = this.sample();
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

test("the default budget is 75% of the system's memory, the limit of earlier releases", () => {
  expect(new MemoryBudget(undefined, new FakeHeap()).budgetBytes).toBe(750 * MIB);
});

test.each([0, -1, 1e6, 1e9 + 0.5, Number.NaN, '2gb'])('memoryBudget refuses %s', (bytes) => {
  expect(() => memoryBudget(bytes as number)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});

test.each([
  ['objects', { objects: 101 }],
  ['buffers', { buffers: 101 }],
  ['both together', { objects: 51, buffers: 51 }],
  ["objects that fill three quarters of V8's heap", { objects: 61, heapLimitBytes: 80 * MIB }],
])('memory is full with %s', (_, contents) => {
  const { budget, isFull } = budgetOf100(contents);
  expect(isFull()).toBe(true);
  expect(budget.usedBytes).toBeGreaterThan(budget.limitBytes);
});

test('the live memory of other threads counts against the budget', () => {
  const { heap, budget, isFull } = budgetOf100({ objects: 60 });
  budget.otherThreads = { live: 0, recent: 50 * MIB };
  // The other threads may hold only garbage, so each thread first finds out how much of its own memory is live.
  expect([isFull(), heap.collections]).toEqual([false, 1]);
  budget.otherThreads = { live: 50 * MIB, recent: 0 };
  expect(isFull()).toBe(true);
});

test('no collection is forced below the limit', () => {
  const { heap, isFull } = budgetOf100({ objects: 50, garbage: 49 });
  expect([isFull(), isFull(60_000), heap.collections]).toEqual([false, false, 0]);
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
  test('a deletion is noticed at once', () => {
    const { heap, budget, isFull } = budgetOf100({ objects: 105 });
    expect(isFull()).toBe(true);
    heap.delete(10);
    budget.executed();
    expect(isFull()).toBe(false);
  });

  test('memory that is freed without a command is noticed within a second', () => {
    const { heap, isFull } = budgetOf100({ objects: 105 });
    expect(isFull()).toBe(true);
    heap.delete(10);
    expect(isFull(1000)).toBe(false);
  });

  test('collections take about a twentieth of the time, however many commands run', () => {
    const { heap, budget, isFull } = budgetOf100({ objects: 105 });
    while (heap.time < 20_000) {
      budget.executed();
      isFull();
    }
    expect((heap.collections * COLLECTION_MS) / heap.time).toBeCloseTo(0.05, 2);
  });
});
