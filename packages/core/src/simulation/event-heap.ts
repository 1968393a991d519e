/** A scheduled event. Owned by one scheduler. */
export interface Entry {
  /**
   * The sequence number under which the event is scheduled, or `NOT_SCHEDULED`. A heap item with an older number is stale, and is skipped when
   * its time comes.
   */
  sequence: number;
  run(): void;
}

/** The `sequence` of an entry that is not scheduled. */
export const NOT_SCHEDULED = -1;

/**
 * The event queue: a binary min-heap ordered by (time, sequence), so that simultaneous events run in the order in which they were
 * scheduled. Keys are stored in typed arrays parallel to the entries, so a comparison follows no pointer.
 */
export class EventHeap<E extends Entry> {
  #times = new Float64Array(256);
  #sequences = new Float64Array(256);
  readonly #entries: E[] = [];

  get size(): number {
    return this.#entries.length;
  }

  /** The time in µs at which the first entry is due, or Infinity if the heap is empty. */
  get firstTime(): number {
    return this.#entries.length === 0 ? Number.POSITIVE_INFINITY : (this.#times[0] as number);
  }

  get firstSequence(): number {
    return this.#sequences[0] as number;
  }

  push(time: number, sequence: number, entry: E): void {
    const hole = this.#entries.length;
    if (hole === this.#times.length) this.#grow();
    this.#entries.push(entry);
    this.#siftUp(hole, time, sequence, entry);
  }

  /** Removes and returns the first entry. The heap must not be empty. */
  pop(): E {
    const entries = this.#entries;
    const first = entries[0] as E;
    const last = entries.pop() as E;
    const size = entries.length;
    if (size > 0) this.#siftDown(0, this.#times[size] as number, this.#sequences[size] as number, last);
    return first;
  }

  /** Removes all entries for which `keep` returns false. */
  retain(keep: (entry: E, sequence: number) => boolean): void {
    const entries = this.#entries;
    let kept = 0;
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as E;
      if (keep(entry, this.#sequences[i] as number)) this.#put(kept++, this.#times[i] as number, this.#sequences[i] as number, entry);
    }
    entries.length = kept;
    this.#heapify();
  }

  /** Reschedules each entry to the time that `when` returns. */
  reschedule(when: (entry: E, time: number) => number): void {
    for (const [i, entry] of this.#entries.entries()) this.#times[i] = when(entry, this.#times[i] as number);
    this.#heapify();
  }

  #heapify(): void {
    const entries = this.#entries;
    for (let i = (entries.length >> 1) - 1; i >= 0; i--)
      this.#siftDown(i, this.#times[i] as number, this.#sequences[i] as number, entries[i] as E);
  }

  #put(at: number, time: number, sequence: number, entry: E): void {
    this.#times[at] = time;
    this.#sequences[at] = sequence;
    this.#entries[at] = entry;
  }

  #move(from: number, to: number): void {
    this.#times[to] = this.#times[from] as number;
    this.#sequences[to] = this.#sequences[from] as number;
    this.#entries[to] = this.#entries[from] as E;
  }

  #isBefore(at: number, time: number, sequence: number): boolean {
    const other = this.#times[at] as number;
    return other < time || (other === time && (this.#sequences[at] as number) < sequence);
  }

  #siftUp(hole: number, time: number, sequence: number, entry: E): void {
    let at = hole;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#isBefore(parent, time, sequence)) break;
      this.#move(parent, at);
      at = parent;
    }
    this.#put(at, time, sequence, entry);
  }

  #siftDown(hole: number, time: number, sequence: number, entry: E): void {
    const size = this.#entries.length;
    let at = hole;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      const right = child + 1;
      if (right < size && this.#isBefore(right, this.#times[child] as number, this.#sequences[child] as number)) child = right;
      if (!this.#isBefore(child, time, sequence)) break;
      this.#move(child, at);
      at = child;
    }
    this.#put(at, time, sequence, entry);
  }

  #grow(): void {
    const times = new Float64Array(this.#times.length * 2);
    times.set(this.#times);
    this.#times = times;
    const sequences = new Float64Array(this.#sequences.length * 2);
    sequences.set(this.#sequences);
    this.#sequences = sequences;
  }
}
