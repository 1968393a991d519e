import { isObservable, lastValueFrom, Observable, takeUntil } from 'rxjs';

/**
 * Awaits what a user's function has returned. An Observable does nothing until it is subscribed to, so this subscribes, and resolves with its
 * last value. `onSubscribe` then gets a function that unsubscribes and rejects, and may return a function that unregisters it.
 */
export const awaitWork = async <Result>(
  returned: Result | Observable<Result> | PromiseLike<Result | Observable<Result>>,
  onSubscribe: (abort: (reason: unknown) => void) => (() => void) | undefined,
): Promise<Result> => {
  const result = await returned;
  if (!isObservable(result)) return result as Result;
  const aborted$ = new Observable<never>((subscriber) => onSubscribe((reason) => subscriber.error(reason)));
  return (await lastValueFrom(result.pipe(takeUntil(aborted$)), { defaultValue: undefined })) as Result;
};
