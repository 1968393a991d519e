import { type Observable, throwError } from 'rxjs';
import { ConfigurationError } from '../errors.js';

/** The key of the client method behind `watch$`. A symbol cannot collide with the name of a command or read. */
export const WATCH = Symbol.for('@synod/core/watch');

/** A client that supports `watch$`. */
export interface Watchable {
  /** Only the client of a replicated value takes an `argument`, after the name of a read. */
  [WATCH](query: unknown, argument?: unknown): Observable<unknown>;
}

/** Watches a query through `client`. Fails with `ConfigurationError` (`NO_CHANGE_FEED`) unless the client is `Watchable`. */
export const watchThrough$ = (client: unknown, query: unknown, argument?: unknown): Observable<unknown> =>
  (client as Partial<Watchable> | undefined)?.[WATCH]?.(query, argument) ??
  throwError(
    () =>
      new ConfigurationError(
        'NO_CHANGE_FEED',
        'watch$ needs a client with a change feed. Pass node.of(…) of a replicated value or group that uses multiPaxos() or fastPaxos(), or one of its partitions. For a durable actor, use state$',
      ),
  );
