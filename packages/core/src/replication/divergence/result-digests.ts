/** Max number of slots whose digests are reported at once. If there are more, only the newest are reported. */
const MAX_REPORTED_SLOTS = 4096;

/** A replica's digests of consecutive slots (`SlotDigest`), which are compared with other replicas' to detect divergence. */
export interface ResultDigests {
  readonly first: number;
  /** The digest of each slot's results, starting at slot `first`; 0 where nothing was executed. */
  readonly digests: readonly number[];
  /** The digest of each slot's writes, starting at slot `first`; 0 where it is unknown. Absent if it is unknown for all slots. */
  readonly writes?: readonly number[] | undefined;
  /**
   * Digest of the replica's state after the last slot in `digests`. It is '' unless the state is small or the state machine provides
   * digests.
   */
  readonly state: string;
}

/** Keeps the digests of the most recent slots for reporting. */
export class ResultDigestLog {
  #first = 0;
  #results: number[] = [];
  #writes: number[] = [];
  /** The first slot that has not been reported. */
  #unreported = 0;

  /** Records the digests of an executed slot. `writes` is undefined if the writes are not compared. */
  executed(slot: number, results: number, writes: number | undefined): void {
    if (this.#results.length >= 2 * MAX_REPORTED_SLOTS) this.#dropOldest(MAX_REPORTED_SLOTS);
    this.#advanceTo(slot);
    this.#results.push(results);
    this.#writes.push(writes === undefined ? 0 : writes || 1);
  }

  /** Returns the digests of the slots below `next` that have not been reported. */
  take(next: number, state: string): ResultDigests {
    this.#advanceTo(next);
    const first = Math.min(next, Math.max(this.#first, this.#unreported, next - MAX_REPORTED_SLOTS));
    const writes = this.#writes.slice(first - this.#first);
    this.#unreported = next;
    return { first, digests: this.#results.slice(first - this.#first), ...(writes.some(Boolean) && { writes }), state };
  }

  /** Includes the slots that were already reported in the next report. */
  rewind(): void {
    this.#unreported = 0;
  }

  discardReported(): void {
    this.#dropOldest(Math.max(0, this.#unreported - this.#first));
  }

  #dropOldest(slots: number): void {
    this.#results = this.#results.slice(slots);
    this.#writes = this.#writes.slice(slots);
    this.#first += slots;
  }

  /** Discards all digests. `next` is the next slot to execute. */
  clear(next: number): void {
    this.#first = this.#unreported = next;
    this.#results = [];
    this.#writes = [];
  }

  /**
   * Moves the end of the buffer to `slot`. A short run of slots that a snapshot has replaced gets zero digests; any other jump empties the
   * buffer.
   */
  #advanceTo(slot: number): void {
    const missing = slot - this.#first - this.#results.length;
    if (missing < 0 || missing > MAX_REPORTED_SLOTS) return this.clear(slot);
    for (let i = 0; i < missing; i++) {
      this.#results.push(0);
      this.#writes.push(0);
    }
  }
}
