import { type Entry, sizeOfEntry } from '../../../replication/log/entry.js';

interface Bounds {
  readonly slots: number;
  readonly bytes: number;
  /** The byte limit that applies while another learner is installing a snapshot. */
  readonly bytesForReceivers: number;
}

/** Approximate memory overhead of an entry in bytes, excluding its payload. */
const ENTRY_OVERHEAD_BYTES = 250;
/**
 * Time in ms after which a snapshot receiver that has not requested entries counts as gone. It is long because a large state takes long to
 * install.
 */
const RECEIVER_IDLE_TIMEOUT_MS = 120_000;

/** Time in ms without a request after which a receiver no longer causes throttling. */
const RECEIVER_THROTTLE_TTL_MS = 5000;
/**
 * Throttling starts once the fraction `from` of `bytesForReceivers` is used. The rate is set so that the remainder lasts for `lasts` ms,
 * but never below `least` bytes per second.
 */
const THROTTLE_POLICY = { from: 1 / 2, lasts: 30_000, least: 1024 * 1024 };

/**
 * An in-memory buffer of the most recently executed entries, for slightly lagging learners. A learner that lags further needs a snapshot,
 * and then all entries executed since that snapshot. The buffer retains these too, or else under load that learner would need one snapshot
 * after another and never catch up.
 */
export class LogTail {
  readonly #entries = new Map<number, Entry>();
  #first: number;
  #next: number;
  #bytes = 0;
  /** The nodes that were sent a snapshot, and the next slot that each needs. */
  readonly #receivers = new Map<string, { readonly next: number; readonly askedAt: number }>();
  /** The first slot retained for snapshot receivers. */
  #kept = Number.POSITIVE_INFINITY;

  constructor(
    next: number,
    private readonly bounds: Bounds,
    /** Returns the size in bytes up to which the tail may exceed `bounds.slots`. */
    private readonly affordable: () => number = () => 0,
  ) {
    this.#first = next;
    this.#next = next;
  }

  /** The first retained slot. */
  get first(): number {
    return this.#first;
  }

  /** The slot after the last executed entry. */
  get next(): number {
    return this.#next;
  }

  /** Returns the executed entry of a slot, if it is still retained. */
  get(slot: number): Entry | undefined {
    return this.#entries.get(slot);
  }

  push(entry: Entry): void {
    this.#entries.set(this.#next++, entry);
    this.#bytes += weightOf(entry);
    while (this.#isTooLong) {
      this.#bytes -= weightOf(this.#entries.get(this.#first) as Entry);
      this.#entries.delete(this.#first++);
    }
  }

  /** Retains the entries from `next` on for `node`, which was sent a snapshot of all slots below `next`. */
  keepFor(node: string, next: number, now: number): void {
    this.#receivers.set(node, { next, askedAt: now });
    this.#countReceivers();
  }

  /** Records a catch-up request from `node`, which has all slots below `next` and is being sent `count` entries. */
  askedBy(node: string, next: number, count: number, now: number): void {
    if (!this.#receivers.has(node)) return;
    const isBehind = next >= this.#first && next + count < this.#next;
    if (isBehind) return this.keepFor(node, next, now);
    // The receiver has either caught up or needs another snapshot.
    this.#receivers.delete(node);
    this.#countReceivers();
  }

  /** Stops retaining entries for idle receivers. */
  letGo(now: number): void {
    for (const [node, { askedAt }] of this.#receivers) if (now - askedAt > RECEIVER_IDLE_TIMEOUT_MS) this.#receivers.delete(node);
    this.#countReceivers();
  }

  /**
   * Returns the log growth in bytes per second that the tail can absorb until the receivers have their snapshots; undefined if no
   * throttling is needed.
   */
  pace(now: number): number | undefined {
    const { bytesForReceivers } = this.bounds;
    if (this.#first < this.#kept || this.#bytes < bytesForReceivers * THROTTLE_POLICY.from) return undefined;
    if (![...this.#receivers.values()].some(({ askedAt }) => now - askedAt < RECEIVER_THROTTLE_TTL_MS)) return undefined;
    return Math.max(THROTTLE_POLICY.least, Math.floor(((bytesForReceivers - this.#bytes) * 1000) / THROTTLE_POLICY.lasts));
  }

  /** Empties the tail after a snapshot of all slots below `next` was installed. */
  reset(next: number): void {
    this.#entries.clear();
    this.#bytes = 0;
    this.#first = next;
    this.#next = next;
  }

  /** Returns the entries from `slot` on, up to about `bytes` in size. */
  from(slot: number, bytes: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let size = 0; size < bytes && slot < this.#next; slot++) {
      const entry = this.#entries.get(slot) as Entry;
      entries.push(entry);
      size += sizeOfEntry(entry);
    }
    return entries;
  }

  get #isTooLong(): boolean {
    const { slots, bytes, bytesForReceivers } = this.bounds;
    if (this.#entries.size <= 1) return false;
    if (this.#first >= this.#kept) return this.#bytes > bytesForReceivers;
    return this.#bytes > bytes || (this.#entries.size > slots && this.#bytes > this.affordable());
  }

  #countReceivers(): void {
    this.#kept = Number.POSITIVE_INFINITY;
    for (const { next } of this.#receivers.values()) this.#kept = Math.min(this.#kept, next);
  }
}

const weightOf = (entry: Entry): number => sizeOfEntry(entry) + ENTRY_OVERHEAD_BYTES;
