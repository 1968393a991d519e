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
  #remembered: readonly Digest[] = [];
  /**
   * Running digest of the results since the last multiple of `DIGEST_INTERVAL_SLOTS`. Undefined if this replica did not produce all of those
   * results.
   */
  #answers: number | undefined = 0;

  constructor(private readonly ofState: () => string | undefined) {}

  /** Called before `slot` is executed. Records a digest every `DIGEST_INTERVAL_SLOTS` slots. */
  before(slot: number): void {
    if (slot % DIGEST_INTERVAL_SLOTS !== 0 || this.#remembered.at(-1)?.at === slot) return;
    this.#remembered = this.upTo(slot).slice(-2);
    this.#answers = 0;
  }

  /** Adds the digest of one slot's results to the running digest. */
  answered(digest: number): void {
    if (this.#answers !== undefined) this.#answers = extendDigest(this.#answers, digest);
  }

  /** Returns the retained digests, oldest first, followed by the current one, which covers all slots below `next`. */
  upTo(next: number): readonly Digest[] {
    const digest = this.ofState() ?? this.#answers?.toString(16);
    return !digest ? this.#remembered : [...this.#remembered, { at: next, digest }];
  }

  /** Discards all digests, after the state was replaced. */
  restored(): void {
    this.#remembered = [];
    this.#answers = undefined;
  }
}
