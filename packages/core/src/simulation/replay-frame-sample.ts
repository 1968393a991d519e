import type { TracedEvent } from '../actor/tracer.js';
import type { SeededRandom } from './seeded-random.js';

/** A frame recorded when it was sent. */
export interface RecordedFrame {
  readonly from: string;
  readonly to: string;
  readonly bytes: Uint8Array;
  readonly digest: number;
  /** The messages in the frame, if the trace has a listener. */
  readonly messages: readonly TracedEvent[] | undefined;
}

const MAX_FRAMES = 128;

/** A uniform random sample of all frames sent since the archive was created, kept by reservoir sampling. (Vitter 1985, algorithm R) */
export class ReplayFrameSample {
  readonly #frames: RecordedFrame[] = [];
  #offered = 0;

  constructor(private readonly random: SeededRandom) {}

  offer(frame: RecordedFrame): void {
    const index = this.#offered < MAX_FRAMES ? this.#offered : this.random.below(this.#offered + 1);
    this.#offered++;
    if (index < MAX_FRAMES) this.#frames[index] = frame;
  }

  pick(random: SeededRandom): RecordedFrame | undefined {
    return this.#frames.length === 0 ? undefined : random.pick(this.#frames);
  }
}
