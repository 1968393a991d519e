import type { Observable } from 'rxjs';
import type { ReplicatedClient } from '../replication/client-types-and-errors.js';
import { type WatchOptions, watchThrough$ } from '../replication/watchable.js';
import type { NotInferred } from './replicated.js';
import type { AnswerOf, ReadArguments, ReadsOf } from './value-client-types.js';

/** The compiler prints this text when it refuses a client, whichever overload it reports. */
type WrongClientHint = 'watch$ needs node.of(…) of a replicated value or group. For a durable actor, use state$. SQLite has no live reads';

// This is a function, because a new method of the clients would be missing from the test doubles of released programs.
/** Watches a query of a group or of a partition, as in `watch$(node.of(ledger), 'balance')`. It behaves like the watch of a read. */
export function watch$<Query, Answer>(
  client: (Pick<ReplicatedClient<never, unknown, Query, Answer>, 'query$'> & { readonly '~calls'?: never }) | WrongClientHint,
  query: NotInferred<Query>,
  options?: WatchOptions,
): Observable<Answer>;
/**
 * Emits the result of a read, now and after changes: `watch$(node.of(counters), 'total')`. It skips equal results and may skip states, but
 * never goes back, and always reaches the latest state. It retries outages and overload, and completes when the node stops.
 *
 * Fails with `QueryError` if the read throws, with `StoppedError` if the node fails, with `RefusedError` (`UNAVAILABLE`) after the option
 * `timeout`, and with `ConfigurationError` (`NO_CHANGE_FEED`) if the
 * protocol has no change feed.
 */
export function watch$<Calls, Name extends ReadsOf<Calls> & string>(
  client: { readonly '~calls'?: Calls } | WrongClientHint,
  read: Name,
  ...argument: [...ReadArguments<Calls[Name]>, options?: WatchOptions]
): Observable<AnswerOf<Calls, Name>>;
export function watch$(client: unknown, query: unknown, ...rest: unknown[]): Observable<unknown> {
  return watchThrough$(client, query, ...rest);
}
