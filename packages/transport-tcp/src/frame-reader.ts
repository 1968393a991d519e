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

interface PartialFrame {
  readonly bytes: Buffer;
  filled: number;
}

/**
 * Splits a connection's byte stream into frames. Frames are views of the socket's buffers, which Node never reuses. Only a frame that spans
 * several reads is copied.
 */
export class FrameReader {
  /** Max frame size in bytes; undefined until the handshake message (hello) has been received. */
  #limit: number | undefined;
  /** Leftover bytes of an incomplete length prefix. */
  #leftover: Buffer = NO_BYTES;
  /** The partially received frame, into which the next bytes from the socket are copied. */
  #frame: PartialFrame | undefined;
  /** The offset up to which the partially received frame is being filled: the end of the frame, or of its current fragment. */
  #fillEnd = 0;
  /** The large frame that is arriving in fragments. */
  #fragmentedFrame: PartialFrame | undefined;
  /** Bytes still to skip of an oversized frame or of its current fragment. */
  #bytesToSkip = 0;
  #onOversized = (): void => {};

  /**
   * Sets the max frame size. A longer frame is skipped, and `onOversized` is called. The connection stays open, because a node with a higher
   * limit may resend the frame repeatedly, and disconnecting each time would lose its other frames too.
   */
  setLimit(bytes: number, onOversized = this.#onOversized): void {
    this.#limit = bytes;
    this.#onOversized = onOversized;
  }

  /** Yields the frames that this chunk completes. Throws `WireError`. */
  *read(chunk: Buffer): Generator<Uint8Array> {
    let at = Math.min(this.#bytesToSkip, chunk.length);
    this.#bytesToSkip -= at;
    if (this.#frame !== undefined) {
      at = this.#fill(this.#frame, chunk, 0);
      const whole = this.#finishFrame();
      if (this.#frame !== undefined) return;
      if (whole !== undefined) yield whole;
    }
    const bytes = this.#leftover.length === 0 ? chunk : Buffer.concat([this.#leftover, chunk]);
    while (bytes.length - at >= PREFIX_BYTES) {
      const length = bytes.readUInt32BE(at);
      if (length === FRAGMENT_MARKER && this.#limit !== undefined) {
        if (bytes.length - at < FRAGMENT_HEADER_BYTES) break;
        this.#startFragment(bytes.readUInt32BE(at + 4), bytes.readUInt32BE(at + 8), bytes.readUInt32BE(at + 12));
        at += FRAGMENT_HEADER_BYTES;
        if (this.#frame === undefined) {
          at += this.#skip(bytes.length - at);
          continue;
        }
        at = this.#fill(this.#frame, bytes, at);
        const whole = this.#finishFrame();
        if (this.#frame !== undefined) break;
        if (whole !== undefined) yield whole;
        continue;
      }
      at += PREFIX_BYTES;
      if (length === HEARTBEAT_MARKER) continue;
      if (length > (this.#limit ?? MAX_HELLO_BYTES)) {
        if (this.#limit === undefined || length > MAX_WIRE_FRAME_BYTES) throw unknownProtocol();
        this.#onOversized();
        this.#bytesToSkip = length;
        at += this.#skip(bytes.length - at);
        continue;
      }
      if (bytes.length - at < length) {
        this.#frame = { bytes: Buffer.allocUnsafe(length), filled: 0 };
        this.#fillEnd = length;
        at = this.#fill(this.#frame, bytes, at);
        break;
      }
      yield bytes.subarray(at, at + length);
      at += length;
    }
    this.#leftover = at === bytes.length ? NO_BYTES : bytes.subarray(at);
  }

  /** Copies bytes into a partial frame. Returns the offset in `from` of the first byte not consumed. */
  #fill(frame: PartialFrame, from: Buffer, at: number): number {
    const copied = from.copy(frame.bytes, frame.filled, at, at + this.#fillEnd - frame.filled);
    frame.filled += copied;
    return at + copied;
  }

  /** Finishes the current frame or fragment if all its bytes have arrived. Returns the frame if it is complete. */
  #finishFrame(): Uint8Array | undefined {
    const frame = this.#frame;
    if (frame === undefined || frame.filled < this.#fillEnd) return undefined;
    this.#frame = undefined;
    if (frame.filled < frame.bytes.length) return undefined;
    if (frame === this.#fragmentedFrame) this.#fragmentedFrame = undefined;
    return frame.bytes;
  }

  /** Skips up to `available` bytes of an oversized frame, and returns how many were skipped. */
  #skip(available: number): number {
    const skipped = Math.min(this.#bytesToSkip, available);
    this.#bytesToSkip -= skipped;
    return skipped;
  }

  #startFragment(length: number, start: number, bytes: number): void {
    if (length > MAX_WIRE_FRAME_BYTES || bytes === 0 || start + bytes > length) throw unknownProtocol();
    if (length > (this.#limit as number)) {
      if (start === 0) this.#onOversized();
      this.#bytesToSkip = bytes;
      return;
    }
    if (start === 0) this.#fragmentedFrame = { bytes: Buffer.allocUnsafe(length), filled: 0 };
    if (this.#fragmentedFrame?.filled !== start || this.#fragmentedFrame.bytes.length !== length) throw unknownProtocol();
    this.#frame = this.#fragmentedFrame;
    this.#fillEnd = start + bytes;
  }
}
