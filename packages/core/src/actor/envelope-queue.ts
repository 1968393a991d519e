import type { Envelope } from './envelope.js';

/** Max number of unused elements that the queue's array keeps for reuse, so that a short queue never allocates. */
const MAX_SPARE_SLOTS = 1024;

/** FIFO queue of envelopes with amortized O(1) `shift`. The array is compacted once its front half is empty. */
export class EnvelopeQueue {
  #envelopes: (Envelope | undefined)[] = [];
  #head = 0;
  length = 0;

  push(envelope: Envelope): void {
    this.#envelopes[this.#head + this.length++] = envelope;
  }

  shift(): Envelope | undefined {
    if (this.length === 0) return undefined;
    const envelope = this.#envelopes[this.#head];
    this.#envelopes[this.#head++] = undefined;
    const length = --this.length;
    if (length === 0) {
      if (this.#envelopes.length > MAX_SPARE_SLOTS) this.#envelopes = [];
      this.#head = 0;
    } else if (this.#head >= MAX_SPARE_SLOTS && this.#head >= length) {
      this.#envelopes = this.#envelopes.slice(this.#head, this.#head + length);
      this.#head = 0;
    }
    return envelope;
  }

  clear(): void {
    this.#envelopes = [];
    this.#head = this.length = 0;
  }
}
