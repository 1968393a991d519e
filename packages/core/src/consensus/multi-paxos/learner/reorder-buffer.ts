import { type Entry, sizeOfEntry } from '../../../replication/log/entry.js';

/**
 * Reorder buffer for decided entries that arrived before lower slots. Bounded in slots and bytes; entries that do not fit must be requested
 * again.
 */
export class ReorderBuffer {
  readonly #entries = new Map<number, Entry>();
  #bytes = 0;
  /** The buffer has evicted all entries below this slot. They are executed, and will not be added again. */
  #first = 0;

  constructor(
    private readonly maxSlots: number,
    private readonly maxBytes: number,
    /**
     * Returns true while the size limits are lifted. That is the case while the learner searches later slots for a skip mark (an entry that
     * cancels commands), which may be anywhere in the log.
     */
    private readonly isUnbounded: () => boolean = () => false,
  ) {}

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  /** Buffers an entry. Returns false if the buffer is full. */
  add(slot: number, entry: Entry): boolean {
    if (this.#entries.has(slot)) return true;
    const bytes = sizeOfEntry(entry);
    const isFull = this.#entries.size >= this.maxSlots || this.#bytes + bytes > this.maxBytes;
    if (isFull && !this.isUnbounded()) return false;
    this.#entries.set(slot, entry);
    this.#bytes += bytes;
    return true;
  }

  get(slot: number): Entry | undefined {
    return this.#entries.get(slot);
  }

  take(slot: number): Entry | undefined {
    if (this.#entries.size === 0) return undefined;
    const entry = this.#entries.get(slot);
    if (entry === undefined) return undefined;
    this.#entries.delete(slot);
    this.#bytes -= sizeOfEntry(entry);
    return entry;
  }

  evictBelow(slot: number): void {
    if (slot <= this.#first) return;
    this.#first = slot;
    for (const old of this.#entries.keys()) if (old < slot) this.take(old);
  }
}
