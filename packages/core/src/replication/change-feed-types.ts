import type { Observable } from 'rxjs';
import { ConfigurationError, RefusedError } from '../errors.js';
import type { LogPosition } from './state-machine.js';

/** An executed command, as delivered by a group's change feed. */
export interface CommandChange<Command = unknown, Result = unknown> extends LogPosition {
  readonly command: Command;
  /** The result that was returned to the caller. Also undefined if it exceeded `resultBytes`. */
  readonly result: Result | undefined;
  /** The position after this command, from which the feed can be resumed. Treat it as opaque: its format may change. */
  readonly position: string;
}

/** An executed command in a feed that also delivers states. */
export interface Change<Command = unknown, Result = unknown> extends CommandChange<Command, Result> {
  readonly state?: undefined;
  readonly migrated?: undefined;
}

/**
 * A copy of the state. A feed that accepts states delivers it in place of commands that are no longer retained, and after a migration. The
 * next change follows this state without a gap.
 */
export interface ChangedState<Query = unknown, Answer = unknown> extends LogPosition {
  readonly state: {
    /** Queries this state, which is immutable. Throws `QueryError` if the state machine's `query` throws. */
    query(query: Query): Answer;
  };
  readonly position: string;
  /** True if this state is delivered only because it was migrated to a new version. The feed has then skipped no command. */
  readonly migrated?: boolean | undefined;
  readonly command: undefined;
  readonly result: undefined;
}

/** Options of `changes`, which select where the change feed starts. */
export interface ChangesOptions {
  /** The `position` of the last change already seen. The feed resumes after it. */
  readonly after?: string | undefined;
  /**
   * Where to start if `after` is not given:
   * - `first` (the default): at the first command ever executed;
   * - `state`: with the current state. This implies `states`, also with `after`;
   * - `now`: with the next command.
   */
  readonly begin?: 'first' | 'state' | 'now' | undefined;
  /**
   * Accepts a copy of the state in place of commands that are no longer retained, and after a migration. Without it, a feed that would have
   * to skip commands fails with `CHANGES_FORGOTTEN`.
   */
  readonly states?: boolean | undefined;
}

/** The options of a feed that delivers only commands. */
export interface CommandChangesOptions extends ChangesOptions {
  readonly begin?: 'first' | 'now' | undefined;
  readonly states?: false | undefined;
}

/**
 * A change feed: the commands that a group executes, in order and exactly once each. Call `next()` when you are ready for another change;
 * `return()` ends the feed at any time, and so does the end of an `await using` block.
 */
export interface ChangeIterator<Item> extends AsyncDisposable {
  next(): Promise<IteratorResult<Item, void>>;
  return(): Promise<IteratorResult<Item, void>>;
  [Symbol.asyncIterator](): ChangeIterator<Item>;
}

/** A change feed that accepts states. */
export interface Changes<Command = unknown, Result = unknown, Query = unknown, Answer = unknown>
  extends ChangeIterator<Change<Command, Result> | ChangedState<Query, Answer>> {}

/** The change feed of a group. */
export interface ChangeSource<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /**
   * Returns the executed commands from a position on, in order and exactly once each. The feed can be resumed after a restart and on any
   * node:
   *
   * ```
   * for await (const { command, result, position } of node.of(ledger).changes({ after })) …
   * ```
   *
   * The next page is fetched once you have consumed the previous one. Fails with `StoppedError` when the node stops, or with `RefusedError`:
   * `CHANGES_FORGOTTEN` if the next commands are no longer retained, `OTHER_LOG` if `after` belongs to another log, `BEYOND_THE_LOG` if
   * that position was never issued, or `UNAVAILABLE` if no node responds.
   */
  changes(options?: CommandChangesOptions): ChangeIterator<CommandChange<Command, Result>>;
  /** With `states` or `begin: 'state'`, the feed delivers the state in place of commands that are no longer retained. */
  changes(options?: ChangesOptions): Changes<Command, Result, Query, Answer>;
  /**
   * Observable form of `changes`. Starts on subscription. It waits for the synchronous work of subscribers but not for promises, so use
   * `changes` if you write to a database.
   */
  changes$(options?: CommandChangesOptions): Observable<CommandChange<Command, Result>>;
  changes$(options?: ChangesOptions): Observable<Change<Command, Result> | ChangedState<Query, Answer>>;
}

/** A position between two commands. The next command is at the zero-based `index` of the batch in `slot`, or later. */
export interface CommandBoundary {
  readonly slot: number;
  readonly index: number;
}

/** A parsed change feed position. `log` uniquely identifies the log. */
export interface Position extends CommandBoundary {
  readonly log: string;
  /** True if the reader has passed a migration, and has not received the state since. */
  readonly needsState: boolean;
}

/** Formats a change feed position as a string. `log` uniquely identifies the log. */
export const formatPosition = (log: string, { slot, index }: CommandBoundary, needsState = false): string =>
  `${log}/${slot}.${index}${needsState ? 's' : ''}`;

/**
 * Validates the options of `changes`. Throws `ConfigurationError` (`BAD_OPTION`) if they are not an object: a caller that passed a bare
 * position would otherwise receive all earlier changes again.
 */
export const checkedOptions = (options: ChangesOptions): ChangesOptions => {
  if (typeof options !== 'object' || options === null)
    throw new ConfigurationError('BAD_OPTION', `changes was given ${shown(options)}. Pass an options object, such as { after: position }`);
  const { begin, states } = options;
  if (states !== undefined && typeof states !== 'boolean')
    throw new ConfigurationError('BAD_OPTION', `states is ${shown(states)}. Pass true or false`);
  if (states === false && begin === 'state')
    throw new ConfigurationError('BAD_OPTION', "begin is 'state', but states is false. Omit one of them");
  return options;
};

const BEGIN_OPTIONS = ['first', 'state', 'now'] as const;

/** Validates the `begin` option. Throws `ConfigurationError` (`BAD_OPTION`) if it is invalid. */
export const readBeginOption = (given: ChangesOptions['begin'] = 'first'): (typeof BEGIN_OPTIONS)[number] => {
  if (BEGIN_OPTIONS.includes(given)) return given;
  throw new ConfigurationError('BAD_OPTION', `begin is ${shown(given)}; expected one of ${BEGIN_OPTIONS.join(', ')}`);
};

/** Parses a change feed position, which may come from a request. Throws `RefusedError` (`OTHER_LOG`) if it is malformed. */
export const readPosition = (text: string): Position => {
  const [, log, slot, index, suffix] = (typeof text === 'string' && /^(.+)\/(\d{1,16})\.(\d{1,10})(s?)$/.exec(text)) || [];
  if (log !== undefined && Number.isSafeInteger(Number(slot)))
    return { log, slot: Number(slot), index: Number(index), needsState: suffix === 's' };
  throw new RefusedError('OTHER_LOG', 'after is malformed. Pass the unmodified position of a change of this group, or omit it');
};

const shown = (value: unknown): string => (typeof value === 'string' ? JSON.stringify(value) : String(value));
