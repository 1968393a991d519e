import { type Observable, Subscription } from 'rxjs';

/** Subscribes to `source$`, and collects all its values. `end` becomes its error, or `'complete'`. */
export const record = <T>(source$: Observable<T>) => {
  const recorded = { values: [] as T[], end: undefined as unknown, subscription: Subscription.EMPTY };
  recorded.subscription = source$.subscribe({
    next: (value) => recorded.values.push(value),
    error: (error) => (recorded.end = error),
    complete: () => (recorded.end = 'complete'),
  });
  return recorded;
};
