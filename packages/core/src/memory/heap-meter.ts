import { oldSpaceLimit } from './heap-limit.js';
import { NativeMemory } from './native-memory.js';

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
  /** Returns monotonic real time in ms. */
  now(): number;
}

/** The subset of Node's `process` that is used here, when running on Node. */
interface NodeProcess {
  readonly versions: { readonly v8?: string };
  readonly execArgv?: readonly string[];
  readonly env?: { readonly NODE_OPTIONS?: string | undefined };
  constrainedMemory?(): number | undefined;
  getBuiltinModule<Name extends keyof Builtins>(name: Name): Builtins[Name];
}

interface Builtins {
  'node:os': { totalmem(): number };
  'node:vm': { runInNewContext(code: string): unknown };
  'node:v8': {
    getHeapStatistics(): { readonly heap_size_limit: number; readonly used_heap_size: number; readonly external_memory: number };
    getHeapSpaceStatistics(): readonly { readonly space_name: string; readonly space_used_size: number }[];
    setFlagsFromString(flags: string): void;
  };
}

type Collector = (options?: { readonly type: 'minor' }) => void;

/** A garbage collection as Node reports it, with its kind: a major one covers the whole heap. */
interface GcEntry extends PerformanceEntry {
  readonly detail?: { readonly kind?: number };
}
const MAJOR_GC_KIND = 4;

const withNativeMemory = ({ heap, external }: HeapUsage): HeapUsage => ({ heap, external: external + NativeMemory.totalBytes });

class V8HeapMeter implements HeapMeter {
  readonly systemBytes: number;
  readonly heapLimitBytes: number;
  #live: HeapUsage;
  readonly #v8: Builtins['node:v8'];
  #collector: Collector | undefined;

  constructor(private readonly process: NodeProcess) {
    const { versions, execArgv = [], env } = process;
    this.#v8 = process.getBuiltinModule('node:v8');
    const flags = [...(env?.NODE_OPTIONS ?? '').split(/\s+/), ...execArgv];
    this.heapLimitBytes = oldSpaceLimit({ limit: this.#v8.getHeapStatistics().heap_size_limit, version: versions.v8 ?? '', flags });
    // If the system sets no limit, `constrainedMemory` returns 0 or more than any machine has.
    this.systemBytes = Math.min(process.constrainedMemory?.() || Number.POSITIVE_INFINITY, process.getBuiltinModule('node:os').totalmem());
    this.#live = this.#read();
    new PerformanceObserver((list) => {
      if (list.getEntries().some((entry: GcEntry) => entry.detail?.kind === MAJOR_GC_KIND)) this.#live = this.#read();
    }).observe({ entryTypes: ['gc'] });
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
    const collect = (this.#collector ??= this.#exposeCollector());
    collect();
    // The next collection completes the release of dead buffers. It also promotes the young objects that survived.
    collect({ type: 'minor' });
    this.#live = this.#read();
  }

  now(): number {
    return performance.now();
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
  const { process } = globalThis as { readonly process?: NodeProcess };
  if (process?.getBuiltinModule === undefined || !PerformanceObserver.supportedEntryTypes.includes('gc')) return undefined;
  return (meter ??= new V8HeapMeter(process));
};
