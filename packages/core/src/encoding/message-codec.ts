import type { Message } from '../actor/envelope.js';
import type { ByteReader, ByteWriter } from './byte-reader-writer.js';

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
   * Returns true if `message` needs this codec instead of the original codec of its kind. Applies only to a newer encoding of an existing
   * kind (listed in a role's `later` codecs). If the method is absent, the newer encoding is always used.
   */
  needed?(message: M): boolean;
  /**
   * Returns the name of an even newer codec to use instead of this one, if `message` needs it. Both are codecs added after the protocol's
   * release (a role's `later` codecs). Nodes that do not know the newer encoding drop the message.
   */
  newest?(message: M): string | undefined;
  /**
   * The wire version that introduced this codec, if it was added after the protocol's release (a role's `later` codecs): 2 for the second
   * set of additions, and higher for each further set. Nodes that do not know the version drop the message, but keep the rest of its frame.
   */
  readonly since?: number;
  /**
   * True if the message bypasses the cluster id check: it is also accepted from nodes of other clusters, and from nodes that do not know
   * their cluster yet.
   */
  readonly isAcceptedFromAnyCluster?: true;
  /** @internal Returns false if `role` may send this kind, but not with this content. The message is then dropped. */
  isValidFrom?(role: string, message: M): boolean;
  /**
   * @internal The bytes that must remain free in a frame with this message, because its receiver passes the content on in a larger one. A
   * proposal that no frame can carry would block its slot for good.
   */
  readonly headroomBytes?: number;
  /** @internal The names and types of the fields, if `fields` built this codec. Optional trailing fields only append to it. */
  readonly layout?: string;
  /** @internal The kind of the messages that `read` returns, if `fields` built this codec. */
  readonly kind?: string | undefined;
}

/**
 * Codecs of the messages that a role receives from other nodes, by kind. A kind is encoded as its position here, so add kinds only at the
 * end.
 */
export type WireMessages<In extends Message = Message> = {
  readonly [Kind in In['kind']]: MessageCodec<Extract<In, { readonly kind: Kind }>>;
};
