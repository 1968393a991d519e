import { ConfigurationError } from '../errors.js';
import type { At } from '../replication/state-machine.js';
import type { DeepReadonly } from '../replication/values/read-only.js';
import type { ValueMachine } from '../replication/values/value-machine.js';
import type { NextValue } from './group.js';
import type { NoAsyncCommand, NoAsyncRead, NoPromise } from './no-promises.js';

/** The functions of a state machine whose reads cannot modify the state. */
interface ReadOnlyFunctions<State, Command, Result, Query, Answer> {
  /** Modifies `state` in place, deterministically. Returns the result for the caller, not the next state. */
  readonly apply: (state: State, command: Command, at: At) => Result;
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
    ReadOnlyFunctions<State, Command, Result, Query, Answer> {}

/** A later version of a `ReadableValue`. Its initial state is migrated from the previous version. */
export interface NextReadableValue<Before, State, Command, Result, Query, Answer>
  extends Omit<NextValue<Before, State, Command, Result, Query, Answer>, 'apply' | 'query'>,
    ReadOnlyFunctions<State, Command, Result, Query, Answer> {
  readonly initial?: never;
}

type Reader = ValueMachine<unknown, unknown, unknown, unknown, unknown>['query'];

/** Stands in for a missing `read` function, which programs that only submit commands do not need. */
const unreadable = (): never => {
  throw new TypeError('state({ … }) has no function "read", so nobody can query it: add read: (value, query) => …');
};

/** Returns the name of the function that answers queries, and the function. Throws `ConfigurationError` (`BAD_STATE_MACHINE`). */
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
