import { type Observable, throwError } from 'rxjs';
import { MAX_TIMER_MS } from '../actor/coalesced-timer.js';
import { ConfigurationError } from '../errors.js';
import { checkCallOptions } from '../text/typo-detector.js';

/** The key of the client method behind `watch$`. A symbol cannot collide with the name of a command or read. */
export const WATCH = Symbol.for('@synod/core/watch');

/** Options of `watch$`. */
export interface WatchOptions {
  /**
   * Time in ms for which the watch may be cut off from its group, after which it fails with `RefusedError` (`UNAVAILABLE`). By default it
   * waits for ever.
   */
  readonly timeout?: number | undefined;
}

/** Validates the options of a watch. Throws `ConfigurationError` (`BAD_OPTION`). */
export const checkedConditions = (given: unknown): WatchOptions => {
  checkCallOptions(given, ['timeout'], 'watch$');
  const conditions = (given ?? {}) as WatchOptions;
  const { timeout } = conditions;
  if (timeout === undefined || (Number.isInteger(timeout) && timeout >= 1 && timeout <= MAX_TIMER_MS)) return conditions;
  const shown = typeof timeout === 'string' ? JSON.stringify(timeout) : String(timeout);
  throw new ConfigurationError(
    'BAD_OPTION',
    `watch$: timeout is ${shown}. Pass a whole number of ms from 1 to ${MAX_TIMER_MS}, or omit it`,
  );
};

/** A client that supports `watch$`. */
export interface Watchable {
  /** `rest` ends with the options. The client of a replicated value takes the argument of the read before them. */
  [WATCH](query: unknown, ...rest: unknown[]): Observable<unknown>;
}

/** Watches a query through `client`. Fails with `ConfigurationError` (`NO_CHANGE_FEED`) unless the client is `Watchable`. */
export const watchThrough$ = (client: unknown, query: unknown, ...rest: unknown[]): Observable<unknown> =>
  (client as Partial<Watchable> | undefined)?.[WATCH]?.(query, ...rest) ??
  throwError(
    () =>
      new ConfigurationError(
        'NO_CHANGE_FEED',
        'watch$ needs a client with a change feed. Pass node.of(…) of a replicated value or group that uses multiPaxos() or fastPaxos(), or one of its partitions. For a durable actor, use state$',
      ),
  );
