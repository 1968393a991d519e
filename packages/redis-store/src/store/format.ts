import type { StoreCommand } from './command.js';
import type { Call, Request, Requests } from './request-types.js';

/**
 * The original encoding of commands, in the log and on the wire. A replica that cannot decode a command would diverge. So everything that
 * old nodes support is still written in this format, byte for byte, and only new features use `NEW_FORMAT`.
 */
export const OLD_FORMAT = 1;
/**
 * The encoding for requests that `OLD_FORMAT` cannot express. It must not be proposed until the log has been upgraded to its second format (`SYNOD
 * UPGRADE`).
 */
export const NEW_FORMAT = 2;
export type Format = typeof OLD_FORMAT | typeof NEW_FORMAT;

/** The first format of the protocol's log whose nodes all support the second edition of scripts. */
export const SCRIPTS_FORMAT = 5;

/**
 * The first log format whose nodes all support lists, sets, sorted sets and streams, and the third edition of scripts, which can use them.
 */
export const TYPES_FORMAT = 7;

/** The first log format whose nodes all support version 2 of the rules (`rules.ts`). */
export const RULES_2_FORMAT = 8;

/** The highest opcode that nodes of the old format support. */
const LAST_OLD_OP = 23;

/** Max expiry argument, in seconds or milliseconds, that nodes of the old format can represent. */
const MAX_OLD_EXPIRY_ARGUMENT = 9e12;

const isFar = (word: string | undefined): boolean => Math.abs(Number(word)) > MAX_OLD_EXPIRY_ARGUMENT;

/**
 * Returns the opcode with which nodes of the old format execute exactly the same command for these arguments, or undefined if there is
 * none.
 */
export const oldOp = ({ op, name, rules }: StoreCommand, args: readonly string[]): number | undefined => {
  if (op <= LAST_OLD_OP) return op;
  switch (name) {
    case 'SET':
      return args.length > 2 && args.slice(2).some((word) => /^IF/i.test(word) || isFar(word)) ? undefined : 2;
    case 'EXPIRE':
      return isFar(args[1]) ? undefined : 16;
    case 'PEXPIRE':
      return isFar(args[1]) ? undefined : 17;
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

/** True if nodes of the old format support the request. */
export const isOldRequest = (request: Request): boolean => ('command' in request ? isOld(request) : request.transaction.every(isOld));

/** Returns the oldest format that can encode all the requests. */
export const formatOf = (requests: Requests): Format => (requests.every(isOldRequest) ? OLD_FORMAT : NEW_FORMAT);
