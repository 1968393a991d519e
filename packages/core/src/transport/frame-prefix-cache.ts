import type { HandshakeMessage } from './cluster-handshake-interface.js';

/** Max number of peers whose prefixes are cached in each direction. */
const MAX_PEERS = 1024;
/** Max size in bytes of a cached prefix. Longer ones occur only while a cluster forms. */
const MAX_PREFIX_BYTES = 256;

interface SentPrefix {
  readonly bytes: Uint8Array;
  readonly handshakeMessage: HandshakeMessage | undefined;
}

interface ReceivedPrefix {
  readonly bytes: Uint8Array;
  readonly from: string;
  readonly encodedHeader: Uint8Array;
}

/**
 * Remembers the prefix of the last frame to and from each peer: the header and the message with the cluster id. It rarely changes, and
 * costs as much to encode and decode as a small message.
 */
export class FramePrefixCache {
  readonly #sent = new Map<string, SentPrefix>();
  /** Keyed by a hash of the sender's name, which is cheaper than decoding it. */
  readonly #received = new Map<number, ReceivedPrefix>();

  /** `senderOffset` is the position of the sender's name in a frame. */
  constructor(
    private readonly senderOffset: number,
    private readonly encode: (to: string, handshakeMessage: HandshakeMessage | undefined) => Uint8Array,
  ) {}

  prefixTo(to: string, handshakeMessage: HandshakeMessage | undefined): Uint8Array {
    let prefix = this.#sent.get(to);
    if (prefix === undefined || prefix.handshakeMessage !== handshakeMessage)
      remember(this.#sent, to, (prefix = { bytes: this.encode(to, handshakeMessage), handshakeMessage }));
    return prefix.bytes;
  }

  /** Returns the decoded prefix of `frame`, if an earlier frame began with the same bytes. */
  find(frame: Uint8Array): ReceivedPrefix | undefined {
    const prefix = this.#received.get(this.#hashOfSender(frame));
    if (prefix === undefined) return undefined;
    const { bytes } = prefix;
    for (let i = 0; i < bytes.length; i++) if (bytes[i] !== frame[i]) return undefined;
    return prefix;
  }

  /** Remembers a valid prefix. The bytes are copied, because a transport may reuse its buffer. */
  add(bytes: Uint8Array, from: string, encodedHeader: Uint8Array): void {
    remember(this.#received, this.#hashOfSender(bytes), {
      bytes: new Uint8Array(bytes),
      from,
      encodedHeader: new Uint8Array(encodedHeader),
    });
  }

  #hashOfSender(frame: Uint8Array): number {
    const { senderOffset } = this;
    let hash = 0;
    for (let i = frame[senderOffset] ?? 0; i > 0; i--) hash = (31 * hash + (frame[senderOffset + i] ?? 0)) & 0xff_ffff;
    return hash;
  }
}

const remember = <Key, Prefix extends { readonly bytes: Uint8Array }>(prefixes: Map<Key, Prefix>, key: Key, prefix: Prefix): void => {
  if (prefixes.size >= MAX_PEERS) prefixes.clear();
  if (prefix.bytes.length <= MAX_PREFIX_BYTES) prefixes.set(key, prefix);
};
