import { type Frame, fragmentHeader, prefix, prefixed, SegmentedFrame } from './wire.js';

/** Up to this many bytes, copying a frame after its length prefix is cheaper than two writes. */
const MAX_COPIED_FRAME_BYTES = 4 * 1024;
/** Fragment size in bytes. Longer frames are sent in fragments, if the remote end supports that. */
export const FRAGMENT_BYTES = 256 * 1024;
/** Max time in ms that small frames wait for a large one before overtaking it, so that a large value cannot delay a heartbeat. */
const OVERTAKE_AFTER_MS = 20;

/** Returns true if the frame is written as one buffer together with its length prefix. */
export const isCopied = (frame: Frame): frame is Uint8Array => frame.length <= MAX_COPIED_FRAME_BYTES && frame instanceof Uint8Array;

const piecesOf = (frame: Frame): readonly Uint8Array[] => (frame instanceof SegmentedFrame ? frame.pieces : [frame]);

/** Queue of outgoing frames that do not fit in the socket's buffer yet. */
export class SendQueue {
  /** True if the remote end accepts fragmented frames. */
  takesParts = false;
  #frames: Frame[] = [];
  /** Number of frames at the front of `#frames` that have already been sent. */
  #taken = 0;
  #bytes = 0;
  /** The frame that is being sent in fragments, the bytes sent so far, and the start time. */
  #large: { readonly frame: SegmentedFrame; sent: number; readonly since: number } | undefined;

  constructor(private readonly now: () => number = () => performance.now()) {}

  get length(): number {
    return this.#frames.length - this.#taken + (this.#large === undefined ? 0 : 1);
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
    if (this.#large !== undefined) return this.#passing() ?? this.#part();
    const frame = this.#frames[this.#taken];
    if (frame === undefined) return undefined;
    this.#taken++;
    if (this.takesParts && frame.length > FRAGMENT_BYTES) {
      this.#large = { frame: frame instanceof SegmentedFrame ? frame : new SegmentedFrame([frame]), sent: 0, since: this.now() };
      return this.#part();
    }
    return this.#whole(frame);
  }

  /** Removes the sent frames from the list. Call it after a series of `next` calls. */
  tidy(): void {
    if (this.#taken === 0) return;
    this.#frames.splice(0, this.#taken);
    this.#taken = 0;
  }

  /** Empties the queue and returns its frames. A partially sent frame is returned whole, to be sent again. */
  takeAll(): readonly Frame[] {
    this.tidy();
    const all = this.#large === undefined ? this.#frames : [this.#large.frame, ...this.#frames];
    this.#frames = [];
    this.#large = undefined;
    this.#bytes = 0;
    return all;
  }

  #whole(frame: Frame): readonly Uint8Array[] | Uint8Array {
    this.#bytes -= frame.length;
    return isCopied(frame) ? prefixed(frame) : [prefix(frame.length), ...piecesOf(frame)];
  }

  #part(): readonly Uint8Array[] {
    const large = this.#large!;
    const { frame, sent: start } = large;
    const end = Math.min(frame.length, start + FRAGMENT_BYTES);
    large.sent = end;
    this.#bytes -= end - start;
    if (end === frame.length) this.#large = undefined;
    return [fragmentHeader(frame.length, start, end), ...frame.between(start, end)];
  }

  /** If the large frame has taken too long, dequeues the first frame that is small enough to overtake it. */
  #passing(): readonly Uint8Array[] | Uint8Array | undefined {
    if (this.#frames.length === this.#taken || this.now() - this.#large!.since < OVERTAKE_AFTER_MS) return undefined;
    this.tidy();
    const at = this.#frames.findIndex(({ length }) => length <= FRAGMENT_BYTES);
    const [frame] = at < 0 ? [] : this.#frames.splice(at, 1);
    return frame && this.#whole(frame);
  }
}
