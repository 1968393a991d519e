import type { FastOptions } from './options.js';
import type { FastMode } from './strategies.js';

/** Number of decided slots over which the collision rate is computed. */
const SAMPLE_SLOTS = 32;
const MAX_BACKOFF_FACTOR = 16;

/** The default `FastMode`. It closes a ballot if too many slots collide, and backs off exponentially before the next one is opened. */
export class CollisionRate implements FastMode {
  /** The time until which only the coordinator proposes. */
  #closedUntil = Number.NEGATIVE_INFINITY;
  #times = 1;
  #decided = 0;
  #collided = 0;
  #tooMany = false;

  constructor(private readonly options: Pick<FastOptions, 'collisions' | 'holdOff'>) {}

  reasonToClose(now: number): string | undefined {
    return this.#tooMany || now < this.#closedUntil ? 'too much collides' : undefined;
  }

  decided(how: 'fast' | 'after a collision'): void {
    this.#decided++;
    if (how === 'after a collision') this.#collided++;
    if (this.#decided < SAMPLE_SLOTS) return;
    this.#tooMany = this.#collided > this.options.collisions * this.#decided;
    if (!this.#tooMany) this.#times = 1;
    this.#decided = 0;
    this.#collided = 0;
  }

  closed(now: number): void {
    this.#closedUntil = now + this.options.holdOff * this.#times;
    this.#times = Math.min(2 * this.#times, MAX_BACKOFF_FACTOR);
    this.#tooMany = false;
    this.#decided = 0;
    this.#collided = 0;
  }
}
