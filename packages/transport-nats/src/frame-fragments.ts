/*
 * A frame that is paced, or above the server's `max_payload`, may be sent as several messages. The reply subject of each labels it as a
 * fragment, so ordinary frames need no marker.
 */

import { randomHex, systemRandom } from '@synod/core';

const LABEL_PREFIX = '_SYNOD_FRAGMENT';
/** Captures the ID of the frame, its length, and the fragment's offset. */
const LABEL = new RegExp(`^${LABEL_PREFIX}\\.(\\w+\\.\\d+)\\.(\\d+)\\.(\\d+)$`);
/** Limits on the incomplete frames: their number, and their total size in frames of the max size. */
const MAX_INCOMPLETE_FRAMES = 4096;
const MAX_INCOMPLETE_FULL_FRAMES = 64;
/** Time in ms without a fragment, after which the sender is assumed to have abandoned a frame. */
const ABANDONED_AFTER_MS = 60_000;

/** A frame that is published in one or more messages. */
export class OutgoingFrame {
  /** True once `next` has returned the last message. */
  isSent = false;
  #offset = 0;

  constructor(
    private readonly bytes: Uint8Array,
    private readonly id: string,
  ) {}

  get length(): number {
    return this.bytes.length;
  }

  /** Returns the next message. It has no label if it is the whole frame. */
  next(maxBytes: number): { readonly data: Uint8Array; readonly label: string | undefined } {
    const offset = this.#offset;
    const data = this.bytes.subarray(offset, offset + maxBytes);
    this.#offset += data.length;
    this.isSent = this.#offset === this.length;
    return { data, label: data.length === this.length ? undefined : `${LABEL_PREFIX}.${this.id}.${this.length}.${offset}` };
  }
}

export class FrameSplitter {
  readonly #sender = randomHex(systemRandom(), 16);
  #frames = 0;

  /** A node of 0.14 keeps one incomplete frame for each first token of an ID, so that token differs between frames that may interleave. */
  begin(frame: Uint8Array): OutgoingFrame {
    return new OutgoingFrame(frame, `${this.#sender}_${this.#frames++}.0`);
  }
}

export const isFragmentLabel = (reply: string): boolean => LABEL.test(reply);

interface IncompleteFrame {
  readonly bytes: Uint8Array;
  received: number;
  receivedAt: number;
}

/** Reassembles frames. NATS keeps the order of a connection's messages, so a frame with a gap is lost, like any dropped frame. */
export class FrameAssembler {
  /** By ID, in the order of their latest fragments. */
  readonly #incomplete = new Map<string, IncompleteFrame>();
  #incompleteBytes = 0;

  constructor(private readonly maxFrameBytes: number) {}

  /** Returns the frame that this fragment completes, if any, or `too large` for the first fragment of a frame above the limit. */
  add(label: string, data: Uint8Array): Uint8Array | 'too large' | undefined {
    const [, id = '', length, offset] = LABEL.exec(label) ?? [];
    const isFirst = Number(offset) === 0;
    if (isFirst && Number(length) > this.maxFrameBytes) return 'too large';
    const known = this.#take(id);
    const frame = isFirst ? { bytes: new Uint8Array(Number(length)), received: 0, receivedAt: 0 } : known;
    if (frame?.received !== Number(offset)) return undefined;
    frame.bytes.set(data, frame.received);
    frame.received += data.length;
    if (frame.received === frame.bytes.length) return frame.bytes;
    frame.receivedAt = performance.now();
    this.#incomplete.set(id, frame);
    this.#incompleteBytes += frame.bytes.length;
    if (isFirst) this.#evict(frame.receivedAt);
    return undefined;
  }

  #take(id: string): IncompleteFrame | undefined {
    const frame = this.#incomplete.get(id);
    this.#incomplete.delete(id);
    this.#incompleteBytes -= frame?.bytes.length ?? 0;
    return frame;
  }

  #evict(now: number): void {
    const maxBytes = MAX_INCOMPLETE_FULL_FRAMES * this.maxFrameBytes;
    for (const [id, { receivedAt }] of this.#incomplete) {
      const isFull = this.#incomplete.size > MAX_INCOMPLETE_FRAMES || this.#incompleteBytes > maxBytes;
      if (!isFull && now - receivedAt < ABANDONED_AFTER_MS) return;
      this.#take(id);
    }
  }
}
