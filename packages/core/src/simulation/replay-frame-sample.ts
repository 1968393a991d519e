import type { FrameInFlight } from './frame-in-flight.js';
import type { SeededRandom } from './seeded-random.js';

const MAX_FRAMES = 128;

/** A uniform random sample of all frames sent since the archive was created, kept by reservoir sampling. (Vitter 1985, algorithm R) */
export class ReplayFrameSample {
  readonly #frames: FrameInFlight[] = [];
  #offered = 0;

  constructor(private readonly random: SeededRandom) {}

  offer(frame: FrameInFlight): void {
    const index = this.#offered < MAX_FRAMES ? this.#offered : this.random.below(this.#offered + 1);
    this.#offered++;
    if (index < MAX_FRAMES) this.#frames[index] = frame;
  }

  pick(random: SeededRandom): FrameInFlight | undefined {
    return this.#frames.length === 0 ? undefined : random.pick(this.#frames);
  }
}
