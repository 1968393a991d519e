import type { SchedulerLike } from 'rxjs';
import type { MemoryShare } from '../actor/actor.js';
import type { MemoryStatus } from '../api/node-status.js';
import { CallMemory } from '../wiring/call-memory.js';
import type { Memory } from '../wiring/injection-tokens.js';
import { MemoryBudget, type ThreadUsage } from './memory-budget.js';

/** Min interval in ms at which the worker threads are sent the node's memory usage. */
const THREAD_UPDATE_INTERVAL_MS = 250;

/** Max fraction of the budget for the pending calls of all groups. */
const CALL_BUDGET_FRACTION = 1 / 4;

/** The memory of a node's worker threads, each of which has its own heap. */
export interface ThreadMemory {
  readonly isShortOfMemory: boolean;
  /** The size of the workers' snapshots that the main thread holds until the storage has written them. */
  readonly snapshotBytes: number;
  /** Sends each worker the usage of the other threads, to which it responds with its own. Returns the workers' total so far. */
  exchangeMemoryUsage(mainThread: ThreadUsage): ThreadUsage;
}

/** Applies a node's memory monitor to the node as a whole, including its worker threads. */
export class NodeMemory implements Memory {
  threads: ThreadMemory | undefined;
  /** Undefined if the program bound a monitor of its own, or if memory cannot be measured. */
  readonly budget: MemoryBudget | undefined;
  readonly calls: CallMemory;
  /** Called with each result of `isShort`. */
  onCheck: (isFull: boolean, now: number) => void = () => {};
  #sharedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly monitor: Memory,
    private readonly scheduler: SchedulerLike,
  ) {
    this.budget = monitor instanceof MemoryBudget && Number.isFinite(monitor.budgetBytes) ? monitor : undefined;
    this.calls = new CallMemory(CALL_BUDGET_FRACTION * (this.budget?.budgetBytes ?? Number.POSITIVE_INFINITY));
    this.budget?.reclaimable.add('queues', this);
  }

  get reclaimableBytes(): number {
    return this.calls.bytes + (this.threads?.snapshotBytes ?? 0);
  }

  isShort(now: number): boolean {
    const { threads, budget } = this;
    if (threads !== undefined && budget !== undefined && now - this.#sharedAt >= THREAD_UPDATE_INTERVAL_MS) {
      this.#sharedAt = now;
      budget.otherThreads = threads.exchangeMemoryUsage(budget.thisThread);
    }
    const isFull = this.monitor.isShort(now) || (threads?.isShortOfMemory ?? false);
    this.onCheck(isFull, now);
    return isFull;
  }

  status(): MemoryStatus | undefined {
    const isFull = this.isShort(this.scheduler.now());
    const { budget } = this;
    if (budget === undefined) return isFull ? { isFull } : undefined;
    return { isFull, usedBytes: budget.usedBytes, limitBytes: budget.limitBytes };
  }

  /** Returns the actors' view of the budget, on a node that has this many groups. */
  shareAmong(groups: number): MemoryShare | undefined {
    const { budget } = this;
    return (
      budget && {
        budgetBytes: budget.budgetBytes,
        groups,
        executed: () => budget.executed(),
        stateReplaced: () => budget.stateReplaced(),
        addReclaimable: (kind, holder) => budget.reclaimable.add(kind, holder),
        logHeadroomBytes: () => budget.logHeadroomBytes,
      }
    );
  }
}
