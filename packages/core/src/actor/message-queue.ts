import type { Address } from './address.js';
import type { Envelope } from './envelope.js';
import { EnvelopeQueue } from './envelope-queue.js';

/** Max number of queued messages. Beyond it, incoming frames are dropped, as a network may drop them. */
const MAX_QUEUED_MESSAGES = 262_144;
/** Queue length above which messages to `urgentAddress`, such as heartbeats, overtake the other messages. */
const PRIORITY_THRESHOLD_MESSAGES = 256;

/** A node's message queue, with a priority lane for one address. Also measures the queueing delay. */
export class MessageQueue {
  readonly #urgent = new EnvelopeQueue();
  readonly #normal = new EnvelopeQueue();
  /** The one recipient, such as the failure detector, whose messages overtake all others when the queue is long. */
  urgentAddress: Address | undefined;
  /** The queue position of the one message that is being timed to measure the queueing delay; 0 or less if none is waiting. */
  #samplePosition = 0;
  /** Time at which the queue started timing one waiting message, to measure the queueing delay. */
  #sampledAt = 0;
  #lastDelayMs = 0;

  get length(): number {
    return this.#urgent.length + this.#normal.length;
  }

  get isFull(): boolean {
    return this.length >= MAX_QUEUED_MESSAGES;
  }

  push(envelope: Envelope): void {
    (envelope.to === this.urgentAddress && this.#normal.length > PRIORITY_THRESHOLD_MESSAGES ? this.#urgent : this.#normal).push(envelope);
  }

  shift(): Envelope | undefined {
    if (this.#urgent.length > 0) return this.#urgent.shift();
    this.#samplePosition--;
    return this.#normal.shift();
  }

  clear(): void {
    this.#urgent.clear();
    this.#normal.clear();
  }

  /**
   * Starts timing the last queued message to measure the queueing delay, unless an earlier sample is still queued. Call it before each
   * round of message handling (turn).
   */
  startDelaySample(now: number): void {
    if (this.#samplePosition > 0) return;
    this.#samplePosition = this.#normal.length;
    this.#sampledAt = now;
  }

  /** Updates the measured queueing delay. Call it after each round of message handling (turn). */
  updateMeasuredDelay(now: number): void {
    if (this.#normal.length === 0) this.#lastDelayMs = this.#samplePosition = 0;
    else if (this.#samplePosition <= 0) this.#lastDelayMs = now - this.#sampledAt;
  }

  /** Returns how long messages currently wait in the queue, in ms, or 0 if the last round of message handling emptied the queue. */
  delay(now: number): number {
    return this.#samplePosition > 0 ? Math.max(this.#lastDelayMs, now - this.#sampledAt) : this.#lastDelayMs;
  }
}
