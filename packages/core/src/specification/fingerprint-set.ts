const INITIAL_CAPACITY = 2 ** 10;
/** Marks an unused entry. Fingerprints are not negative. */
const UNUSED = -1;

/** A hash set of fingerprints, with open addressing. A `Set` would allocate each of these large numbers on the heap. */
export class FingerprintSet {
  #entries = new Float64Array(INITIAL_CAPACITY).fill(UNUSED);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(fingerprint: number): boolean {
    return this.#entries[this.#indexOf(fingerprint)] !== UNUSED;
  }

  add(fingerprint: number): void {
    const index = this.#indexOf(fingerprint);
    if (this.#entries[index] !== UNUSED) return;
    this.#entries[index] = fingerprint;
    if (++this.#size * 2 > this.#entries.length) this.#grow();
  }

  /** Returns the index of the fingerprint's entry, or of the unused entry that it would get. */
  #indexOf(fingerprint: number): number {
    const entries = this.#entries;
    const mask = entries.length - 1;
    let index = fingerprint & mask;
    while (entries[index] !== UNUSED && entries[index] !== fingerprint) index = (index + 1) & mask;
    return index;
  }

  #grow(): void {
    const previous = this.#entries;
    this.#entries = new Float64Array(previous.length * 2).fill(UNUSED);
    for (const fingerprint of previous) if (fingerprint !== UNUSED) this.#entries[this.#indexOf(fingerprint)] = fingerprint;
  }
}
