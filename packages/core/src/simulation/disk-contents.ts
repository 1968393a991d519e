import { sameBytes } from '../encoding/byte-reader-writer.js';
import type { SeededRandom } from './seeded-random.js';
import { SlabAllocator } from './slab-allocator.js';

/** Sector size in bytes. A disk writes each sector atomically. */
export const SECTOR_BYTES = 512;

const ZEROS = new Uint8Array(SECTOR_BYTES);

const copies = new SlabAllocator();

/** Whole sectors by number, with partial writes already merged into the previous contents. Sectors are never mutated, only replaced. */
type Sectors = Map<number, Uint8Array>;

/** The data that a sync makes durable on completion, captured when the sync starts. */
export interface SyncPoint {
  readonly sectors: ReadonlyMap<number, Uint8Array>;
  /** The sequence number of this sync among all syncs of the file, in start order. */
  readonly number: number;
  readonly size: number;
  /** How often the file's size had changed when the sync started. The sync makes these size changes durable. */
  readonly resizes: number;
}

/** Silent corruption of a sector: a bit flips, a write is lost, or another sector's write lands here. */
export type Damage = 'bit rot' | 'lost write' | 'misdirected write';

/**
 * The contents of one simulated file, in layers: the durable sectors, and above them the sectors written since the last sync. Readers see
 * both, and a power cut keeps an arbitrary subset of the upper layer. Between the two are sectors that a failed sync left in the page
 * cache, marked clean: they stay readable until the kernel evicts them, and no later sync writes them. Missing sectors read as zeros.
 */
export class DiskContents {
  readonly #durable: Sectors = new Map();
  /** Sectors that a failed sync left in the page cache: they are not durable, but the kernel considers them clean. */
  readonly #stale: Sectors = new Map();
  readonly #unsynced: Sectors = new Map();
  #durableSize = 0;
  /** The sizes that the file has had since its last sync, oldest first. */
  #sizes: number[] = [];
  /**
   * The number of file size changes that are already durable, and so were removed from the front of the pending list `#sizes`. It converts
   * a sync's total count of size changes to an index in that list.
   */
  #syncedResizes = 0;
  /** The most recently completed sync of this file. */
  #lastSync: SyncPoint | undefined;
  /** The sync that completed before the most recent one. */
  #previousSync: SyncPoint | undefined;
  #syncs = 0;
  /** For each sector, the number of the sync that made its current contents durable. */
  readonly #syncedBy = new Map<number, number>();
  /** The corrupt contents of sectors whose corruption has not been undone. */
  readonly #corrupt: Sectors = new Map();

  get size(): number {
    return this.#sizes.at(-1) ?? this.#durableSize;
  }

  /** The number of sectors that a power cut may lose. */
  get unsyncedSectors(): number {
    return this.#unsynced.size;
  }

  read(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.size - position)));
    for (let done = 0; done < bytes.length;) {
      const at = position + done;
      const start = at % SECTOR_BYTES;
      const part = this.#sector(Math.floor(at / SECTOR_BYTES)).subarray(start, Math.min(SECTOR_BYTES, start + bytes.length - done));
      bytes.set(part, done);
      done += part.length;
    }
    return bytes;
  }

  /** Returns a copy of the file in which all contents are durable. */
  copy(): DiskContents {
    const copy = new DiskContents();
    for (const layer of [this.#durable, this.#stale, this.#unsynced])
      for (const [number, sector] of layer) copy.#durable.set(number, sector);
    copy.#durableSize = this.size;
    return copy;
  }

  /** Returns a copy of the file in which each sector has the same durability as in this one. */
  fork(): DiskContents {
    const fork = new DiskContents();
    for (const [number, sector] of this.#durable) fork.#durable.set(number, sector);
    for (const [number, sector] of this.#stale) fork.#stale.set(number, sector);
    for (const [number, sector] of this.#unsynced) fork.#unsynced.set(number, sector);
    fork.#durableSize = this.#durableSize;
    fork.#sizes = [...this.#sizes];
    return fork;
  }

  /** Writes the sectors for which `keep` returns true: all of them, unless a power cut tears the write. */
  write(position: number, bytes: Uint8Array, keep: () => boolean = () => true): void {
    let reached = this.size;
    for (let done = 0; done < bytes.length;) {
      const at = position + done;
      const number = Math.floor(at / SECTOR_BYTES);
      const start = at % SECTOR_BYTES;
      const part = bytes.subarray(done, done + Math.min(SECTOR_BYTES - start, bytes.length - done));
      if (keep()) {
        this.#unsynced.set(number, part.length === SECTOR_BYTES ? copies.copy(part) : this.#mergedSector(number, part, start));
        this.#stale.delete(number);
        reached = Math.max(reached, at + part.length);
      }
      done += part.length;
    }
    this.#resize(reached);
  }

  truncate(size: number): void {
    const from = Math.floor(size / SECTOR_BYTES);
    const start = size % SECTOR_BYTES;
    for (const number of [...new Set([...this.#durable.keys(), ...this.#stale.keys(), ...this.#unsynced.keys()])].sort((a, b) => a - b)) {
      if (number < from) continue;
      const sector = new Uint8Array(SECTOR_BYTES);
      if (number === from) sector.set(this.#sector(number).subarray(0, start));
      this.#unsynced.set(number, sector);
      this.#stale.delete(number);
    }
    this.#resize(size);
  }

  /** Captures the data that a sync starting at this moment will cover. */
  syncPoint(): SyncPoint {
    return { sectors: new Map(this.#unsynced), number: ++this.#syncs, size: this.size, resizes: this.#syncedResizes + this.#sizes.length };
  }

  /** Captures the data that a durable write of `length` bytes will cover, which excludes earlier writes to other sectors. */
  writePoint(position: number, length: number): SyncPoint {
    const sectors: Sectors = new Map();
    for (let number = Math.floor(position / SECTOR_BYTES); number * SECTOR_BYTES < position + length; number++) {
      const sector = this.#unsynced.get(number);
      if (sector !== undefined) sectors.set(number, sector);
    }
    return { ...this.syncPoint(), sectors };
  }

  /** Completes a sync. Syncs may overlap and complete out of order. */
  completeSync(point: SyncPoint): void {
    for (const [number, sector] of point.sectors) {
      if ((this.#syncedBy.get(number) ?? 0) > point.number) continue;
      this.#syncedBy.set(number, point.number);
      this.#durable.set(number, sector);
      if (this.#unsynced.get(number) === sector) this.#unsynced.delete(number);
    }
    if (point.sectors.size > 0) {
      this.#previousSync = this.#lastSync;
      this.#lastSync = point;
    }
    if (point.resizes < this.#syncedResizes) return;
    this.#sizes = this.#sizes.slice(point.resizes - this.#syncedResizes);
    this.#syncedResizes = point.resizes;
    this.#durableSize = point.size;
  }

  /**
   * Fails a sync. Each sector may have reached the disk anyway, be lost, or stay in the page cache marked clean, so that no later sync
   * writes it.
   */
  failSync(point: SyncPoint, random: SeededRandom): void {
    for (const [number, sector] of point.sectors) {
      if (this.#unsynced.get(number) !== sector) continue;
      this.#unsynced.delete(number);
      const fate = random.pick(['written', 'gone', 'stale']);
      if (fate === 'written') this.#durable.set(number, sector);
      else if (fate === 'stale') this.#stale.set(number, sector);
    }
  }

  /**
   * Simulates page cache eviction of the sectors that a failed sync left readable but not durable. A sector stays if `keep` returns true.
   */
  evict(keep: () => boolean): void {
    for (const number of this.#stale.keys()) if (!keep()) this.#stale.delete(number);
  }

  /**
   * Called when the file is renamed to its final name, after which the storage treats the whole file as durable. From then on, fault
   * injection (`damage`) may also corrupt the sectors of its last two syncs, which it otherwise spares.
   */
  publish(): void {
    this.#lastSync = undefined;
    this.#previousSync = undefined;
  }

  /**
   * Simulates a power cut: each unsynced sector survives or is lost, and the size becomes any one that the file has had since its last
   * sync.
   */
  powerCut(random: SeededRandom, keep: () => boolean): void {
    this.#durableSize = random.pick([this.#durableSize, ...this.#sizes]);
    this.#syncedResizes += this.#sizes.length;
    this.#sizes = [];
    for (const [number, sector] of this.#unsynced) if (keep()) this.#durable.set(number, sector);
    this.#unsynced.clear();
    this.#stale.clear();
    const sectors = Math.ceil(this.#durableSize / SECTOR_BYTES);
    for (const number of this.#durable.keys()) if (number >= sectors) this.#durable.delete(number);
    // Zero the last sector beyond the end of the file, so that those bytes do not reappear when the file grows.
    const last = this.#durable.get(sectors - 1);
    const end = this.#durableSize % SECTOR_BYTES;
    if (last !== undefined && end > 0) {
      const sector = new Uint8Array(SECTOR_BYTES);
      sector.set(last.subarray(0, end));
      this.#durable.set(sectors - 1, sector);
      if (this.#corrupt.get(sectors - 1) === last) this.#corrupt.set(sectors - 1, sector);
    }
  }

  /** Flips one bit on the medium, in both the durable and the cached contents. */
  rot(position: number, bit: number): void {
    const number = Math.floor(position / SECTOR_BYTES);
    for (const layer of [this.#durable, this.#stale, this.#unsynced]) {
      const sector = layer.get(number)?.slice() ?? (layer === this.#durable ? ZEROS.slice() : undefined);
      if (sector === undefined) continue;
      sector[position % SECTOR_BYTES] = (sector[position % SECTOR_BYTES] as number) ^ (1 << bit);
      layer.set(number, sector);
    }
  }

  /**
   * Corrupts a random durable sector. Returns a function that undoes this unless the sector has been rewritten since, or undefined if no
   * sector can be corrupted. Sectors written by the last two syncs are spared, because a log cannot distinguish a corrupt last frame from
   * one that was never acknowledged.
   */
  damage(how: Damage, random: SeededRandom): (() => void) | undefined {
    const spared = (number: number): boolean =>
      this.#lastSync?.sectors.has(number) === true || this.#previousSync?.sectors.has(number) === true;
    const others = [this.#unsynced, this.#stale, this.#corrupt];
    const numbers = [...this.#durable.keys()].filter((number) => !spared(number) && !others.some((other) => other.has(number)));
    const written = numbers.filter((number) => this.#durable.get(number)?.some((byte) => byte !== 0));
    if (written.length === 0) return undefined;
    const number = random.pick(how === 'lost write' ? written : numbers);
    const original = this.#durable.get(number) as Uint8Array;
    const corrupt = corruptSector(how, original, this.#durable.get(random.pick(written)) as Uint8Array, random);
    if (sameBytes(corrupt, original)) return undefined;
    this.#durable.set(number, corrupt);
    this.#corrupt.set(number, corrupt);
    return () => {
      if (this.#durable.get(number) === this.#corrupt.get(number)) this.#durable.set(number, original);
      this.#corrupt.delete(number);
    };
  }

  #mergedSector(number: number, part: Uint8Array, start: number): Uint8Array {
    const sector = copies.copy(this.#sector(number));
    sector.set(part, start);
    return sector;
  }

  #sector(number: number): Uint8Array {
    return this.#unsynced.get(number) ?? this.#stale.get(number) ?? this.#durable.get(number) ?? ZEROS;
  }

  #resize(size: number): void {
    if (size !== this.size) this.#sizes.push(size);
  }
}

const corruptSector = (how: Damage, original: Uint8Array, other: Uint8Array, random: SeededRandom): Uint8Array => {
  switch (how) {
    case 'lost write':
      return ZEROS;
    case 'misdirected write':
      return other;
    case 'bit rot': {
      const sector = original.slice();
      const position = random.below(SECTOR_BYTES);
      sector[position] = (sector[position] as number) ^ (1 << random.below(8));
      return sector;
    }
  }
};
