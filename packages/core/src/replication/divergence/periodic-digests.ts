import { extendDigest } from '../../encoding/digest.js';

/** A digest of the state after all slots below `at`. */
export interface Digest {
  readonly at: number;
  readonly digest: string;
}

/** Interval in slots between retained digests. Two nodes that are at most this many slots apart have a digest in common. */
const DIGEST_INTERVAL_SLOTS = 1024;

/**
 * Digests with which operators compare replicas. They cover the state if the state machine provides a digest, and otherwise the results of
 * commands.
 */
export class Digests {
  #retained: readonly Digest[] = [];
  /**
   * Running digest of the results since the last multiple of `DIGEST_INTERVAL_SLOTS`. Undefined if this replica did not produce all of those
   * results.
   */
  #resultsDigest: number | undefined = 0;

  constructor(private readonly stateDigest: () => string | undefined) {}

  /**
   * Call before executing `slot`. Retains a digest every `DIGEST_INTERVAL_SLOTS` slots, so that replicas can be compared at the same slot.
   */
  beforeSlot(slot: number): void {
    if (slot % DIGEST_INTERVAL_SLOTS !== 0 || this.#retained.at(-1)?.at === slot) return;
    this.#retained = this.upTo(slot).slice(-2);
    this.#resultsDigest = 0;
  }

  /** Adds the digest of one slot's results to the running digest, by which replicas are compared if the state itself has no digest. */
  addResults(digest: number): void {
    if (this.#resultsDigest !== undefined) this.#resultsDigest = extendDigest(this.#resultsDigest, digest);
  }

  /** Returns the retained digests, oldest first, followed by the current one, which covers all slots below `next`. */
  upTo(next: number): readonly Digest[] {
    const digest = this.stateDigest() ?? this.#resultsDigest?.toString(16);
    return !digest ? this.#retained : [...this.#retained, { at: next, digest }];
  }

  /** Discards the digests kept for comparing replicas. Call it after the replica's state was replaced by a snapshot. */
  reset(): void {
    this.#retained = [];
    this.#resultsDigest = undefined;
  }
}
