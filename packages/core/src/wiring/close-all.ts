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

/** Runs `close$` after `source$`, even if that fails. An error of `close$` takes precedence. */
export const closingWith$ = <T>(source$: Observable<T>, close$: Observable<T>): Observable<T> => {
  const fail$ = (error: unknown) =>
    concat(
      close$,
      throwError(() => error),
    );
  return concat(source$.pipe(catchError(fail$)), close$);
};

/** Runs `close$`, and then fails with `error()`. Ignores an error of `close$`, so that it does not hide the original one. */
export const failAfter$ = (close$: Observable<never>, error: () => unknown): Observable<never> =>
  concat(close$.pipe(catchError(() => EMPTY)), throwError(error));
