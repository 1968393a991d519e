import type { Observable } from 'rxjs';
import type { ReplicatedClient } from '../replication/client-types-and-errors.js';
import { type WatchOptions, watchThrough$ } from '../replication/watchable.js';
import type { ArgumentHint } from './compiler-hints.js';
import type { NotInferred } from './replicated.js';
import type { AnswerOf, ArgumentOf, ReadsOf } from './value-client-types.js';

/** The compiler prints this text when it refuses a client. */
type WrongClientHint = 'watch$ needs node.of(…) of a replicated value or group. For a durable actor, use state$. SQLite has no live reads';

/** The parameters that follow the name of a read. */
type WatchArguments<Argument> = undefined extends Argument
  ? [argument?: Argument | ArgumentHint<Argument>, options?: WatchOptions]
  : [argument: Argument | ArgumentHint<Argument>, options?: WatchOptions];

/**
 * Emits the result of a read, now and after changes: `watch$(node.of(counters), 'total')`. It also takes a query of a group or a partition.
 * It skips equal results and may skip states, but
 * never goes back, and always reaches the latest state. It retries outages and overload, and completes when the node stops.
 *
 * Fails with `QueryError` if the read throws, with `StoppedError` if the node fails, with `RefusedError` (`UNAVAILABLE`) after the option
 * `timeout`, and with `ConfigurationError` (`NO_CHANGE_FEED`) if the
 * protocol has no change feed.
 */
export function watch$<Calls = never, Name extends ReadsOf<Calls> & string = never, Query = never, Answer = never>(
  client: WrongClientHint | { readonly '~calls'?: Calls } | Pick<ReplicatedClient<never, unknown, Query, Answer>, 'query$'>,
  read: [Calls] extends [never] ? NotInferred<Query> : Name,
  ...rest: [Calls] extends [never] ? [options?: WatchOptions] : WatchArguments<ArgumentOf<Calls[Name]>>
): Observable<[Calls] extends [never] ? Answer : AnswerOf<Calls, Name>>;
export function watch$(client: unknown, query: unknown, ...rest: unknown[]): Observable<unknown> {
  return watchThrough$(client, query, ...rest);
}
