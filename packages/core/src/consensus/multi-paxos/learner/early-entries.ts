import { type Entry, sizeOfEntry } from '../../../replication/entry.js';

/** Decided entries that came before the slots below them. Bounded in slots and bytes; those that do not fit must be asked for again. */
export class EarlyEntries {
  readonly #entries = new Map<number, Entry>();
  #bytes = 0;
  /** None is below it, nor will be: those were forgotten. */
  #first = 0;

  constructor(
    private readonly mostSlots: number,
    private readonly mostBytes: number,
    /** Whether the limits are lifted: the learner looks for a mark, which may stand anywhere in the log. */
    private readonly isUnbounded: () => boolean = () => false,
  ) {}

  /** False if there is no room for it. */
  add(slot: number, entry: Entry): boolean {
    if (this.#entries.has(slot)) return true;
    const bytes = sizeOfEntry(entry);
    const isFull = this.#entries.size >= this.mostSlots || this.#bytes + bytes > this.mostBytes;
    if (isFull && !this.isUnbounded()) return false;
    this.#entries.set(slot, entry);
    this.#bytes += bytes;
    return true;
  }

  get(slot: number): Entry | undefined {
    return this.#entries.get(slot);
  }

  /** Removes and returns the entry of the slot, if it is here. */
  take(slot: number): Entry | undefined {
    if (this.#entries.size === 0) return undefined;
    const entry = this.#entries.get(slot);
    if (entry === undefined) return undefined;
    this.#entries.delete(slot);
    this.#bytes -= sizeOfEntry(entry);
    return entry;
  }

  forgetBelow(slot: number): void {
    if (slot <= this.#first) return;
    this.#first = slot;
    for (const old of this.#entries.keys()) if (old < slot) this.take(old);
  }
}
