import { BIT_COMMANDS, BITFIELD_COMMANDS } from './bits/commands.js';
import {
  ALL_KEYS,
  KEYS_AND_VALUES,
  MOVABLE,
  NO_KEYS,
  ONE_KEY,
  type StoreCommand,
  storeCommandsOf,
  TWO_KEYS,
} from './command-definition.js';
import * as moves from './copy-and-move.js';
import * as expiry from './expiry-commands.js';
import * as hashes from './hashes.js';
import * as introspection from './introspection-commands.js';
import * as keys from './key-commands.js';
import { lcs } from './lcs.js';
import { LIST_COMMANDS } from './lists/commands.js';
import { type Edition, FIFTH_EDITION, FIRST_EDITION, FOURTH_EDITION, SECOND_EDITION, THIRD_EDITION } from './lua/environment-versions.js';
import { PEER_MESSAGE } from './peer-message.js';
import { PUBLISH } from './publishing.js';
import { type ScriptCommands, scriptCommands } from './script-commands.js';
import { SET_COMMANDS } from './sets/commands.js';
import { sort, sortRo } from './sort-command.js';
import { SORTED_SET_COMMANDS } from './sorted-sets/commands.js';
import { STREAM_COMMANDS } from './streams/commands.js';
import * as ranges from './string-ranges.js';
import * as strings from './strings.js';
import { CHECK_KEYS, WATCH_KEYS } from './watch-commands.js';

/** True if the command's reply may contain stored data, as that of GET does, and can therefore be large. */
export const returnsValues = (command: StoreCommand, args: readonly string[]): boolean =>
  /^(GET|MGET|GETDEL|SCAN|GETEX|GETSET|GETRANGE|SUBSTR|HGET|HMGET|HGETALL|HKEYS|HVALS|HSCAN|HRANDFIELD|KEYS|SORT|SORT_RO|LCS|EVAL|EVALSHA|EVAL_RO|EVALSHA_RO)$/.test(
    command.name,
  ) ||
  /^(list|set|sorted-set|stream)$/.test(command.group) ||
  (command.name === 'SET' && args.length > 2);

/** The Redis flags of commands such as TTL, which change nothing but go through the log because they need the replicated clock. */
const READONLY = ['readonly', 'fast'];

const byName = (commands: readonly StoreCommand[]): ReadonlyMap<string, StoreCommand> => new Map(commands.map((each) => [each.name, each]));

const string = storeCommandsOf('string');
const hash = storeCommandsOf('hash');
const generic = storeCommandsOf('generic');
const server = storeCommandsOf('server');

const scripting = storeCommandsOf('scripting');
const scripts = scriptCommands(() => BEFORE_BITFIELD, THIRD_EDITION);
/**
 * The Redis flags of EVAL and its variants: scripts cannot call them, and their keys have no fixed positions, because a key count precedes
 * them.
 */
const SCRIPT = ['noscript', 'movablekeys'];
const READONLY_SCRIPT = [...SCRIPT, 'readonly'];

/** Defines EVAL, EVALSHA and their read-only variants, at four opcodes from `op` on. */
const evalCommands = (op: number, { EVAL, EVAL_RO, EVALSHA, EVALSHA_RO }: ScriptCommands): readonly StoreCommand[] => [
  scripting(op, 'EVAL', -3, 'write', NO_KEYS, EVAL, 'runs a script', SCRIPT),
  scripting(op + 1, 'EVAL_RO', -3, 'write', NO_KEYS, EVAL_RO, 'runs a read-only script', READONLY_SCRIPT),
  scripting(op + 2, 'EVALSHA', -3, 'write', NO_KEYS, EVALSHA, 'runs a cached script by its hash', SCRIPT),
  scripting(op + 3, 'EVALSHA_RO', -3, 'write', NO_KEYS, EVALSHA_RO, 'runs a cached read-only script by its hash', READONLY_SCRIPT),
];

const legacyScripts = (op: number, edition: Edition): ReadonlyMap<string, StoreCommand> =>
  byName(
    evalCommands(
      op,
      scriptCommands(() => LEGACY_SCRIPT_COMMANDS, edition),
    ),
  );

/** The opcodes that run scripts in the first version of the Lua sandbox: those of EPaxos, and of log formats below 5. */
export const FIRST_SCRIPTS = legacyScripts(54, FIRST_EDITION);
/** The opcodes that run scripts in the second version of the Lua sandbox, in log formats 5 and 6. */
export const SECOND_SCRIPTS = legacyScripts(78, SECOND_EDITION);

/** Under version 1 of the rules, only this SCAN limits the size of a page. */
const FIRST_SCAN = generic(20, 'SCAN', -2, 'read', NO_KEYS, keys.scan, 'iterates over keys');

/**
 * All Redis commands of the store, as they behaved before later corrections (`behaviour-version.ts`). Opcodes, the server's dispatch,
 * COMMAND and the README all derive from this table.
 */
const VERSION_1: readonly StoreCommand[] = [
  // Opcodes of the store's first release. Releases up to 0.14 encode a call with one whenever the result is the same.
  string(2, 'SET', -3, 'write', ONE_KEY, strings.legacySet, 'sets a value and, optionally, its expiry'),
  generic(16, 'EXPIRE', -3, 'write', ONE_KEY, expiry.legacyExpire, 'sets the time to live of a key, in seconds'),
  generic(17, 'PEXPIRE', -3, 'write', ONE_KEY, expiry.legacyPexpire, 'sets the time to live of a key, in milliseconds'),
  FIRST_SCAN,
  ...FIRST_SCRIPTS.values(),
  ...SECOND_SCRIPTS.values(),

  string(1, 'GET', 2, 'read', ONE_KEY, strings.get, 'the value of a key'),
  string(27, 'SET', -3, 'write', ONE_KEY, strings.set, 'sets a value and, optionally, its expiry'),
  string(3, 'GETDEL', 2, 'write', ONE_KEY, strings.getdel, 'deletes a key and returns its value'),
  string(4, 'MGET', -2, 'read', ALL_KEYS, strings.mget, 'values of many keys'),
  string(5, 'MSET', -3, 'write', KEYS_AND_VALUES, strings.mset, 'sets many keys'),
  string(8, 'INCR', 2, 'write', ONE_KEY, strings.incr, 'adds 1'),
  string(9, 'INCRBY', 3, 'write', ONE_KEY, strings.incrby, 'adds an integer'),
  string(10, 'DECR', 2, 'write', ONE_KEY, strings.decr, 'subtracts 1'),
  string(11, 'DECRBY', 3, 'write', ONE_KEY, strings.decrby, 'subtracts an integer'),
  string(12, 'APPEND', 3, 'write', ONE_KEY, strings.append, 'adds to the end of a value'),
  string(13, 'STRLEN', 2, 'read', ONE_KEY, strings.strlen, 'length of a value in bytes'),
  string(34, 'SETEX', 4, 'write', ONE_KEY, strings.setex, 'sets a value with a time to live in seconds'),
  string(35, 'PSETEX', 4, 'write', ONE_KEY, strings.psetex, 'sets a value with a time to live in milliseconds'),
  string(36, 'SETNX', 3, 'write', ONE_KEY, strings.setnx, 'sets a key if it does not exist'),
  string(37, 'MSETNX', -3, 'write', KEYS_AND_VALUES, strings.msetnx, 'sets several keys if none of them exists'),
  string(38, 'GETSET', 3, 'write', ONE_KEY, strings.getset, 'sets a value and returns the old one'),
  string(39, 'GETEX', -2, 'write', ONE_KEY, strings.getex, 'returns a value and sets its expiry'),
  string(40, 'DELEX', -2, 'write', ONE_KEY, strings.delex, 'deletes a key if it has, or has not, a value'),
  string(41, 'INCRBYFLOAT', 3, 'write', ONE_KEY, strings.incrbyfloat, 'adds a decimal'),
  string(42, 'GETRANGE', 4, 'read', ONE_KEY, ranges.getrange, 'part of a value'),
  string(43, 'SUBSTR', 4, 'read', ONE_KEY, ranges.getrange, 'old name of GETRANGE'),
  string(44, 'SETRANGE', 4, 'write', ONE_KEY, ranges.setrange, 'overwrites part of a value'),
  hash(60, 'HSET', -4, 'write', ONE_KEY, hashes.hset, 'sets fields'),
  hash(61, 'HSETNX', 4, 'write', ONE_KEY, hashes.hsetnx, 'sets a field if it does not exist'),
  hash(62, 'HMSET', -4, 'write', ONE_KEY, hashes.hmset, 'old name of HSET'),
  hash(63, 'HGET', 3, 'read', ONE_KEY, hashes.hget, 'the value of a field'),
  hash(64, 'HMGET', -3, 'read', ONE_KEY, hashes.hmget, 'values of many fields'),
  hash(65, 'HGETALL', 2, 'read', ONE_KEY, hashes.hgetall, 'all fields with their values'),
  hash(66, 'HKEYS', 2, 'read', ONE_KEY, hashes.hkeys, 'names of all fields'),
  hash(67, 'HVALS', 2, 'read', ONE_KEY, hashes.hvals, 'values of all fields'),
  hash(68, 'HDEL', -3, 'write', ONE_KEY, hashes.hdel, 'deletes fields'),
  hash(69, 'HLEN', 2, 'read', ONE_KEY, hashes.hlen, 'counts the fields'),
  hash(70, 'HEXISTS', 3, 'read', ONE_KEY, hashes.hexists, 'whether a field exists'),
  hash(71, 'HSTRLEN', 3, 'read', ONE_KEY, hashes.hstrlen, 'length of the value of a field'),
  hash(72, 'HINCRBY', 4, 'write', ONE_KEY, hashes.hincrby, 'adds an integer to a field'),
  hash(73, 'HINCRBYFLOAT', 4, 'write', ONE_KEY, hashes.hincrbyfloat, 'adds a decimal to a field'),
  hash(74, 'HSCAN', -3, 'read', ONE_KEY, hashes.hscan, 'iterates over fields'),
  hash(75, 'HRANDFIELD', -2, 'read', ONE_KEY, hashes.hrandfield, 'any fields'),
  generic(6, 'DEL', -2, 'write', ALL_KEYS, keys.del, 'deletes keys'),
  generic(7, 'EXISTS', -2, 'read', ALL_KEYS, keys.exists, 'counts the given keys that exist'),
  generic(14, 'TTL', 2, 'write', ONE_KEY, expiry.ttl, 'time to live of a key, in seconds', READONLY),
  generic(15, 'PTTL', 2, 'write', ONE_KEY, expiry.pttl, 'time to live of a key, in milliseconds', READONLY),
  generic(28, 'EXPIRE', -3, 'write', ONE_KEY, expiry.expire, 'sets the time to live of a key, in seconds'),
  generic(29, 'PEXPIRE', -3, 'write', ONE_KEY, expiry.pexpire, 'sets the time to live of a key, in milliseconds'),
  generic(30, 'EXPIREAT', -3, 'write', ONE_KEY, expiry.expireat, 'sets the expiry of a key, as a Unix time'),
  generic(31, 'PEXPIREAT', -3, 'write', ONE_KEY, expiry.pexpireat, 'sets the expiry of a key, as a Unix time in milliseconds'),
  generic(32, 'EXPIRETIME', 2, 'read', ONE_KEY, expiry.expiretime, 'Unix time at which a key expires'),
  generic(33, 'PEXPIRETIME', 2, 'read', ONE_KEY, expiry.pexpiretime, 'Unix time at which a key expires, in milliseconds'),
  generic(18, 'PERSIST', 2, 'write', ONE_KEY, expiry.persist, 'removes the expiry of a key'),
  generic(19, 'TYPE', 2, 'read', ONE_KEY, keys.type, 'the type of a key'),
  generic(59, 'SCAN', -2, 'read', NO_KEYS, keys.orderedScan, 'iterates over keys'),
  generic(45, 'UNLINK', -2, 'write', ALL_KEYS, keys.del, 'deletes keys'),
  generic(46, 'TOUCH', -2, 'read', ALL_KEYS, keys.exists, 'counts the given keys that exist'),
  generic(47, 'RENAME', 3, 'write', TWO_KEYS, moves.rename, 'renames a key'),
  generic(48, 'RENAMENX', 3, 'write', TWO_KEYS, moves.renamenx, 'renames a key if the new name does not exist'),
  generic(49, 'COPY', -3, 'write', TWO_KEYS, moves.copy, 'copies a key, also to another database'),
  generic(50, 'KEYS', 2, 'read', NO_KEYS, keys.keys, 'all keys that match a pattern'),
  generic(51, 'RANDOMKEY', 1, 'read', NO_KEYS, keys.randomkey, 'any key'),
  generic(52, 'OBJECT', -2, 'read', [2, 2, 1], introspection.object, 'the encoding that Redis would use for a key'),
  generic(26, 'MOVE', 3, 'write', ONE_KEY, moves.move, 'moves a key to a database'),
  server(53, 'TIME', 1, 'write', NO_KEYS, introspection.time, 'the current log time', READONLY),
  server(21, 'DBSIZE', 1, 'read', NO_KEYS, keys.dbsize, 'keys in the database'),
  server(22, 'FLUSHALL', -1, 'write', NO_KEYS, keys.flushall, 'empties all databases'),
  server(23, 'DEBUG', -2, 'local', NO_KEYS, introspection.debug, 'DIGEST of this replica', ['readonly', 'noscript']),
  server(24, 'FLUSHDB', -1, 'write', NO_KEYS, keys.flushdb, 'empties the database'),
  server(25, 'SWAPDB', 3, 'write', NO_KEYS, keys.swapdb, 'swaps two databases'),
  ...LIST_COMMANDS,
  ...SET_COMMANDS,
  ...SORTED_SET_COMMANDS,
  ...STREAM_COMMANDS,
  ...BIT_COMMANDS,
  server(240, 'MEMORY', -2, 'read', [2, 2, 1], introspection.memory, 'approximate size of a key in bytes'),
  generic(220, 'SORT', -2, 'write', ONE_KEY, sort, 'sorts elements, or the values that they refer to', ['write', 'movablekeys']),
  generic(221, 'SORT_RO', -2, 'read', ONE_KEY, sortRo, 'SORT without STORE', MOVABLE),
  string(222, 'LCS', -3, 'read', TWO_KEYS, lcs, 'the longest common subsequence of two values'),
  PUBLISH,
  ...evalCommands(82, scripts),
  scripting(58, 'SCRIPT', -2, 'write', NO_KEYS, scripts.SCRIPT, 'manages the script cache: LOAD, EXISTS, FLUSH', ['noscript']),
];

const NEWEST_OF_VERSION_1 = byName(VERSION_1);

const SCRIPTS_OF_VERSION_2: Readonly<Record<string, StoreCommand['run']>> = scriptCommands(() => BEFORE_BITFIELD, FOURTH_EDITION);

/**
 * True if a command gets a second opcode for its corrected behaviour (`behaviour-version.ts`): a later release may have changed its
 * results, or counts its work towards a transaction's limit. All other commands keep their one opcode.
 */
const isRevised = ({ name, group }: StoreCommand): boolean =>
  /^(list|set|sorted-set|stream|bitmap|scripting)$/.test(group) ||
  /^(APPEND|SETRANGE|LCS|H(GETALL|KEYS|VALS|SCAN|RANDFIELD)|KEYS|SCAN|SORT|SORT_RO|RENAME|RENAMENX|MOVE|COPY|SWAPDB|MEMORY)$/.test(name);

/**
 * Added to a command's original opcode to get the opcode that selects its corrected behaviour in later releases (`behaviour-version.ts`).
 */
const VERSION_2_OFFSET = 256;

const VERSION_2 = [...NEWEST_OF_VERSION_1.values()].filter(isRevised).map(
  (command): StoreCommand => ({
    ...command,
    op: command.op + VERSION_2_OFFSET,
    rules: 2,
    run: SCRIPTS_OF_VERSION_2[command.name] ?? command.run,
  }),
);

/** The commands of log formats 8 and 9, by name. */
const BEFORE_BITFIELD: ReadonlyMap<string, StoreCommand> = byName([...VERSION_1, ...VERSION_2]);

/**
 * The commands that log format 10 added. They include the script commands, because a script in an older log entry must still get an
 * error if it calls BITFIELD.
 */
const VERSION_3 = [
  ...BITFIELD_COMMANDS,
  ...Object.entries({ ...scriptCommands(() => STORE_COMMANDS, FIFTH_EDITION), HRANDFIELD: hashes.hrandfield }).map(([name, run]) => {
    const command = BEFORE_BITFIELD.get(name)!;
    return { ...command, op: command.op + VERSION_2_OFFSET, run };
  }),
].map((command): StoreCommand => ({ ...command, rules: 3 }));

/** The supported Redis commands by name, each in its newest version. */
export const STORE_COMMANDS: ReadonlyMap<string, StoreCommand> = byName([...BEFORE_BITFIELD.values(), ...VERSION_3]);

/** The first opcode of log format 7, which added lists, sets and streams. */
const FIRST_TYPES_OP = 82;

/** True if the command's opcode is older than lists, sets and streams. */
export const predatesTypes = ({ op }: StoreCommand): boolean => op < FIRST_TYPES_OP;

/**
 * The commands that scripts can call in the first two versions of the Lua sandbox (`lua/environment-versions.ts`): those that existed
 * before lists, sets and streams were added.
 */
const LEGACY_SCRIPT_COMMANDS: ReadonlyMap<string, StoreCommand> = byName(VERSION_1.filter(predatesTypes));

/** The commands of a store under EPaxos, by name. It has no log to show when all nodes are upgraded, so they are those of its first release. */
export const LEADERLESS_COMMANDS: ReadonlyMap<string, StoreCommand> = byName([
  ...LEGACY_SCRIPT_COMMANDS.values(),
  ...FIRST_SCRIPTS.values(),
  FIRST_SCAN,
]);

/** The log format that has the same commands, which such a store reports. */
export const LEADERLESS_FORMAT = 2;

/** All commands by opcode, including internal ones that clients cannot send. */
export const COMMAND_OF_OP: readonly (StoreCommand | undefined)[] = [
  ...VERSION_1,
  ...VERSION_2,
  ...VERSION_3,
  WATCH_KEYS,
  CHECK_KEYS,
  PEER_MESSAGE,
].reduce<(StoreCommand | undefined)[]>((byOp, each) => {
  byOp[each.op] = each;
  return byOp;
}, []);
