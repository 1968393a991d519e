import type { Memory } from '../../wiring/injection-tokens.js';
import { oldSpaceLimit } from './heap-limit.js';

/**
 * Max fraction of V8's heap, and of the system's memory limit, that live objects may occupy. Above 0.8, V8 treats ineffective garbage
 * collections as fatal, and aborts the process.
 */
const MAX_LIVE_FRACTION = 0.75;
/**
 * Max fraction of the heap that may be in use between garbage collections, including garbage. V8 normally collects much earlier, unless the
 * heap grows faster than it can collect, as on a busy machine.
 */
const MAX_USED_HEAP_FRACTION = 0.9;
/** Time in ms for which a heap measurement between garbage collections is cached. */
const MEASUREMENT_TTL_MS = 1;

/** The subset of Node's `process` that is used here, when running on Node. */
interface NodeProcess {
  readonly versions: { readonly v8?: string };
  readonly execArgv?: readonly string[];
  readonly env?: { readonly NODE_OPTIONS?: string | undefined };
  readonly constrainedMemory?: () => number | undefined;
  readonly getBuiltinModule?: (name: 'node:v8') => V8;
}

interface V8 {
  getHeapStatistics(): { readonly heap_size_limit: number; readonly used_heap_size: number; readonly external_memory: number };
  getHeapSpaceStatistics(): readonly { readonly space_name: string; readonly space_used_size: number }[];
}

/** A garbage collection as Node reports it, with its kind: a major one covers the whole heap. */
interface GcEntry extends PerformanceEntry {
  readonly detail?: { readonly kind?: number };
}
const MAJOR_GC_KIND = 4;

/**
 * Detects memory pressure in this process. Memory is measured after each major garbage collection, since only then is the live size known.
 * Between collections, memory counts as short only if total heap use nears the limit. Where it cannot be measured, as in a browser, it
 * never counts as short.
 */
class ProcessMemory implements Memory {
  #isShortAfterGc = false;
  readonly #v8: V8 | undefined;
  #heapLimit = Number.POSITIVE_INFINITY;
  #measuredAt = Number.NEGATIVE_INFINITY;
  #full = false;

  constructor() {
    const { process } = globalThis as { readonly process?: NodeProcess };
    const v8 = process?.getBuiltinModule?.('node:v8');
    this.#v8 = v8;
    if (process === undefined || v8 === undefined || !PerformanceObserver.supportedEntryTypes.includes('gc')) return;
    const { versions, execArgv = [], env } = process;
    const flags = [...(env?.NODE_OPTIONS ?? '').split(/\s+/), ...execArgv];
    const heapLimit = oldSpaceLimit({ limit: v8.getHeapStatistics().heap_size_limit, version: versions.v8 ?? '', flags });
    this.#heapLimit = heapLimit;
    // If the system sets no limit, this returns 0 or more than any machine has.
    const systemLimit = process.constrainedMemory?.() || Number.POSITIVE_INFINITY;
    new PerformanceObserver((list) => {
      if (!list.getEntries().some((entry: GcEntry) => entry.detail?.kind === MAJOR_GC_KIND)) return;
      const { used_heap_size: heap, external_memory: external } = v8.getHeapStatistics();
      this.#isShortAfterGc = heap > MAX_LIVE_FRACTION * heapLimit || heap + external > MAX_LIVE_FRACTION * systemLimit;
    }).observe({ entryTypes: ['gc'] });
  }

  isShort(now: number): boolean {
    // Nodes of one process may have different clocks, so `now` can go backward.
    if (Math.abs(now - this.#measuredAt) >= MEASUREMENT_TTL_MS) {
      this.#measuredAt = now;
      this.#full = this.#isFull();
    }
    return this.#isShortAfterGc || this.#full;
  }

  #isFull(): boolean {
    const maxBytes = MAX_USED_HEAP_FRACTION * this.#heapLimit;
    if (this.#v8 === undefined || this.#v8.getHeapStatistics().used_heap_size <= maxBytes) return false;
    // Exclude the young generation, which has its own capacity.
    const spaces = this.#v8.getHeapSpaceStatistics().filter(({ space_name }) => space_name !== 'new_space');
    return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0) > maxBytes;
  }
}

let memory: ProcessMemory | undefined;

/** Returns the memory monitor that all nodes of the process share. */
export const processMemory = (): Memory => (memory ??= new ProcessMemory());
