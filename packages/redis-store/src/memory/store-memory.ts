import { MemoryBudget } from '@synod/core/internal';
import type { Databases } from '../store/databases.js';
import type { DataSize } from '../store/memory/memory-limits.js';
import { dataBytesIn } from './heap-size.js';

/** The memory of a replica: the size of its data, and the limits that its log records. */
export type ReplicaMemory = Pick<Databases, 'dataSize' | 'memoryLimits'>;

/** The memory budget of a node of the store. Memory also counts as full while the data exceeds the limit of the smallest member. */
export class StoreMemory extends MemoryBudget {
  /** Returns the memory of the local replica, if there is one that executes a log. */
  replica: () => ReplicaMemory | undefined = () => undefined;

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
