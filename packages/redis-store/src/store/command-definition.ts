import type { Rules } from './behaviour-version.js';
import type { Databases } from './databases.js';
import { WrongType } from './entry.js';
import type { Keyspace } from './keyspace.js';
import { type Reply, WRONG_TYPE } from './reply.js';
import { TOO_MUCH_WORK, WorkLimitExceeded } from './work-limit.js';

/**
 * How a command is executed:
 * - `write`: goes through the log, and every replica executes it. This includes TTL and PTTL, because only the log has the current time.
 * - `read`: a linearizable read, which sees every write that was acknowledged before it.
 * - `local`: reads the current state of this replica.
 */
export type Access = 'write' | 'read' | 'local';

/** The positions of a command's keys, counting its name as word 0: the first, the last (-1 for the last word), and the step. */
export type KeyPositions = readonly [first: number, last: number, step: number];

export const NO_KEYS: KeyPositions = [0, 0, 0];
export const ONE_KEY: KeyPositions = [1, 1, 1];
export const TWO_KEYS: KeyPositions = [1, 2, 1];
export const ALL_KEYS: KeyPositions = [1, -1, 1];
export const KEYS_AND_VALUES: KeyPositions = [1, -1, 2];
/** The key positions of commands such as BLPOP, where every argument is a key except the final timeout. */
export const ALL_BUT_LAST: KeyPositions = [1, -2, 1];

export const BLOCKING = ['write', 'blocking'];
/** The Redis flags of a read whose keys have no fixed positions. */
export const MOVABLE = ['readonly', 'movablekeys'];

/** Returns the keys among a command's arguments, or none if it has no fixed key positions. */
export const keysAt = ([first, last, step]: KeyPositions, args: readonly string[]): readonly string[] => {
  if (first === 0) return [];
  const end = last < 0 ? args.length + 1 + last : last;
  return args.filter((_word, i) => i + 1 >= first && i + 1 <= end && (i + 1 - first) % step === 0);
};

/** The metadata of a store or server command, as COMMAND INFO, COMMAND DOCS and the README show it. */
export interface CommandMetadata {
  readonly name: string;
  /** The Redis arity: the number of words including the name; -n means n or more. */
  readonly arity: number;
  /** The Redis command group, such as `string`, `generic` or `server`. */
  readonly group: string;
  readonly keys: KeyPositions;
  /** A short phrase that says what the Redis command does, for COMMAND DOCS and the README. */
  readonly summary: string;
  /** The Redis command flags, such as `write`, `readonly` and `fast`. */
  readonly flags: readonly string[];
}

/** The definition of a Redis command that the replicated state machine executes, as opposed to one that a node's server answers itself. */
export interface StoreCommand extends CommandMetadata {
  /** The opcode in the log and on the wire. It is never reused for another command or for different behaviour. */
  readonly op: number;
  readonly rules: Rules;
  readonly access: Access;
  /** Executes the command. `keys` is the keyspace of the client's selected database. */
  readonly run: (keys: Keyspace, args: readonly string[], databases: Databases) => Reply;
}

export const storeCommandsOf =
  (group: string) =>
  (
    op: number,
    name: string,
    arity: number,
    access: Access,
    keys: KeyPositions,
    run: StoreCommand['run'],
    summary: string,
    flags: readonly string[] = [access === 'write' ? 'write' : 'readonly'],
  ): StoreCommand => ({ op, rules: 1, name, arity, access, run, keys, group, summary, flags });

/** Runs a command and returns its reply. A key of the wrong type, or too much work, gives an error reply instead of stopping the node. */
export const perform = ({ run }: StoreCommand, args: readonly string[], keys: Keyspace, databases: Databases): Reply => {
  try {
    return run(keys, args, databases);
  } catch (error) {
    if (error instanceof WrongType) return WRONG_TYPE;
    if (error instanceof WorkLimitExceeded) return TOO_MUCH_WORK;
    throw error;
  }
};

/** True if a command accepts `args` arguments. An incomplete key-value pair also counts as an arity error, as in Redis. */
export const acceptsArgumentCount = ({ name, arity }: Pick<CommandMetadata, 'name' | 'arity'>, args: number): boolean =>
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
