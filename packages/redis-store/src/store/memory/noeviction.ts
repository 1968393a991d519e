import type { StoreCommand } from '../command-definition.js';
import { isMemoryFullMark, MEMORY_FULL_MARK } from '../peer-message.js';
import { Failure } from '../reply.js';
import type { Call, Request, Requests } from '../request-types.js';

/** The rules of Redis's `noeviction` policy: which commands are refused while memory is full. */

export const OUT_OF_MEMORY = new Failure("OOM command not allowed when used memory > 'maxmemory'.");

/** The commands that Redis flags as `denyoom`. */
const GROWING_COMMANDS: ReadonlySet<string> = new Set(
  `APPEND DECR DECRBY GETSET INCR INCRBY INCRBYFLOAT MSET MSETNX PSETEX SET SETEX SETNX SETRANGE BITFIELD BITOP SETBIT COPY SORT
  HINCRBY HINCRBYFLOAT HMSET HSET HSETNX BLMOVE BRPOPLPUSH LINSERT LMOVE LPUSH LPUSHX LSET RPOPLPUSH RPUSH RPUSHX
  SADD SDIFFSTORE SINTERSTORE SUNIONSTORE ZADD ZDIFFSTORE ZINCRBY ZINTERSTORE ZRANGESTORE ZUNIONSTORE XADD XSETID`.split(/\s+/),
);

/** True if Redis refuses the command while memory is full. */
export const isGrowing = ({ name }: StoreCommand, args: readonly string[]): boolean =>
  GROWING_COMMANDS.has(name) || (name === 'XGROUP' && /^CREATE(CONSUMER)?$/i.test(args[0]!));

const hasCall = (request: Request, matches: (call: Call) => boolean): boolean =>
  'command' in request ? matches(request) : request.transaction.some(matches);

// Test the name first, because reading the arguments of a large SET decodes its value.
export const grows = (request: Request): boolean =>
  hasCall(request, (call) => GROWING_COMMANDS.has(call.command.name) || isGrowing(call.command, call.args));

/** True if the request runs a script that may write. Only its execution shows whether it grows the data. */
export const hasWritingScript = (request: Request): boolean => hasCall(request, ({ command }) => /^EVAL(SHA)?$/.test(command.name));

export const refusalOf = (request: Request, reason = OUT_OF_MEMORY): Failure =>
  'command' in request ? reason : new Failure(`EXECABORT Transaction discarded because of: ${reason.error}`);

/** Prefixes a mark to the requests, so that every replica runs their scripts as Redis does when memory is full. It gets a reply too. */
export const markedAsMemoryFull = (requests: Requests): Requests => [MEMORY_FULL_MARK, ...requests];

/** True if a node whose memory is full may submit the requests. */
export const areAllowedWhileFull = (requests: Requests): boolean =>
  !requests.some(grows) && (isMemoryFullMark(requests[0]) || !requests.some(hasWritingScript));

/**
 * Returns when a script may call growing commands while memory is full. Redis cannot roll a script back, so it lets one without a shebang
 * line continue after its first write.
 */
export const growthPolicyOf = (source: string): 'always' | 'after a write' | 'refuse the script' => {
  if (!source.startsWith('#!')) return 'after a write';
  return /^[^\n]*\b(allow-oom|no-writes)\b/.test(source) ? 'always' : 'refuse the script';
};
