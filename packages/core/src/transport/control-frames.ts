import { ByteReader, ByteWriter, sameBytes, sizeOfAscii } from '../encoding/byte-reader-writer.js';
import { hash32 } from '../encoding/hash32.js';
import { FIXED_HEADER_BYTES, headerSize, writeHeader } from './frame-codec.js';

/** A decoded control frame, sent by one transport to another. */
export interface Signal {
  readonly sign: string;
  readonly from: string;
  readonly text?: string;
}

/** Returns the last field of a frame's fixed header. */
const clusterHashOf = (frame: Uint8Array): number => new ByteReader(frame.subarray(FIXED_HEADER_BYTES - 4)).u32();

/**
 * Encodes and decodes control frames (signals), which transports exchange alongside regular frames. A signal is a frame without messages,
 * so a node ignores it even if its transport does not support signals. The sender's name is prefixed with a sign, a character that no name
 * contains, and may be followed by a space and a string.
 */
export class ControlFrames {
  readonly #self: string;
  readonly #cluster: number;

  constructor(self: string, cluster: string) {
    this.#self = self;
    this.#cluster = hash32(cluster);
  }

  /**
   * Encodes a control frame. `sign` is the character that marks its type, `to` is a node name or '' for any recipient, and `text` is up to
   * 180 ASCII characters.
   */
  write(sign: string, to: string, text = ''): Uint8Array {
    return this.#frame(`${sign}${this.#self}${text && ` ${text}`}`, to);
  }

  /** Decodes a control frame. Returns undefined if the frame is not a control frame for this node. Cheap enough to call for every frame. */
  read(frame: Uint8Array): Signal | undefined {
    const begin = FIXED_HEADER_BYTES + 1;
    const end = begin + (frame[FIXED_HEADER_BYTES] ?? 0);
    const to = frame.length === end + sizeOfAscii('') ? '' : this.#self;
    if (frame.length !== end + sizeOfAscii(to)) return undefined;
    const sender = String.fromCharCode(...frame.subarray(begin, end));
    if (!sameBytes(frame, this.#frame(sender, to))) return undefined;
    const [from = '', ...words] = sender.slice(1).split(' ');
    return { sign: sender.slice(0, 1), from, ...(words.length > 0 && { text: words.join(' ') }) };
  }

  /**
   * @internal Encodes a control frame that the sender of `frame` can read although its cluster has another name. Returns undefined if it has
   * the same name. `frame` must have a valid header.
   */
  writeToOtherCluster(frame: Uint8Array, sign: string, text: string): Uint8Array | undefined {
    const cluster = clusterHashOf(frame);
    return cluster === this.#cluster ? undefined : this.#frame(`${sign}${this.#self} ${text}`, '', cluster);
  }

  #frame(sender: string, to: string, cluster = this.#cluster): Uint8Array {
    const writer = new ByteWriter(headerSize(sender, to), true);
    writeHeader(writer, cluster, sender, to);
    return writer.bytes;
  }
}
