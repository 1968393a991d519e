/*
 * A frame above the server's `max_payload` is sent as several messages. The reply subject of each labels it as a fragment, so ordinary frames
 * need no marker.
 */

import { randomHex, systemRandom } from '@synod/core';

const LABEL_PREFIX = '_SYNOD_FRAGMENT';
/** Captures the sender, the number of its frame, the frame's length, and the fragment's offset. */
const LABEL = new RegExp(`^${LABEL_PREFIX}\\.(\\w+)\\.(\\d+)\\.(\\d+)\\.(\\d+)$`);
/** Max number of senders with an incomplete frame. A sender's fragments are consecutive, so few frames are incomplete at once. */
const MAX_INCOMPLETE_FRAMES = 32;

export class FrameSplitter {
  readonly #sender = randomHex(systemRandom(), 16);
  #frames = 0;

  *split(frame: Uint8Array, maxBytes: number): Generator<{ readonly label: string; readonly data: Uint8Array }> {
    const prefix = `${LABEL_PREFIX}.${this.#sender}.${this.#frames++}.${frame.length}`;
    for (let offset = 0; offset < frame.length; offset += maxBytes)
      yield { label: `${prefix}.${offset}`, data: frame.subarray(offset, offset + maxBytes) };
  }
}

export const isFragmentLabel = (reply: string): boolean => LABEL.test(reply);

interface IncompleteFrame {
  readonly number: string;
  readonly bytes: Uint8Array;
  received: number;
}

/** Reassembles frames. NATS keeps the order of a connection's messages, so a frame with a gap is lost, like any dropped frame. */
export class FrameAssembler {
  /** By sender, oldest first. */
  readonly #incomplete = new Map<string, IncompleteFrame>();

  constructor(private readonly maxFrameBytes: number) {}

  /** Returns the frame that this fragment completes, if any, or `too large` for the first fragment of a frame above the limit. */
  add(label: string, data: Uint8Array): Uint8Array | 'too large' | undefined {
    const [, sender = '', number = '', length, offset] = LABEL.exec(label) ?? [];
    const isFirst = Number(offset) === 0;
    if (isFirst && Number(length) > this.maxFrameBytes) return 'too large';
    const frame = isFirst ? { number, bytes: new Uint8Array(Number(length)), received: 0 } : this.#incomplete.get(sender);
    this.#incomplete.delete(sender);
    if (frame?.number !== number || frame.received !== Number(offset)) return undefined;
    frame.bytes.set(data, frame.received);
    frame.received += data.length;
    if (frame.received === frame.bytes.length) return frame.bytes;
    this.#incomplete.set(sender, frame);
    if (this.#incomplete.size > MAX_INCOMPLETE_FRAMES) this.#incomplete.delete(this.#incomplete.keys().next().value as string);
    return undefined;
  }
}
