import type { NodeProcess } from '../node-process.js';

/** An event of the garbage collector, as Node reports it. */
interface GcEntry extends PerformanceEntry {
  readonly detail?: { readonly kind?: number; readonly flags?: number };
}
/** The end of a full collection. */
const MAJOR_GC_KIND = 4;
/** The start of incremental marking, which ends in a full collection. */
const MARKING_GC_KIND = 8;
/** Marks a collection that a call of `gc` has started. */
const FORCED_GC_FLAG = 4;

/**
 * Observes the full garbage collections of this thread, and starts incremental ones. Node's only way to start one is `vm.measureMemory`.
 * Its default mode waits 10 to 20 s, in which garbage can exceed the overshoot limits. Its eager mode starts at once, but first finishes a
 * running marking in one long pause, so it is used only while V8 is not marking.
 */
export class IncrementalCollector {
  readonly #observer = new PerformanceObserver((list) => this.#record(list.getEntries()));
  #isMarking = false;
  readonly #waiters: (() => void)[] = [];

  /** Calls `onCollected` after each full collection, whatever started it. */
  constructor(
    private readonly process: NodeProcess,
    private readonly onCollected: (isForced: boolean) => void,
  ) {
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  /** Resolves at the end of the running collection, or else of a new one. Rejects if the runtime cannot start one. */
  async collect(): Promise<void> {
    // Node queues its entries once per iteration of the event loop. Only the profiler shows a marking that has started since then.
    for (let isStale = true; isStale;) {
      const profiler = new (this.process.getBuiltinModule('node:v8').GCProfiler)();
      profiler.start();
      await this.process.getBuiltinModule('node:timers/promises').setImmediate();
      isStale = profiler.stop().statistics.some(({ gcType }) => gcType === 'IncrementalMarking');
    }
    this.#record(this.#observer.takeRecords());
    await (this.#isMarking ? new Promise<void>((resolve) => this.#waiters.push(resolve)) : this.#startMarking());
  }

  /** Suppresses Node's warning that the function is experimental. No other code runs during the call, so no other warning is lost. */
  #startMarking(): Promise<unknown> {
    const { process } = this;
    const vm = process.getBuiltinModule('node:vm');
    const { emitWarning } = process;
    process.emitWarning = () => {};
    try {
      return vm.measureMemory({ execution: 'eager' });
    } finally {
      process.emitWarning = emitWarning;
    }
  }

  #record(entries: readonly GcEntry[]): void {
    for (const { detail } of entries) {
      if (detail?.kind === MARKING_GC_KIND) this.#isMarking = true;
      if (detail?.kind !== MAJOR_GC_KIND) continue;
      this.#isMarking = false;
      this.onCollected(((detail.flags ?? 0) & FORCED_GC_FLAG) !== 0);
      for (const resolve of this.#waiters.splice(0)) resolve();
    }
  }
}
