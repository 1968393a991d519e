import { ConfigurationError } from '../errors.js';
import type { ChildScheduler, VirtualScheduler } from './virtual-scheduler.js';

/** The capacity of one direction of a link. */
export interface Bandwidth {
  readonly mbitPerSecond: number;
  /** True if small frames overtake a frame of over 256 KiB that has been in transit for 20 ms, as on the TCP transport. */
  readonly overtaking?: boolean;
}

// These are the defaults of the TCP transport.
const FRAGMENT_BYTES = 256 * 1024;
const OVERTAKE_AFTER_MS = 20;
const MAX_QUEUED_BYTES = 64 * 1024 * 1024;
const MAX_QUEUED_FRAMES = 1000;
/** Up to this size, the queue stands for the buffers of a socket, which hold any number of frames. */
const SOCKET_BYTES = 512 * 1024;

export const BYTES_PER_MS_PER_MBIT = 125;

interface QueuedFrame {
  readonly bytes: number;
  readonly bandwidth: Bandwidth;
  readonly sender: ChildScheduler | undefined;
  /** The time in ms at which the sender has finished the work that precedes this frame. */
  readonly readyAt: number;
  readonly onSent: () => void;
  unsentBytes: number;
  startedAt?: number;
}

/** The frames that wait for a link of limited bandwidth. They are lost if their sender dies. */
export class LinkQueue {
  readonly #frames: QueuedFrame[] = [];
  #bytes = 0;

  constructor(private readonly scheduler: VirtualScheduler) {}

  hasRoomFor(bytes: number): boolean {
    return this.#bytes + bytes <= MAX_QUEUED_BYTES && (this.#frames.length < MAX_QUEUED_FRAMES || this.#bytes <= SOCKET_BYTES);
  }

  /** Adds a frame, and calls `onSent` when its last byte has left. */
  push(bytes: number, bandwidth: Bandwidth, sender: ChildScheduler | undefined, onSent: () => void): void {
    if (!(bandwidth.mbitPerSecond > 0))
      throw new ConfigurationError('BAD_OPTION', `bandwidthOf: mbitPerSecond is ${bandwidth.mbitPerSecond}. Use a number above 0`);
    const readyAt = this.scheduler.now() + (sender?.busyMs ?? 0);
    this.#bytes += bytes;
    if (this.#frames.push({ bytes, bandwidth, sender, readyAt, onSent, unsentBytes: bytes }) === 1) this.#sendNext();
  }

  #sendNext(): void {
    while (this.#frames[0]?.sender?.alive === false) this.#remove(this.#frames[0]);
    const now = this.scheduler.now();
    const frame = this.#nextFrame(now);
    if (frame === undefined) return;
    const bytes = Math.min(frame.unsentBytes, FRAGMENT_BYTES);
    const waitMs = Math.max(0, frame.readyAt - now);
    frame.startedAt ??= now + waitMs;
    const onFragmentSent = (): void => {
      frame.unsentBytes -= bytes;
      if (frame.unsentBytes === 0) this.#remove(frame);
      this.#sendNext();
      if (frame.unsentBytes === 0) frame.onSent();
    };
    this.scheduler.schedule(onFragmentSent, waitMs + bytes / (frame.bandwidth.mbitPerSecond * BYTES_PER_MS_PER_MBIT));
  }

  #nextFrame(now: number): QueuedFrame | undefined {
    const [first] = this.#frames;
    if (!first?.bandwidth.overtaking || now - (first.startedAt ?? now) < OVERTAKE_AFTER_MS) return first;
    return this.#frames.find(({ bytes, readyAt }) => bytes <= FRAGMENT_BYTES && readyAt <= now) ?? first;
  }

  #remove(frame: QueuedFrame): void {
    this.#frames.splice(this.#frames.indexOf(frame), 1);
    this.#bytes -= frame.bytes;
  }
}
