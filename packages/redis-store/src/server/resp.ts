import { Failure, OK, type Reply, Status } from '../store/reply.js';

/** The version of RESP that a connection speaks: 2 until it says HELLO 3. */
export type Protocol = 2 | 3;

/** What the door answers: the store's replies, and those for which only RESP3 has a type. */
export type DoorReply =
  | Reply
  | MapReply
  | PairsReply
  | SetReply
  | TextReply
  | DoubleReply
  | PushReply
  | SeveralReplies
  | typeof NO_ARRAY
  | typeof NO_REPLY
  | readonly DoorReply[];

/** Pairs; RESP2 has them one after the other, or as arrays of two (`nested`). */
export class MapReply {
  constructor(
    readonly pairs: readonly (readonly [DoorReply, DoorReply])[],
    readonly inRespTwo: 'flat' | 'nested' = 'flat',
  ) {}
}

/** Pairs that RESP3 has as arrays of two, since a name may come twice; RESP2 has them one after the other. */
export class PairsReply {
  constructor(readonly pairs: readonly (readonly [DoorReply, DoorReply])[]) {}
}

/** RESP2 has an array. */
export class SetReply {
  constructor(readonly members: readonly DoorReply[]) {}
}

/** Comes without being asked for; RESP2 has an array like any other. */
export class PushReply {
  constructor(readonly parts: readonly Reply[]) {}
}

/** Replies of one command, written one after the other. */
export class SeveralReplies {
  constructor(readonly replies: readonly DoorReply[]) {}
}

/** A number with a fraction, as text; RESP2 has a string like any other. */
export class DoubleReply {
  constructor(readonly text: string) {}
}

/** Text for people; RESP2 has a string like any other. */
export class TextReply {
  constructor(readonly text: string) {}
}

/** Where there is no array: RESP2 tells it from no string. */
export const NO_ARRAY = Symbol('no array');

/** The client is told nothing, or has been already. */
export const NO_REPLY = Symbol('no reply');

/** Latin1 in, latin1 out: written to the socket with that encoding, every char is its byte. */
export const toResp = (reply: DoorReply, protocol: Protocol): string => {
  if (reply === OK) return '+OK\r\n';
  if (reply === null) return protocol === 3 ? '_\r\n' : '$-1\r\n';
  if (typeof reply === 'string') return bulk(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return `:${reply}\r\n`;
  if (reply === NO_REPLY) return '';
  if (reply === NO_ARRAY) return protocol === 3 ? '_\r\n' : '*-1\r\n';
  if (reply instanceof Status) return `+${oneLine(reply.status)}\r\n`;
  if (reply instanceof Failure) return `-${oneLine(reply.error)}\r\n`;
  if (reply instanceof TextReply) return protocol === 3 ? `=${reply.text.length + 4}\r\ntxt:${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof DoubleReply) return protocol === 3 ? `,${reply.text}\r\n` : bulk(reply.text);
  const all = (replies: readonly DoorReply[]): string => replies.map((each) => toResp(each, protocol)).join('');
  if (reply instanceof SeveralReplies) return all(reply.replies);
  if (reply instanceof MapReply && protocol === 2 && reply.inRespTwo === 'nested') return toResp(reply.pairs, protocol);
  if (reply instanceof MapReply)
    return `${protocol === 3 ? '%' : '*'}${reply.pairs.length * (protocol === 3 ? 1 : 2)}\r\n${all(reply.pairs.flat())}`;
  if (reply instanceof PushReply) return `${protocol === 3 ? '>' : '*'}${reply.parts.length}\r\n${all(reply.parts)}`;
  if (reply instanceof PairsReply) return toResp(protocol === 3 ? reply.pairs : reply.pairs.flat(), protocol);
  if (reply instanceof SetReply) return `${protocol === 3 ? '~' : '*'}${reply.members.length}\r\n${all(reply.members)}`;
  return `*${(reply as readonly DoorReply[]).length}\r\n${all(reply as readonly DoorReply[])}`;
};

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

/** A command's own words may stand in an error; nothing above one byte may. */
const oneLine = (text: string): string => text.replace(/[\r\n]/g, ' ').replace(/[^\0-\xff]/g, '?');
