import type { Databases } from './databases.js';
import { WrongType } from './entry.js';
import type { Keyspace } from './keyspace.js';
import { type Reply, WRONG_TYPE } from './reply.js';
import type { Rules } from './rules.js';
import { TOO_MUCH_WORK, TooMuchWork } from './work-limit.js';

/**
 * - `write`: goes through the log, and every replica executes it. TTL and PTTL do too: only the log knows what time it is;
 * - `read`: sees every write that was acknowledged before it;
 * - `local`: tells of this replica as it is now.
 */
export type Access = 'write' | 'read' | 'local';

/** Where the keys stand among a command's words, its name being word 0: the first, the last (-1: that of the command), the step. */
export type KeyPlaces = readonly [first: number, last: number, step: number];

export const NO_KEYS: KeyPlaces = [0, 0, 0];
export const ONE_KEY: KeyPlaces = [1, 1, 1];
export const TWO_KEYS: KeyPlaces = [1, 2, 1];
export const ALL_KEYS: KeyPlaces = [1, -1, 1];
export const KEYS_AND_VALUES: KeyPlaces = [1, -1, 2];

/** The keys among the words behind a command's name; none if it has no places for them. */
export const keysAt = ([first, last, step]: KeyPlaces, args: readonly string[]): readonly string[] => {
  if (first === 0) return [];
  const end = last < 0 ? args.length + 1 + last : last;
  return args.filter((_word, i) => i + 1 >= first && i + 1 <= end && (i + 1 - first) % step === 0);
};

/** What COMMAND INFO, COMMAND DOCS and the README tell of a command, whoever executes it. */
export interface CommandFacts {
  readonly name: string;
  /** As Redis counts: the name too; -n is n or more. */
  readonly arity: number;
  /** Redis's group: `string`, `generic`, `server`. */
  readonly group: string;
  readonly keys: KeyPlaces;
  /** Half a sentence. */
  readonly summary: string;
  /** Redis's words for what it does: `write`, `readonly`, `fast`. */
  readonly flags: readonly string[];
}

/** A command that the state machine executes. */
export interface StoreCommand extends CommandFacts {
  /** Its number in the log and on the wire: never another's, and never for another behaviour. */
  readonly op: number;
  readonly rules: Rules;
  readonly access: Access;
  /** `keys` are those of the database that the client has selected. */
  readonly run: (keys: Keyspace, args: readonly string[], databases: Databases) => Reply;
}

/** Makes the rows of a group in the table of commands. */
export const storeCommandsOf =
  (group: string) =>
  (
    op: number,
    name: string,
    arity: number,
    access: Access,
    keys: KeyPlaces,
    run: StoreCommand['run'],
    summary: string,
    flags: readonly string[] = [access === 'write' ? 'write' : 'readonly'],
  ): StoreCommand => ({ op, rules: 1, name, arity, access, run, keys, group, summary, flags });

/** What a command answers. It is an error, and no reason to stop, if the key holds something that the command is not for. */
export const perform = ({ run }: StoreCommand, args: readonly string[], keys: Keyspace, databases: Databases): Reply => {
  try {
    return run(keys, args, databases);
  } catch (error) {
    if (error instanceof WrongType) return WRONG_TYPE;
    if (error instanceof TooMuchWork) return TOO_MUCH_WORK;
    throw error;
  }
};

/** Whether a command takes that many words behind its name. Pairs must be whole, which Redis calls arity too. */
export const takes = ({ name, arity }: Pick<CommandFacts, 'name' | 'arity'>, args: number): boolean =>
  (arity < 0 ? args + 1 >= -arity : args + 1 === arity) && hasWholePairs(name, args);

const hasWholePairs = (name: string, args: number): boolean => {
  switch (name) {
    case 'MSET':
    case 'MSETNX':
      return args % 2 === 0;
    case 'HSET':
    case 'HMSET':
      return args % 2 === 1;
    default:
      return true;
  }
};
