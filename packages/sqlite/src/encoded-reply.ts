import { type Codec, msgpack } from '@synod/core';

/** The outcome of a call to the database: its return value, or an error message and code. It is the same on every node. */
export type Reply = { readonly value: unknown } | { readonly refused: string; readonly code: string };

/** A call's `Reply` as bytes. It is encoded early, because the database also stores it for replay after a restart. */
export class EncodedReply {
  constructor(readonly bytes: Uint8Array) {}
}

const replies = msgpack<Reply>();

export const encodeReply = (reply: Reply): Uint8Array => replies.encode(reply);

export const replyCodec: Codec<EncodedReply | Reply> = {
  encode: (reply) => (reply instanceof EncodedReply ? reply.bytes : encodeReply(reply)),
  decode: (bytes) => replies.decode(bytes),
};
