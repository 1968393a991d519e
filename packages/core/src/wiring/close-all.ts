import { catchError, concat, defer, EMPTY, ignoreElements, merge, type Observable, type ObservableInput, throwError } from 'rxjs';

/** Runs all close operations concurrently, even if some fail, and then fails with the first error, if any. */
export const closeAll$ = (...closers: readonly (() => ObservableInput<unknown>)[]): Observable<never> =>
  defer(() => {
    let firstError: unknown;
    const closed = closers.map((close) =>
      defer(close).pipe(
        ignoreElements(),
        catchError((error) => {
          firstError ??= error;
          return EMPTY;
        }),
      ),
    );
    return concat(
      merge(...closed),
      defer(() => (firstError === undefined ? EMPTY : throwError(() => firstError))),
    );
  });
