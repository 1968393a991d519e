/**
 * The reply to a command. Keys and values are bytes, held as latin1 strings with one char per byte. Such strings are immutable and
 * hashable, take a third of the size of a small Buffer, and do not pin a network frame in memory.
 */
export type Reply = null | string | number | bigint | Status | Failure | TypedReply | readonly Reply[];

/** The arguments of a command, as latin1 strings. */
export type Words = readonly string[];

/** A RESP simple string, such as `OK` or `QUEUED`. */
export class Status {
  constructor(readonly status: string) {}
}

/** A RESP error: a code in capitals, followed by a human-readable message. */
export class Failure {
  constructor(readonly error: string) {}
}

/** The RESP3 types that a script can return, by their first byte: double, big number, verbatim string, map and set. */
export type ReplyType = ',' | '(' | '=' | '%' | '~';

/** A script's reply of a RESP3 type. The content of a map alternates keys and values, and that of a verbatim string starts like `txt:`. */
export class TypedReply {
  constructor(
    readonly type: ReplyType,
    readonly content: string | readonly Reply[],
  ) {}
}

/** The error of a script that was stopped and rolled back at a limit that Redis does not have. */
export class ScriptLimitFailure extends Failure {}

export const OK = new Status('OK');
export const WRONG_TYPE = new Failure('WRONGTYPE Operation against a key holding the wrong kind of value');
export const SYNTAX_ERROR = new Failure('ERR syntax error');
export const NOT_AN_INTEGER = new Failure('ERR value is not an integer or out of range');
export const NOT_A_FLOAT = new Failure('ERR value is not a valid float');
export const NO_SUCH_KEY = new Failure('ERR no such key');
export const VALUE_TOO_LARGE = new Failure('ERR string exceeds maximum allowed size (proto-max-bulk-len)');

export const REPLY_TOO_LARGE = new Failure('ERR reply too large, ask for less at a time; nothing happened');

/** Estimates the size of a reply in bytes. */
export const replyWeight = (reply: Reply): number => {
  if (typeof reply === 'string') return reply.length;
  if (Array.isArray(reply)) return reply.reduce<number>((sum, each) => sum + replyWeight(each), 0);
  return reply instanceof TypedReply ? replyWeight(reply.content) : 8;
};

/** Returns Redis's error for a wrong number of arguments, which names the command in lower case. */
export const wrongArity = (command: string): Failure => new Failure(`ERR wrong number of arguments for '${command.toLowerCase()}' command`);

/** Groups a flat list of alternating names and values into pairs. */
export const pairsOf = <T>(words: readonly T[]): [T, T][] =>
  Array.from({ length: words.length >> 1 }, (_, i) => [words[2 * i]!, words[2 * i + 1]!]);
