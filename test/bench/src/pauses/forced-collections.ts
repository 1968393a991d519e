import { constants, PerformanceObserver } from 'node:perf_hooks';

/** Returns a function that reads the number of full garbage collections that this thread has forced since this call. */
export const countForcedCollections = (): (() => number) => {
  let count = 0;
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { kind, flags } = (entry as unknown as { readonly detail: { readonly kind: number; readonly flags: number } }).detail;
      if (kind === constants.NODE_PERFORMANCE_GC_MAJOR && flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) count++;
    }
  }).observe({ entryTypes: ['gc'] });
  return () => count;
};
