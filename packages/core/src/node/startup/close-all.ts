import { catchError, concat, defer, EMPTY, ignoreElements, merge, type Observable, type ObservableInput, throwError } from 'rxjs';

/** Runs all close operations concurrently, even if some fail, and then fails with the first error, if any. */
export const closeAll$ = (...closing: readonly (() => ObservableInput<unknown>)[]): Observable<never> =>
  defer(() => {
    let trouble: unknown;
    const closed = closing.map((close) =>
      defer(close).pipe(
        ignoreElements(),
        catchError((error) => {
          trouble ??= error;
          return EMPTY;
        }),
      ),
    );
    return concat(
      merge(...closed),
      defer(() => (trouble === undefined ? EMPTY : throwError(() => trouble))),
    );
  });
