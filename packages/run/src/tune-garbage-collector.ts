import { availableParallelism } from 'node:os';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** Min live bytes of a heap whose full collections delay calls noticeably. A smaller one keeps V8's defaults, which save memory. */
const LARGE_HEAP_BYTES = 128 * 1024 * 1024;
/** Max number of cores on which a scavenge waits longer for its helper threads than they save. */
const MAX_FEW_CORES = 2;

/** Sets a flag of V8, unless the command line has one whose name contains `subject`. */
const setDefault = (subject: string, flag: string): void => {
  if (!process.execArgv.some((given) => given.replaceAll('_', '-').includes(subject))) setFlagsFromString(flag);
};

const isFullCollection = (entry: object): boolean =>
  (entry as { readonly detail: { readonly kind: number } }).detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;

/** Makes the full collections of a large heap rare. V8 reads these flags at each use, so they may change while it runs. */
export const tuneGarbageCollector = (): void => {
  // After a bulk command, V8 would allocate the temporary objects of all later commands in the old generation.
  setDefault('pretenuring', '--no-allocation-site-pretenuring');
  const observer = new PerformanceObserver((list) => {
    if (!list.getEntries().some(isFullCollection) || getHeapStatistics().used_heap_size < LARGE_HEAP_BYTES) return;
    observer.disconnect();
    // This is the largest factor that V8 picks by itself. Its heap limit and the node's memory budget still apply.
    setDefault('heap-growing-percent', '--heap-growing-percent=300');
    // Otherwise each 64 MiB of the log's buffers start a full collection, however large the heap is.
    setDefault('external-memory', '--external-memory-accounted-in-global-limit');
    // The memory reducer adds up to two full collections to each ordinary one, even under load.
    setDefault('memory-reducer', '--memory-reducer-gc-count=0');
    if (availableParallelism() <= MAX_FEW_CORES) setDefault('parallel-scavenge', '--no-parallel-scavenge');
  });
  observer.observe({ entryTypes: ['gc'] });
};
