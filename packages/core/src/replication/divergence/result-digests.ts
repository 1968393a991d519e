import { digestBytes } from '../../encoding/digest.js';

/** Max number of slots whose result digests are reported at once. If there are more, only the newest are reported. */
const MAX_REPORTED_SLOTS = 4096;

/** Digests of a replica's results for consecutive slots, which are compared with other replicas' to detect divergence. */
export interface ResultDigests {
  readonly first: number;
  /** The digest of each slot's results, starting at slot `first`; 0 where nothing was executed. */
  readonly digests: readonly number[];
  /**
   * Digest of the replica's state after the last slot in `digests`. It is '' unless the state is small or the state machine provides
   * digests.
   */
  readonly state: string;
}

/** Buffers the digests of recent results until they are reported. */
export class ResultDigestLog {
  #first = 0;
  #digests: number[] = [];

  /** Records the results of an executed slot. Returns their digest. */
  executed(slot: number, results: Uint8Array): number {
    if (this.#digests.length >= 2 * MAX_REPORTED_SLOTS) this.#dropOldest(MAX_REPORTED_SLOTS);
    this.#advanceTo(slot);
    const digest = digestBytes(results) || 1;
    this.#digests.push(digest);
    return digest;
  }

  /** Returns and clears the digests of the slots below `next` that were recorded since the last call. */
  take(next: number, state: string): ResultDigests {
    this.#advanceTo(next);
    this.#dropOldest(this.#digests.length - MAX_REPORTED_SLOTS);
    const taken = { first: this.#first, digests: this.#digests, state };
    this.#first = next;
    this.#digests = [];
    return taken;
  }

  /**
   * Moves the end of the digest buffer to `slot`. A short run of slots in which this replica executed nothing gets zero digests; any other
   * jump empties the buffer.
   */
  #advanceTo(slot: number): void {
    const missing = slot - this.#first - this.#digests.length;
    if (missing >= 0 && missing <= MAX_REPORTED_SLOTS) for (let i = 0; i < missing; i++) this.#digests.push(0);
    else {
      this.#first = slot;
      this.#digests = [];
    }
  }

  #dropOldest(slots: number): void {
    if (slots <= 0) return;
    this.#digests = this.#digests.slice(slots);
    this.#first += slots;
  }
}
