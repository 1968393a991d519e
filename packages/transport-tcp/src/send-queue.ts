import { SegmentedFrame } from './segmented-frame.js';
import { type Frame, fragmentHeader, prefix, prefixed } from './wire.js';

/**
 * Max size in bytes of a frame that is copied into one buffer with its length prefix. Up to this size, the copy is cheaper than two writes.
 */
const MAX_COPIED_FRAME_BYTES = 4 * 1024;
/** Fragment size in bytes. Longer frames are sent in fragments. */
export const FRAGMENT_BYTES = 256 * 1024;
/** Max time in ms that small frames wait for a large one before overtaking it, so that a large value cannot delay a heartbeat. */
const OVERTAKE_AFTER_MS = 20;

/** Returns true if the frame is written as one buffer together with its length prefix. */
export const isCopied = (frame: Frame): frame is Uint8Array => frame.length <= MAX_COPIED_FRAME_BYTES && frame instanceof Uint8Array;

const piecesOf = (frame: Frame): readonly Uint8Array[] => (frame instanceof SegmentedFrame ? frame.pieces : [frame]);

/** Queue of outgoing frames that do not fit in the socket's buffer yet. */
export class SendQueue {
  #frames: Frame[] = [];
  /** Number of frames at the front of `#frames` that have already been sent. */
  #sentCount = 0;
  #bytes = 0;
  /** The frame that is being sent in fragments, the bytes sent so far, and the start time. */
  #fragmented: { readonly frame: SegmentedFrame; sent: number; readonly since: number } | undefined;

  constructor(private readonly now: () => number = () => performance.now()) {}

  get length(): number {
    return this.#frames.length - this.#sentCount + (this.#fragmented === undefined ? 0 : 1);
  }

  get bytes(): number {
    return this.#bytes;
  }

  push(frame: Frame): void {
    this.#frames.push(frame);
    this.#bytes += frame.length;
  }

  /** Returns the next bytes to write, or undefined if the queue is empty. */
  next(): readonly Uint8Array[] | Uint8Array | undefined {
    if (this.#fragmented !== undefined) return this.#nextOvertaking() ?? this.#nextFragment();
    const frame = this.#frames[this.#sentCount];
    if (frame === undefined) return undefined;
    this.#sentCount++;
    if (frame.length > FRAGMENT_BYTES) {
      this.#fragmented = { frame: frame instanceof SegmentedFrame ? frame : new SegmentedFrame([frame]), sent: 0, since: this.now() };
      return this.#nextFragment();
    }
    return this.#encodeWhole(frame);
  }

  /** Removes the sent frames from the list. Call it after a series of `next` calls. */
  dropSent(): void {
    if (this.#sentCount === 0) return;
    this.#frames.splice(0, this.#sentCount);
    this.#sentCount = 0;
  }

  /** Empties the queue and returns its frames. A partially sent frame is returned whole, to be sent again. */
  takeAll(): readonly Frame[] {
    this.dropSent();
    const all = this.#fragmented === undefined ? this.#frames : [this.#fragmented.frame, ...this.#frames];
    this.#frames = [];
    this.#fragmented = undefined;
    this.#bytes = 0;
    return all;
  }

  #encodeWhole(frame: Frame): readonly Uint8Array[] | Uint8Array {
    this.#bytes -= frame.length;
    return isCopied(frame) ? prefixed(frame) : [prefix(frame.length), ...piecesOf(frame)];
  }

  #nextFragment(): readonly Uint8Array[] {
    const fragmented = this.#fragmented!;
    const { frame, sent: start } = fragmented;
    const end = Math.min(frame.length, start + FRAGMENT_BYTES);
    fragmented.sent = end;
    this.#bytes -= end - start;
    if (end === frame.length) this.#fragmented = undefined;
    return [fragmentHeader(frame.length, start, end), ...frame.viewsBetween(start, end)];
  }

  /** If the frame that is being sent in fragments has taken too long, dequeues the first small frame, to be sent between two fragments. */
  #nextOvertaking(): readonly Uint8Array[] | Uint8Array | undefined {
    if (this.#frames.length === this.#sentCount || this.now() - this.#fragmented!.since < OVERTAKE_AFTER_MS) return undefined;
    this.dropSent();
    const at = this.#frames.findIndex(({ length }) => length <= FRAGMENT_BYTES);
    const [frame] = at < 0 ? [] : this.#frames.splice(at, 1);
    return frame && this.#encodeWhole(frame);
  }
}
