import type { StoreCommand } from './command.js';
import type { Call, Request, Requests } from './request.js';

/**
 * Formats of commands in the log and on the wire. A replica that cannot read a command would part from the others, so what nodes of
 * the old format know is written in it, byte for byte, and only what is new needs the new one. That must not be proposed before the log has been switched to its second format (`SYNOD UPGRADE`).
 */
export const OLD = 1;
export const NEW = 2;
export type Format = typeof OLD | typeof NEW;

/** The format of the log, of the protocol's own, that only nodes execute which know scripts of the second edition. */
export const SCRIPTS_FORMAT = 5;

/** The same for lists, sets, sorted sets and streams, and for scripts of the third edition, which find them. */
export const TYPES_FORMAT = 7;

/** The first format of the log whose nodes all know version 2 of the rules (`rules.ts`). */
export const RULES_2_FORMAT = 8;

/** The last number of a command that nodes of the old format have. */
const LAST_OLD_OP = 23;

/** Longer times than this many seconds, or milliseconds, are beyond what nodes of the old format can count. */
const FAR = 9e12;

const isFar = (word: string | undefined): boolean => Math.abs(Number(word)) > FAR;

/** The number by which nodes of the old format know a command that does exactly the same with these words; undefined if they have none. */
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

/** Whether nodes of the old format know what is asked. */
export const isOldRequest = (request: Request): boolean => ('command' in request ? isOld(request) : request.transaction.every(isOld));

/** The format that says it. */
export const formatOf = (requests: Requests): Format => (requests.every(isOldRequest) ? OLD : NEW);
