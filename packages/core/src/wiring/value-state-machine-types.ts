import { ConfigurationError } from '../errors.js';
import type { IdempotencyOptions } from '../replication/idempotency/keyed-commands.js';
import type { LogPosition } from '../replication/state-machine.js';
import type { DeepReadonly } from '../replication/values/read-only-types.js';
import type { ValueMachine } from '../replication/values/value-machine.js';
import { nearest, unknownOptions } from '../text/option-names.js';
import type { NoAsyncCommand, NoAsyncRead, NoPromise } from './reject-async.js';

/** The options that `state` and `replicated` share. */
export interface ValueOptions extends IdempotencyOptions {
  /**
   * Affects only a log below format 7. If true, commands see `initial` and the result of `migrate` as release 0.3 copied them, such as a
   * `Map` as an object. Defaults to true for a definition without `reads` or `read`.
   */
  readonly legacyInitial?: boolean | undefined;
}

/** The functions of a state machine whose reads cannot modify the state. */
export interface ReadOnlyFunctions<State, Command, Result, Query, Answer> extends Pick<ValueOptions, 'legacyInitial'> {
  /**
   * Modifies `state` in place, and returns the result for the caller, not the next state. It may run more than once, so it must have no
   * outside effects. `docs/reference/determinism.md` lists the cases in which it must also be deterministic.
   */
  readonly apply: (state: State, command: Command, at: LogPosition) => Result;
  /** Answers a query without modifying the state. */
  readonly read: (state: DeepReadonly<State>, query: Query) => Answer;
}

/** Rejects `apply` and `read` functions that return a promise, at compile time. */
export interface SyncFunctions<Apply, Read> {
  readonly apply: NoPromise<Apply, NoAsyncCommand> & Apply;
  readonly read: NoPromise<Read, NoAsyncRead> & Read;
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

/** Returns the function that answers a state machine's queries. Throws `ConfigurationError` (`BAD_STATE_MACHINE`). */
export const readerOf = ({ read = unreadable }: { readonly read?: unknown }): Reader => {
  if (typeof read === 'function') return read as Reader;
  throw new ConfigurationError('BAD_STATE_MACHINE', `state({ … }): read is ${read === null ? 'null' : typeof read}; it must be a function`);
};

const SHARED_OPTION_NAMES =
  'initial removes version before migrate activation idempotencyRetention maxIdempotencyBytes legacyInitial'.split(' ');

/** These options of earlier releases also selected how a log replays. */
const LEGACY_READERS = ['query', 'queries'];

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) for an unknown option, which would otherwise be ignored. `misnamed` maps common wrong
 * names to the correct ones.
 */
export const checkOptionNames = (
  maker: 'state' | 'replicated',
  given: object,
  ownNames: readonly string[],
  misnamed: Readonly<Record<string, string>>,
): void => {
  const names = [...ownNames, ...SHARED_OPTION_NAMES];
  const unknown = unknownOptions(given, names).find((name) => Reflect.get(given, name) !== undefined);
  if (unknown === undefined) return;
  const correct = new Map(Object.entries({ ...misnamed, inForce: 'activation' })).get(unknown);
  const intended = nearest(unknown, names);
  const guess = intended === undefined ? `The options are ${names.join(', ')}` : `Did you mean "${intended}"?`;
  const replay = LEGACY_READERS.includes(unknown) ? '. If the group has a log below format 7, also set legacyInitial: true' : '';
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    `${maker}({ … }) has no option "${unknown}". ${correct === undefined ? guess : `Use "${correct}"`}${replay}`,
  );
};
