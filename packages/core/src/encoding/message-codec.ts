import type { Message } from '../actor/envelope.js';
import type { ByteReader, ByteWriter } from './bytes.js';

/** Binary codec for one message kind, with explicit methods to size, write and read it. */
export interface MessageCodec<M extends Message = Message> {
  /** Returns the exact number of bytes that `write` writes. */
  size(message: M): number;
  write(message: M, writer: ByteWriter): void;
  /**
   * Decodes a message. Throws `MalformedError` on input that no correct node sends. Unread trailing bytes are fields of a newer version,
   * and are skipped.
   */
  read(reader: ByteReader): M;
  /**
   * For a codec in `later` whose kind also has an older codec: returns true if this message needs the newer one. If absent, the newer one
   * is always used.
   */
  needed?(message: M): boolean;
  /**
   * For a codec in `later`: returns the name of another codec in `later`, if this message needs an even newer form. Nodes that do not know
   * that form drop the message.
   */
  newest?(message: M): string | undefined;
  /**
   * For a codec in `later`: the version that introduced it. It is 2 for the first kinds added after some nodes already knew others in
   * `later`, and increases with each further addition. Nodes that do not know this version drop the message, but keep the rest of its
   * frame.
   */
  readonly since?: number;
  /** True if the message is also accepted from nodes of other clusters, and from nodes that do not know their cluster yet. */
  readonly forStrangers?: true;
}

/** Codecs of the messages that a role receives from other nodes, by kind. Their order is the wire format, so only append. */
export type WireMessages<In extends Message = Message> = {
  readonly [Kind in In['kind']]: MessageCodec<Extract<In, { readonly kind: Kind }>>;
};
