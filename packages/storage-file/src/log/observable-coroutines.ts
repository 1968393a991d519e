import { AsyncSubject, from, Observable, type ObservableInput, type Subscription } from 'rxjs';

/** Asynchronous work written as a generator: each `yield* wait(...)` runs one step to completion. */
export type Steps<T> = Generator<ObservableInput<unknown>, T, unknown>;

/** Runs `input` to completion and returns the last value that it emitted. Throws its error, if any. */
export function* wait<T>(input: ObservableInput<T>): Steps<T> {
  return (yield input) as T;
}

/**
 * The equivalent of `async`/`await` for Observables: subscribing runs the generator, and its result is emitted at the end. Unlike a
 * promise, it stays synchronous when its steps are, so it works under a simulated clock. Unsubscribing stops at the current step, without
 * running `finally` blocks.
 */
export const sequence = <T>(steps: () => Steps<T>): Observable<T> =>
  new Observable((subscriber) => {
    type Resume = () => IteratorResult<ObservableInput<unknown>, T>;
    const work = steps();
    let running: Subscription | undefined;

    const advance = (first: Resume): void => {
      let resume: Resume | undefined = first;
      // Use a loop instead of recursion, because any number of consecutive steps may complete synchronously.
      while (resume && !subscriber.closed) {
        let last: unknown;
        let settled: Resume | undefined;
        let inline = true;
        const settle = (next: Resume): void => {
          if (inline) settled = next;
          else advance(next);
        };
        try {
          const step = resume();
          if (step.done) {
            subscriber.next(step.value);
            subscriber.complete();
            return;
          }
          running = from(step.value).subscribe({
            next: (value) => {
              last = value;
            },
            error: (error) => settle(() => work.throw(error)),
            complete: () => settle(() => work.next(last)),
          });
        } catch (error) {
          subscriber.error(error);
          return;
        }
        inline = false;
        resume = settled;
      }
    };
    advance(() => work.next());
    return () => running?.unsubscribe();
  });

/** Starts the steps immediately, and delivers their result to all current and later subscribers. */
export const start = <T>(steps: () => Steps<T>): Observable<T> => {
  const result = new AsyncSubject<T>();
  sequence(steps).subscribe(result);
  return result;
};
