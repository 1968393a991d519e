import type { StoreCommand } from './command-definition.js';
import type { Call, Request, Requests } from './request-types.js';

/**
 * The first release's encoding of commands, in the log and on the wire. Every command that this release supports is still encoded this way,
 * byte for byte, because a replica that cannot decode a command would diverge. Only newer features use `NEW_FORMAT`.
 */
export const OLD_FORMAT = 1;
/**
 * The second encoding of commands, for features that the first release lacks. It may be used only after `SYNOD UPGRADE` has raised the
 * log's format version to at least 2.
 */
export const NEW_FORMAT = 2;
export type Format = typeof OLD_FORMAT | typeof NEW_FORMAT;

/** The log format version from which all nodes are known to support the second version of the Lua script sandbox (`SECOND_EDITION`). */
export const SCRIPTS_FORMAT = 5;

/**
 * The lowest log format version that guarantees that all nodes support lists, sets, sorted sets and streams, and the Lua environment that
 * can use them (`THIRD_EDITION`).
 */
export const TYPES_FORMAT = 7;

/**
 * The log format version from which all nodes are known to support the corrected command behaviour, which `behaviour-version.ts` lists as
 * version 2.
 */
export const RULES_2_FORMAT = 8;

/** The log format version from which all nodes are known to support version 3 of the rules (`behaviour-version.ts`), and BITFIELD. */
export const RULES_3_FORMAT = 10;

/** The highest opcode known to nodes that read only the original command encoding (`OLD_FORMAT`). */
const LAST_OLD_OP = 23;

/** Max expiry argument, in seconds or milliseconds, that nodes of the store's first release can represent. */
const MAX_OLD_EXPIRY_ARGUMENT = 9e12;

const exceedsOldExpiry = (word: string | undefined): boolean => Math.abs(Number(word)) > MAX_OLD_EXPIRY_ARGUMENT;

/**
 * Returns the opcode under which nodes of the store's first release execute this call with exactly the same result, or undefined if they
 * cannot.
 */
export const oldOp = ({ op, name, rules }: StoreCommand, args: readonly string[]): number | undefined => {
  if (op <= LAST_OLD_OP) return op;
  switch (name) {
    case 'SET':
      return args.length > 2 && args.slice(2).some((word) => /^IF/i.test(word) || exceedsOldExpiry(word)) ? undefined : 2;
    case 'EXPIRE':
      return exceedsOldExpiry(args[1]) ? undefined : 16;
    case 'PEXPIRE':
      return exceedsOldExpiry(args[1]) ? undefined : 17;
    case 'SCAN':
      return rules === 1 ? 20 : undefined;
    case 'UNLINK':
      return 6;
    case 'TOUCH':
      return 7;
    default:
      return undefined;
  }
};

const isOld = ({ command, args, database }: Call): boolean => !database && oldOp(command, args) !== undefined;

/** True if the request can be written in the original command encoding (`OLD_FORMAT`), which nodes of every release can execute. */
export const isOldRequest = (request: Request): boolean => ('command' in request ? isOld(request) : request.transaction.every(isOld));

/** Returns the oldest format that can encode all the requests. */
export const formatOf = (requests: Requests): Format => (requests.every(isOldRequest) ? OLD_FORMAT : NEW_FORMAT);
