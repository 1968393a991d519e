import { Observable } from 'rxjs';

/** Starts on subscription, and pulls the next value once the subscriber has handled the previous one. */
export const toObservable = <T>(createIterator: () => AsyncIterator<T, void, undefined>): Observable<T> =>
  new Observable((subscriber) => {
    const values = createIterator();
    const pump = async (): Promise<void> => {
      for (;;) {
        const { done, value } = await values.next();
        if (done || subscriber.closed) return subscriber.complete();
        subscriber.next(value);
      }
    };
    pump().catch((error) => subscriber.error(error));
    return () => void values.return?.();
  });
