import { ConfigurationError } from '../errors.js';
import type { LogPosition } from '../replication/state-machine.js';
import type { DeepReadonly } from '../replication/values/read-only-types.js';
import type { ValueMachine } from '../replication/values/value-machine.js';
import type { NoAsyncCommand, NoAsyncRead, NoPromise } from './reject-async.js';

/** The functions of a state machine whose reads cannot modify the state. */
export interface ReadOnlyFunctions<State, Command, Result, Query, Answer> {
  /** Modifies `state` in place, deterministically. Returns the result for the caller, not the next state. */
  readonly apply: (state: State, command: Command, at: LogPosition) => Result;
  /** Answers a query without modifying the state. */
  readonly read: (state: DeepReadonly<State>, query: Query) => Answer;
  readonly query?: 'give "read" instead of "query"';
}

/** Rejects `apply` and `read` functions that return a promise, at compile time. */
export interface SyncFunctions<Apply, Read> {
  readonly apply: Apply & NoPromise<Apply, NoAsyncCommand>;
  readonly read: Read & NoPromise<Read, NoAsyncRead>;
}

/** A state machine whose whole state is one small plain-data value, which only `apply` can modify. */
export interface ReadableValue<State, Command, Result, Query, Answer>
  extends Omit<ValueMachine<State, Command, Result, Query, Answer>, 'apply' | 'query'>,
    ReadOnlyFunctions<State, Command, Result, Query, Answer> {
  /** The version number, if the definitions of earlier versions were deleted. Defaults to 1. */
  readonly version?: number;
}

type Reader = ValueMachine<unknown, unknown, unknown, unknown, unknown>['query'];

/** Stands in for a missing `read` function, which programs that only submit commands do not need. */
const unreadable = (): never => {
  throw new TypeError('state({ … }) has no function "read", so it cannot be queried. Add read: (value, query) => …');
};

/**
 * Returns the function that answers a state machine's queries, with its name: `read`, or the older `query`. Throws `ConfigurationError`
 * (`BAD_STATE_MACHINE`) if both are given, or `read` is not a function.
 */
export const readerOf = ({
  read,
  query,
}: {
  readonly read?: unknown;
  readonly query?: unknown;
}): readonly [name: string, reader: Reader] => {
  if (read === undefined) return ['query', typeof query === 'function' ? (query as Reader) : unreadable];
  if (query !== undefined)
    throw new ConfigurationError('BAD_STATE_MACHINE', 'state({ … }) has both "read" and "query", which are synonyms. Remove "query"');
  if (typeof read !== 'function')
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `state({ … }): read is ${read === null ? 'null' : typeof read}; it must be a function`,
    );
  return ['read', read as Reader];
};
