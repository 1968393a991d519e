import type { Collection } from '../collections/collection.js';
import { CountedBTree } from '../collections/counted-b-tree.js';
import { NameMap } from '../collections/name-map.js';
import { avalanche, Fingerprint } from '../fingerprint.js';
import type { Integer } from '../integers.js';
import { OVERHEAD_BYTES } from '../memory/logical-size.js';
import { chargeWrite } from '../work-counter.js';
import type { ConsumerGroup } from './consumer-group.js';
import { plus } from './counter-arithmetic.js';
import { FIRST_ID, isBefore, type StreamId } from './ids.js';

export interface StreamEntry {
  readonly id: StreamId;
  /** The stream entry's data as a flat list: field name, value, field name, value, and so on. */
  readonly fields: readonly string[];
}

/** A stream entry with its precomputed 64-bit content hash, in two 32-bit halves. */
interface StoredEntry extends StreamEntry {
  readonly a: number;
  readonly b: number;
}

const fingerprint = new Fingerprint();

const toStoredEntry = ({ id, fields }: StreamEntry): StoredEntry => {
  fingerprint.resume(mixId(0, id), lowWord(id.seq));
  for (const text of fields) fingerprint.feed(text).feedSeparator();
  return { id, fields, a: avalanche(fingerprint.a), b: avalanche(fingerprint.b) };
};

const lowWord = (value: Integer): number => (typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value)));
const highWord = (value: Integer): number => Math.floor(Number(value) / 2 ** 32);

/** Mixes a stream id into one 32-bit half (`lane`) of a content hash. */
const mixId = (lane: number, { ms, seq }: StreamId): number =>
  avalanche(avalanche(avalanche(lane ^ lowWord(ms)) ^ highWord(ms)) ^ lowWord(seq) ^ highWord(seq));

/**
 * The value of a Redis stream: entries in id order, and consumer groups. The key remains when the last entry is deleted, because later
 * entries must still get higher ids.
 */
export class Stream implements Collection {
  readonly type = 'stream';
  readonly staysEmpty = true;
  readonly encoding = 'stream';
  readonly #entries: CountedBTree<StoredEntry>;
  /** The id of the last entry ever added. */
  last: StreamId = FIRST_ID;
  bytes = 0;
  logicalBytes = 0;
  /** Number of entries ever added. */
  added: Integer = 0;
  /** The highest id that was deleted, not counting trimming. */
  deleted: StreamId = FIRST_ID;
  /** The consumer groups by name; most streams have none. A group in this map is never modified: see `changeGroup`. */
  #groups: NameMap<ConsumerGroup> | undefined;
  /**
   * `#a` and `#b` are the two 32-bit halves of a content hash, summed over the stream's entries and consumer groups. Replicas compare their
   * states by such hashes.
   */
  #a = 0;
  #b = 0;

  constructor(
    readonly owner: object,
    entries?: CountedBTree<StoredEntry>,
  ) {
    this.#entries = new CountedBTree(entries);
  }

  get size(): number {
    return this.#entries.size;
  }

  get a(): number {
    return (this.#a + mixId(mixId(lowWord(this.added), this.deleted), this.last)) | 0;
  }

  get b(): number {
    return this.#b;
  }

  /** The id of the first remaining entry; `FIRST_ID` if the stream is empty. */
  get first(): StreamId {
    return this.at(0)?.id ?? FIRST_ID;
  }

  /** Appends an entry, whose id must be greater than `last`. */
  add(entry: StreamEntry): void {
    const stored = toStoredEntry(entry);
    this.#entries.insert(this.size, stored);
    this.last = entry.id;
    this.added = plus(this.added, 1);
    this.#updateDigestAndSize(stored, 1);
  }

  /** Removes the entry at `index`, which must exist. */
  removeAt(index: number): void {
    this.#updateDigestAndSize(this.#entries.remove(index), -1);
  }

  at(index: number): StreamEntry | undefined {
    return this.#entries.at(index);
  }

  find(id: StreamId): StreamEntry | undefined {
    const found = this.at(this.countBefore(id));
    return found !== undefined && !isBefore(id, found.id) ? found : undefined;
  }

  countBefore(id: StreamId): number {
    return this.#entries.countWhile((entry) => isBefore(entry.id, id));
  }

  /** Yields the stream's entries in id order, from index `from` up to, but excluding, index `to`; see `CountedBTree.items`. */
  entries(from?: number, to?: number): Iterable<StreamEntry> {
    return this.#entries.items(from, to);
  }

  backwards(from?: number, to?: number): Iterable<StreamEntry> {
    return this.#entries.backwards(from, to);
  }

  /** Returns the consumer groups, sorted by name. */
  groups(): readonly (readonly [name: string, group: ConsumerGroup])[] {
    return this.#groups?.sorted() ?? [];
  }

  get groupCount(): number {
    return this.#groups?.size ?? 0;
  }

  group(name: string): ConsumerGroup | undefined {
    return this.#groups?.get(name);
  }

  setGroup(name: string, group: ConsumerGroup | undefined): void {
    this.#groups ??= new NameMap();
    const previous = this.#groups.set(name, group);
    if (previous !== undefined) this.#updateGroupDigest(name, previous, -1);
    if (group !== undefined) this.#updateGroupDigest(name, group, 1);
  }

  /** Replaces an existing group with a copy that `work` has modified. */
  changeGroup<T>(name: string, work: (group: ConsumerGroup) => T): T {
    const group = this.group(name)!.mutableCopy();
    const result = work(group);
    this.setGroup(name, group);
    return result;
  }

  mutableCopy(owner: object): Stream {
    const stream = new Stream(owner, this.#entries);
    stream.#groups = this.#groups && new NameMap(this.#groups);
    stream.last = this.last;
    stream.bytes = this.bytes;
    stream.logicalBytes = this.logicalBytes;
    stream.added = this.added;
    stream.deleted = this.deleted;
    stream.#a = this.#a;
    stream.#b = this.#b;
    return stream;
  }

  #updateGroupDigest(name: string, group: ConsumerGroup, sign: 1 | -1): void {
    this.logicalBytes += sign * (OVERHEAD_BYTES.consumerGroup + name.length + group.logicalBytes);
    const { a, b } = fingerprint.start(name);
    this.#a = (this.#a + sign * avalanche(a ^ group.a)) | 0;
    this.#b = (this.#b + sign * avalanche(b ^ group.b)) | 0;
  }

  #updateDigestAndSize({ fields, a, b }: StoredEntry, sign: 1 | -1): void {
    for (const { length } of fields) {
      chargeWrite(length);
      this.bytes += sign * length;
      this.logicalBytes += sign * (OVERHEAD_BYTES.element + length);
    }
    this.logicalBytes += sign * OVERHEAD_BYTES.streamItem;
    this.#a = (this.#a + sign * a) | 0;
    this.#b = (this.#b + sign * b) | 0;
  }
}
