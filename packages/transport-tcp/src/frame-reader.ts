import {
  FRAGMENT_HEADER_BYTES,
  FRAGMENT_MARKER,
  HEARTBEAT_MARKER,
  MAX_HELLO_BYTES,
  MAX_WIRE_FRAME_BYTES,
  PREFIX_BYTES,
  unknownProtocol,
} from './wire.js';

const NO_BYTES = Buffer.alloc(0);

/** A partially received frame. */
interface PartialFrame {
  readonly bytes: Buffer;
  filled: number;
}

/**
 * Splits a connection's byte stream into frames. Frames are views of the socket's buffers, which Node never reuses. Only a frame that spans
 * several reads is copied.
 */
export class FrameReader {
  /** Max frame size in bytes; undefined until the hello has been received. */
  #limit: number | undefined;
  /** Leftover bytes of an incomplete length prefix. */
  #rest: Buffer = NO_BYTES;
  /** The frame that the next bytes belong to. `#until` is the offset up to which they fill it. */
  #frame: PartialFrame | undefined;
  #until = 0;
  /** The large frame that is arriving in fragments. */
  #large: PartialFrame | undefined;
  /** Bytes still to skip of an oversized frame or of its current fragment. */
  #ignored = 0;
  #tooLong = (): void => {};

  /**
   * Sets the max frame size. A longer frame is skipped, and `tooLong` is called. The connection stays open, because a node with a higher
   * limit may resend the frame repeatedly, and disconnecting each time would lose its other frames too.
   */
  allow(bytes: number, tooLong = this.#tooLong): void {
    this.#limit = bytes;
    this.#tooLong = tooLong;
  }

  /** Yields the frames that this chunk completes. Throws `WireError`. */
  *read(chunk: Buffer): Generator<Uint8Array> {
    let at = Math.min(this.#ignored, chunk.length);
    this.#ignored -= at;
    if (this.#frame !== undefined) {
      at = this.#fill(this.#frame, chunk, 0);
      const whole = this.#ended();
      if (this.#frame !== undefined) return;
      if (whole !== undefined) yield whole;
    }
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (bytes.length - at >= PREFIX_BYTES) {
      const length = bytes.readUInt32BE(at);
      if (length === FRAGMENT_MARKER && this.#limit !== undefined) {
        if (bytes.length - at < FRAGMENT_HEADER_BYTES) break;
        this.#beginPart(bytes.readUInt32BE(at + 4), bytes.readUInt32BE(at + 8), bytes.readUInt32BE(at + 12));
        at += FRAGMENT_HEADER_BYTES;
        if (this.#frame === undefined) {
          at += this.#ignore(bytes.length - at);
          continue;
        }
        at = this.#fill(this.#frame, bytes, at);
        const whole = this.#ended();
        if (this.#frame !== undefined) break;
        if (whole !== undefined) yield whole;
        continue;
      }
      at += PREFIX_BYTES;
      if (length === HEARTBEAT_MARKER) continue;
      if (length > (this.#limit ?? MAX_HELLO_BYTES)) {
        if (this.#limit === undefined || length > MAX_WIRE_FRAME_BYTES) throw unknownProtocol();
        this.#tooLong();
        this.#ignored = length;
        at += this.#ignore(bytes.length - at);
        continue;
      }
      if (bytes.length - at < length) {
        this.#frame = { bytes: Buffer.allocUnsafe(length), filled: 0 };
        this.#until = length;
        at = this.#fill(this.#frame, bytes, at);
        break;
      }
      yield bytes.subarray(at, at + length);
      at += length;
    }
    this.#rest = at === bytes.length ? NO_BYTES : bytes.subarray(at);
  }

  /** Copies bytes into a partial frame. Returns the offset in `from` of the first byte not consumed. */
  #fill(frame: PartialFrame, from: Buffer, at: number): number {
    const copied = from.copy(frame.bytes, frame.filled, at, at + this.#until - frame.filled);
    frame.filled += copied;
    return at + copied;
  }

  /** Finishes the current frame or fragment if all its bytes have arrived. Returns the frame if it is complete. */
  #ended(): Uint8Array | undefined {
    const frame = this.#frame;
    if (frame === undefined || frame.filled < this.#until) return undefined;
    this.#frame = undefined;
    if (frame.filled < frame.bytes.length) return undefined;
    if (frame === this.#large) this.#large = undefined;
    return frame.bytes;
  }

  /** Returns how many of the `here` available bytes to skip. */
  #ignore(here: number): number {
    const passed = Math.min(this.#ignored, here);
    this.#ignored -= passed;
    return passed;
  }

  #beginPart(length: number, start: number, bytes: number): void {
    if (length > MAX_WIRE_FRAME_BYTES || bytes === 0 || start + bytes > length) throw unknownProtocol();
    if (length > (this.#limit as number)) {
      if (start === 0) this.#tooLong();
      this.#ignored = bytes;
      return;
    }
    if (start === 0) this.#large = { bytes: Buffer.allocUnsafe(length), filled: 0 };
    if (this.#large?.filled !== start || this.#large.bytes.length !== length) throw unknownProtocol();
    this.#frame = this.#large;
    this.#until = start + bytes;
  }
}
