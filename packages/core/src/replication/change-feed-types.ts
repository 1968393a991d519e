import { ConfigurationError } from '../errors.js';
import type { At } from './state-machine.js';

/** An executed command, as delivered by a group's change feed. */
export interface Change<Command = unknown, Result = unknown> extends At {
  readonly command: Command;
  /** The result that was returned to the caller. Also undefined if it exceeded `resultBytes`. */
  readonly result: Result | undefined;
  /** The position after this command, from which the feed can be resumed. Treat it as opaque: its format may change. */
  readonly position: string;
  readonly state?: undefined;
  readonly migrated?: undefined;
}

/**
 * A copy of the state, delivered in place of commands that are no longer retained, or after a migration. The next change follows this state
 * without a gap.
 */
export interface ChangedState<Query = unknown, Answer = unknown> extends At {
  readonly state: {
    /** Queries this state, which is immutable. Throws `QueryError` if the state machine's `query` throws. */
    query(query: Query): Answer;
  };
  readonly position: string;
  /** True if this state is delivered only because it was migrated to a new version. The feed has then skipped no command. */
  readonly migrated?: boolean | undefined;
  readonly command?: undefined;
  readonly result?: undefined;
}

/** Options of `changes`, which select where the change feed starts. */
export interface ChangesOptions {
  /** The `position` of the last change already seen. The feed resumes after it. */
  readonly after?: string | undefined;
  /**
   * Where to start if `after` is not given:
   * - `first` (the default): at the first command ever executed, or with the state if that command is no longer retained;
   * - `state`: with the current state;
   * - `now`: with the next command.
   */
  readonly begin?: 'first' | 'state' | 'now' | undefined;
}

/**
 * A change feed: the commands that a group executes, in order and exactly once each. Call `next()` when you are ready for another change;
 * `return()` ends the feed at any time.
 */
// This does not extend `AsyncIterableIterator`, which has one type parameter in some TypeScript versions and three in others.
export interface Changes<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  next(): Promise<IteratorResult<Change<Command, Result> | ChangedState<Query, Answer>, void>>;
  return(): Promise<IteratorResult<Change<Command, Result> | ChangedState<Query, Answer>, void>>;
  [Symbol.asyncIterator](): Changes<Command, Result, Query, Answer>;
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
  if (typeof options === 'object' && options !== null) return options;
  throw new ConfigurationError('BAD_OPTION', `changes was given ${shown(options)}. Pass an options object, such as { after: position }`);
};

const BEGIN_OPTIONS = ['first', 'state', 'now'] as const;

/** Validates the `begin` option. Throws `ConfigurationError` (`BAD_OPTION`) if it is invalid. */
export const readBeginOption = (given: ChangesOptions['begin'] = 'first'): (typeof BEGIN_OPTIONS)[number] => {
  if (BEGIN_OPTIONS.includes(given)) return given;
  throw new ConfigurationError('BAD_OPTION', `begin is ${shown(given)}; expected one of ${BEGIN_OPTIONS.join(', ')}`);
};

/** Parses a change feed position. Throws `ConfigurationError` (`BAD_OPTION`) if it is invalid. */
export const readPosition = (text: string): Position => {
  const [, log, slot, index, suffix] = (typeof text === 'string' && /^(.+)\/(\d{1,16})\.(\d{1,10})(s?)$/.exec(text)) || [];
  if (log !== undefined && Number.isSafeInteger(Number(slot)))
    return { log, slot: Number(slot), index: Number(index), needsState: suffix === 's' };
  throw new ConfigurationError('BAD_OPTION', `after is ${shown(text)}. Pass the unmodified position of a change of this group, or omit it`);
};

const shown = (value: unknown): string => (typeof value === 'string' ? JSON.stringify(value) : String(value));
