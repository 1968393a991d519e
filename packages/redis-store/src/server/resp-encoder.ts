import { Failure, OK, type Reply, Status, TypedReply } from '../store/reply.js';

/** The RESP version of a connection: 2 until the client sends HELLO 3. */
export type Protocol = 2 | 3;

/** Any reply that the server can send: the store's replies, plus the types that only RESP3 distinguishes. */
export type ServerReply =
  | Reply
  | MapReply
  | PairsReply
  | SetReply
  | TextReply
  | DoubleReply
  | PushReply
  | SeveralReplies
  | typeof NULL_ARRAY
  | typeof NO_REPLY
  | readonly ServerReply[];

/** A RESP3 map. RESP2 encodes it as a flat array, or as an array of pairs (`nested`). */
export class MapReply {
  constructor(
    readonly pairs: readonly (readonly [ServerReply, ServerReply])[],
    readonly inRespTwo: 'flat' | 'nested' = 'flat',
  ) {}
}

/** Pairs that RESP3 encodes as two-element arrays, because a name may repeat. RESP2 encodes them as a flat array. */
export class PairsReply {
  constructor(readonly pairs: readonly (readonly [ServerReply, ServerReply])[]) {}
}

/** A RESP3 set; an array in RESP2. */
export class SetReply {
  constructor(readonly members: readonly ServerReply[]) {}
}

/** A RESP3 push, which the server sends unsolicited; an ordinary array in RESP2. */
export class PushReply {
  constructor(readonly parts: readonly Reply[]) {}
}

/** Several replies to one command, written consecutively. */
export class SeveralReplies {
  constructor(readonly replies: readonly ServerReply[]) {}
}

/** A RESP3 double, already formatted; a bulk string in RESP2. */
export class DoubleReply {
  constructor(readonly text: string) {}
}

/** Human-readable text: a verbatim string in RESP3, a bulk string in RESP2. */
export class TextReply {
  constructor(readonly text: string) {}
}

/** The null array, which RESP2 distinguishes from the null string. */
export const NULL_ARRAY = Symbol('no array');

/** A placeholder reply for which nothing is written to the client, because the command has no reply or its reply was already sent. */
export const NO_REPLY = Symbol('no reply');

/** Encodes a reply as RESP. Input and output are latin1 strings, so each char becomes one byte on the socket. */
export const toResp = (reply: ServerReply, protocol: Protocol): string => {
  if (reply === OK) return '+OK\r\n';
  if (reply === null) return protocol === 3 ? '_\r\n' : '$-1\r\n';
  if (typeof reply === 'string') return bulk(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return `:${reply}\r\n`;
  if (reply === NO_REPLY) return '';
  if (reply === NULL_ARRAY) return protocol === 3 ? '_\r\n' : '*-1\r\n';
  if (reply instanceof Status) return `+${oneLine(reply.status)}\r\n`;
  if (reply instanceof Failure) return `-${oneLine(reply.error)}\r\n`;
  if (reply instanceof TextReply) return protocol === 3 ? `=${reply.text.length + 4}\r\ntxt:${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof DoubleReply) return protocol === 3 ? `,${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof TypedReply) return typed(reply, protocol);
  const all = (replies: readonly ServerReply[]): string => replies.map((each) => toResp(each, protocol)).join('');
  if (reply instanceof SeveralReplies) return all(reply.replies);
  if (reply instanceof MapReply && protocol === 2 && reply.inRespTwo === 'nested') return toResp(reply.pairs, protocol);
  if (reply instanceof MapReply)
    return `${protocol === 3 ? '%' : '*'}${reply.pairs.length * (protocol === 3 ? 1 : 2)}\r\n${all(reply.pairs.flat())}`;
  if (reply instanceof PushReply) return `${protocol === 3 ? '>' : '*'}${reply.parts.length}\r\n${all(reply.parts)}`;
  if (reply instanceof PairsReply) return toResp(protocol === 3 ? reply.pairs : reply.pairs.flat(), protocol);
  if (reply instanceof SetReply) return `${protocol === 3 ? '~' : '*'}${reply.members.length}\r\n${all(reply.members)}`;
  return `*${(reply as readonly ServerReply[]).length}\r\n${all(reply as readonly ServerReply[])}`;
};

const typed = ({ type, content }: TypedReply, protocol: Protocol): string => {
  if (protocol === 2) return toResp(type === '=' ? content.slice('txt:'.length) : content, protocol);
  if (typeof content === 'string') return type === '=' ? `=${content.length}\r\n${content}\r\n` : `${type}${content}\r\n`;
  return `${type}${type === '%' ? content.length / 2 : content.length}\r\n${toResp(new SeveralReplies(content), protocol)}`;
};

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

/** Replaces line breaks and chars above 0xff in a status or error, which may quote a command's arguments. */
const oneLine = (text: string): string => text.replace(/[\r\n]/g, ' ').replace(/[^\0-\xff]/g, '?');
