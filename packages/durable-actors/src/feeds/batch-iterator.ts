import { closableIterator } from '@synod/core/internal';
import { type Observable, type SchedulerLike, Subject, takeUntil, tap, timer } from 'rxjs';

/** Consecutive items of a stream. */
export interface Batch<Item> {
  readonly items: readonly Item[];
  /** The approximate memory of the items. */
  readonly bytes: number;
  /** False if more items are stored, and can be read at any later time. */
  readonly isAtEnd: boolean;
}

/** The backlog, and the time for one batch, from which a consumer counts as slow. The latter also releases an abandoned iterator. */
const MAX_BUFFERED_BYTES = 4 * 1024 * 1024;
const MAX_BATCH_MS = 30_000;

/**
 * Iterates over a stream that continues after its last batch when it is subscribed to again. While the consumer keeps up with the end of
 * the stream, the subscription lasts, so that it also receives the items that are not stored for long. Otherwise it reads a batch on demand.
 */
export const iterateBatches = <Item>(
  batches$: Observable<Batch<Item>>,
  scheduler: SchedulerLike,
): AsyncIterableIterator<Item> & AsyncDisposable => {
  const buffer: Batch<Item>[] = [];
  const paused$ = new Subject<void>();
  let [bufferedBytes, isSubscribed] = [0, false];
  let end: { readonly error?: unknown } | undefined;
  let wake = (): void => {};

  const pause = (): void => {
    isSubscribed = false;
    paused$.next();
  };
  const finish = (how: NonNullable<typeof end>): void => {
    end = how;
    pause();
    wake();
  };
  const onBatch = (batch: Batch<Item>): void => {
    buffer.push(batch);
    bufferedBytes += batch.bytes;
    if (!batch.isAtEnd || bufferedBytes > MAX_BUFFERED_BYTES) pause();
    wake();
  };
  const nextEvent = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve;
      if (isSubscribed) return;
      isSubscribed = true;
      batches$
        .pipe(tap({ complete: () => finish({}) }), takeUntil(paused$))
        .subscribe({ next: onBatch, error: (error) => finish({ error }) });
    });

  const items = (async function* () {
    while (end === undefined || buffer.length > 0) {
      const batch = buffer.shift();
      if (batch === undefined) await nextEvent();
      else {
        bufferedBytes -= batch.bytes;
        const slowness = isSubscribed ? timer(MAX_BATCH_MS, scheduler).pipe(takeUntil(paused$)).subscribe(pause) : undefined;
        yield* batch.items;
        slowness?.unsubscribe();
      }
    }
    if ('error' in end) throw end.error;
  })();
  return closableIterator({
    next: () => items.next(),
    // A generator alone would not return while it waits for an item.
    return: () => {
      finish({});
      return items.return();
    },
  });
};
