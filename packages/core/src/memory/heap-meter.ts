import { type Builtins, type NodeProcess, nodeProcess } from '../node-process.js';
import { oldSpaceLimit } from './heap-limit.js';
import { IncrementalCollector } from './incremental-collector.js';
import { NativeMemory } from './native-memory.js';
import { ownMemoryBytes, systemMemoryBytes } from './system-memory.js';

/** The memory that a thread uses, in bytes. */
export interface HeapUsage {
  /** Objects in V8's heap, except the young generation, which has its own capacity. */
  readonly heap: number;
  /** Buffers and other memory that those objects hold outside the heap. */
  readonly external: number;
}

/** Measures the memory of one thread. Only a full garbage collection shows how much of it is live. */
export interface HeapMeter {
  /** The memory limit of the container, or else the machine's memory, in bytes. */
  readonly systemBytes: number;
  /** Max bytes of live objects in V8's heap. */
  readonly heapLimitBytes: number;
  /** An upper bound on what was live at the last full garbage collection. */
  readonly live: HeapUsage;
  /** Returns the current usage, including garbage. */
  sample(): HeapUsage;
  /** Runs a full garbage collection, which blocks the thread, and updates `live`. */
  collect(): void;
  /** Runs a full garbage collection in small steps, and updates `live`. Rejects if the runtime cannot do that. */
  collectIncrementally?(): Promise<void>;
  /** Returns monotonic real time in ms. */
  now(): number;
}

type Collector = (options?: { readonly type: 'minor' }) => void;

const withNativeMemory = ({ heap, external }: HeapUsage): HeapUsage => ({ heap, external: external + NativeMemory.totalBytes });

class V8HeapMeter implements HeapMeter {
  readonly systemBytes = systemMemoryBytes();
  readonly heapLimitBytes: number;
  #live: HeapUsage;
  readonly #v8: Builtins['node:v8'];
  readonly #incrementalCollector: IncrementalCollector;
  /** Undefined until usage has exceeded a limit. */
  #collector: Collector | undefined;

  constructor(private readonly process: NodeProcess) {
    const { execArgv = [], env } = process;
    this.#v8 = process.getBuiltinModule('node:v8');
    const flags = [...(env?.NODE_OPTIONS ?? '').split(/\s+/), ...execArgv];
    const limit = this.#v8.getHeapStatistics().heap_size_limit;
    this.heapLimitBytes = oldSpaceLimit({ limit, flags, memoryBytes: ownMemoryBytes(process) });
    this.#live = this.#read();
    this.#incrementalCollector = new IncrementalCollector(process, (isForced) => {
      // Near its heap limit, V8 turns a minor collection into a full one, which would otherwise lead to the next without end.
      if (isForced) this.#live = this.#read();
      else this.#updateLive();
    });
  }

  get live(): HeapUsage {
    return withNativeMemory(this.#live);
  }

  sample(): HeapUsage {
    const usage = this.#read();
    const { heap, external } = this.#live;
    // V8 releases dead buffers some time after the collection that found them, so a later sample may tighten the bound.
    if (usage.heap < heap || usage.external < external)
      this.#live = { heap: Math.min(heap, usage.heap), external: Math.min(external, usage.external) };
    return withNativeMemory(usage);
  }

  collect(): void {
    (this.#collector ??= this.#exposeCollector())();
    this.#updateLive();
  }

  collectIncrementally(): Promise<void> {
    this.#collector ??= this.#exposeCollector();
    return this.#incrementalCollector.collect();
  }

  now(): number {
    return performance.now();
  }

  /** Called after a full collection. */
  #updateLive(): void {
    // A short minor collection completes the release of dead buffers, which would otherwise count as live. It also promotes the young
    // objects that survived.
    this.#collector?.({ type: 'minor' });
    this.#live = this.#read();
  }

  #read(): HeapUsage {
    const { used_heap_size: heap, external_memory: external } = this.#v8.getHeapStatistics();
    const young = this.#v8.getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')?.space_used_size ?? 0;
    return { heap: heap - young, external };
  }

  /** Returns V8's `gc` function, which exists only in contexts that were created while the flag `--expose-gc` was set. */
  #exposeCollector(): Collector {
    const { gc } = globalThis as { readonly gc?: Collector };
    if (gc !== undefined) return gc;
    // The flag stays set, because another thread may be between these two lines.
    this.#v8.setFlagsFromString('--expose-gc');
    return this.process.getBuiltinModule('node:vm').runInNewContext('gc') as Collector;
  }
}

let meter: HeapMeter | undefined;

/** Returns the meter of the current thread, or undefined where memory cannot be measured, as in a browser. */
export const heapMeter = (): HeapMeter | undefined => {
  const process = nodeProcess();
  if (process?.getBuiltinModule === undefined || !PerformanceObserver.supportedEntryTypes.includes('gc')) return undefined;
  return (meter ??= new V8HeapMeter(process as NodeProcess));
};
