import type { Address } from './address.js';
import type { Envelope } from './envelope.js';
import { EnvelopeQueue } from './envelope-queue.js';

/** Max number of queued messages. Beyond it, incoming frames are dropped, as a network may drop them. */
const MAX_QUEUED_MESSAGES = 262_144;
/** Queue length above which urgent messages get priority. */
const PRIORITY_THRESHOLD_MESSAGES = 256;

/** A node's message queue, with a priority lane for one address. Also measures the queueing delay. */
export class NodeQueue {
  readonly #urgent = new EnvelopeQueue();
  readonly #others = new EnvelopeQueue();
  /** Messages to this address get priority when the queue is long. */
  first: Address | undefined;
  /**
   * The delay is measured on one sample message at a time: `#ahead` is its position in the queue, and `#since` is when its wait started.
   */
  #ahead = 0;
  #since = 0;
  #lastWaited = 0;

  get length(): number {
    return this.#urgent.length + this.#others.length;
  }

  get isFull(): boolean {
    return this.length >= MAX_QUEUED_MESSAGES;
  }

  push(envelope: Envelope): void {
    (envelope.to === this.first && this.#others.length > PRIORITY_THRESHOLD_MESSAGES ? this.#urgent : this.#others).push(envelope);
  }

  shift(): Envelope | undefined {
    const urgent = this.#urgent.shift();
    if (urgent !== undefined) return urgent;
    this.#ahead--;
    return this.#others.shift();
  }

  clear(): void {
    this.#urgent.clear();
    this.#others.clear();
  }

  /** Picks the next sample message, once the previous one has left the queue. Call it at the start of a turn. */
  follow(now: number): void {
    if (this.#ahead > 0) return;
    this.#ahead = this.#others.length;
    this.#since = now;
  }

  /** Updates the measured delay. Call it at the end of a turn. */
  measure(now: number): void {
    if (this.#others.length === 0) this.#lastWaited = this.#ahead = 0;
    else if (this.#ahead <= 0) this.#lastWaited = now - this.#since;
  }

  /** Returns the current queueing delay in ms, or 0 if the last turn emptied the queue. */
  delay(now: number): number {
    return this.#ahead > 0 ? Math.max(this.#lastWaited, now - this.#since) : this.#lastWaited;
  }
}
