/** Number of slots in a bucket, indexed by the low bits of a hash. */
const BUCKET_SLOTS = 512;
const SLOT_MASK = BUCKET_SLOTS - 1;
/** Max number of entries in a bucket. A full bucket is split, which keeps probe sequences short. */
const MAX_BUCKET_ENTRIES = 384;
/**
 * Limits the directory of the extendible hash index to this many entries per bucket. Only keys with very similar hashes would need more.
 */
const MAX_DIRECTORY_PER_BUCKET = 32;

export interface IndexEntry {
  /** The hash, as an unsigned integer. */
  readonly hash: number;
  readonly location: number;
}

/** A linear-probing table of hashes that share their high bits, each with its location. A location of 0 marks a free slot. */
class Bucket {
  readonly slots = new Uint32Array(2 * BUCKET_SLOTS);
  size = 0;

  constructor(
    /** Number of high bits that the bucket's hashes share. */
    readonly depth: number,
  ) {}

  add(hash: number, location: number): void {
    let slot = hash & SLOT_MASK;
    while (this.slots[2 * slot + 1] !== 0) slot = (slot + 1) & SLOT_MASK;
    this.#put(slot, hash, location);
    this.size++;
  }

  /**
   * Removes an entry from this linear-probing table, and moves later entries that it had displaced back into the gap (backward-shift
   * deletion).
   */
  remove(hash: number, location: number): void {
    const { slots } = this;
    let hole = hash & SLOT_MASK;
    while (slots[2 * hole + 1] !== location) hole = (hole + 1) & SLOT_MASK;
    for (let slot = (hole + 1) & SLOT_MASK; slots[2 * slot + 1] !== 0; slot = (slot + 1) & SLOT_MASK) {
      const homeSlot = slots[2 * slot]! & SLOT_MASK;
      if (((slot - homeSlot) & SLOT_MASK) < ((slot - hole) & SLOT_MASK)) continue;
      this.#put(hole, slots[2 * slot]!, slots[2 * slot + 1]!);
      hole = slot;
    }
    this.#put(hole, 0, 0);
    this.size--;
  }

  #put(slot: number, hash: number, location: number): void {
    this.slots[2 * slot] = hash;
    this.slots[2 * slot + 1] = location;
  }
}

/**
 * An index from 32-bit hashes to record locations. It uses extendible hashing on the high bits, so that buckets are in hash order. It grows
 * one bucket at a time, in typed arrays, which cost the garbage collector almost nothing.
 */
export class HashIndex {
  #depth = 0;
  #directory: Bucket[] = [new Bucket(0)];
  #buckets = 1;

  /** `matches` checks whether the record at a location has the given key. It is called only for records with that key's hash. */
  constructor(private readonly matches: (location: number, key: string) => boolean) {}

  /** Returns the location of a key's record, or 0 if there is none. */
  find(hash: number, key: string): number {
    const { slots } = this.#bucket(hash);
    for (let slot = hash & SLOT_MASK; ; slot = (slot + 1) & SLOT_MASK) {
      const location = slots[2 * slot + 1]!;
      if (location === 0 || (slots[2 * slot] === hash >>> 0 && this.matches(location, key))) return location;
    }
  }

  /** Adds an entry. Returns false if it does not fit, because too many hashes are equal or nearly equal. */
  add(hash: number, location: number): boolean {
    for (let bucket = this.#bucket(hash); ; bucket = this.#bucket(hash)) {
      if (bucket.size < MAX_BUCKET_ENTRIES) {
        bucket.add(hash, location);
        return true;
      }
      if (!this.#split(bucket, hash)) return false;
    }
  }

  remove(hash: number, location: number): void {
    this.#bucket(hash).remove(hash, location);
  }

  /** Returns the entries of one bucket from hash `from` on, in hash order, and the hash at which the next bucket starts. */
  range(from: number): { readonly places: readonly IndexEntry[]; readonly end: number } {
    const { slots, depth } = this.#bucket(from);
    const entries: IndexEntry[] = [];
    for (let slot = 0; slot < BUCKET_SLOTS; slot++) {
      const [hash, location] = [slots[2 * slot]!, slots[2 * slot + 1]!];
      if (location !== 0 && hash >= from) entries.push({ hash, location });
    }
    entries.sort((x, y) => x.hash - y.hash);
    return { places: entries, end: (this.#prefix(from, depth) + 1) * 2 ** (32 - depth) };
  }

  #bucket(hash: number): Bucket {
    return this.#directory[this.#prefix(hash, this.#depth)]!;
  }

  #prefix(hash: number, bits: number): number {
    return bits === 0 ? 0 : hash >>> (32 - bits);
  }

  #split(bucket: Bucket, hash: number): boolean {
    if (bucket.depth === this.#depth) {
      if (this.#directory.length >= MAX_DIRECTORY_PER_BUCKET * this.#buckets) return false;
      this.#directory = this.#directory.flatMap((each) => [each, each]);
      this.#depth++;
    }
    const halves = [new Bucket(bucket.depth + 1), new Bucket(bucket.depth + 1)] as const;
    for (let slot = 0; slot < BUCKET_SLOTS; slot++) {
      const location = bucket.slots[2 * slot + 1]!;
      if (location === 0) continue;
      const each = bucket.slots[2 * slot]!;
      halves[((each >>> (31 - bucket.depth)) & 1) as 0 | 1].add(each, location);
    }
    const width = 2 ** (this.#depth - bucket.depth);
    const first = this.#prefix(hash, bucket.depth) * width;
    this.#directory.fill(halves[0], first, first + width / 2);
    this.#directory.fill(halves[1], first + width / 2, first + width);
    this.#buckets++;
    return true;
  }
}
