import { MemoryBudget } from '@synod/core';
import type { Environment } from '../secrets.js';
import type { Databases } from '../store/databases.js';
import type { DataSize } from '../store/memory/memory-limits.js';
import { dataBytesIn, hasHeapFlag } from './heap-size.js';

/** The memory of a replica: the size of its data, and the limits that its log records. */
export type ReplicaMemory = Pick<Databases, 'dataSize' | 'memoryLimits'>;

const MIN_BUDGET_BYTES = 64 << 20;

/** The memory budget of a node of the store. Memory also counts as full while the data exceeds the limit of the smallest member. */
export class StoreMemory extends MemoryBudget {
  /** Returns the memory of the local replica, if there is one that executes a log. */
  replica: () => ReplicaMemory | undefined = () => undefined;

  /** Without `maxmemory`, a heap size that the operator has set also limits the data outside the heap. */
  static of(maxmemory: number | undefined, env: Environment): StoreMemory {
    if (maxmemory !== undefined || !hasHeapFlag(env)) return new StoreMemory(maxmemory);
    const { budgetBytes, heapLimitBytes } = new MemoryBudget();
    return new StoreMemory(Math.max(MIN_BUDGET_BYTES, Math.min(budgetBytes, heapLimitBytes)));
  }

  /** The most data that this node can hold. */
  get dataLimit(): DataSize {
    return { totalBytes: this.budgetBytes, heapBytes: Math.min(this.budgetBytes, dataBytesIn(this.heapLimitBytes)) };
  }

  get isFull(): boolean {
    return this.isShort(performance.now());
  }

  override isShort(now: number): boolean {
    const replica = this.replica();
    return super.isShort(now) || (replica?.memoryLimits.isExceededBy(replica.dataSize) ?? false);
  }
}
