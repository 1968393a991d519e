import type { Collection } from '../collections/collection.js';
import { Sequence } from '../collections/sequence.js';
import { Fingerprint, mixed } from '../fingerprint.js';
import type { Group } from './group.js';
import { FIRST_ID, isBefore, type StreamId } from './ids.js';

export interface StreamEntry {
  readonly id: StreamId;
  /** Names and values, one after the other. */
  readonly fields: readonly string[];
}

/** With the lanes of its fingerprint. */
interface Kept extends StreamEntry {
  readonly a: number;
  readonly b: number;
}

const fingerprint = new Fingerprint();

const kept = ({ id, fields }: StreamEntry): Kept => {
  fingerprint.resume(spread(0, id), id.seq);
  for (const text of fields) fingerprint.feed(text).end();
  return { id, fields, a: mixed(fingerprint.a), b: mixed(fingerprint.b) };
};

/** Goes on with an id. `^` takes the lower 32 bits of a number. */
const spread = (lane: number, { ms, seq }: StreamId): number => {
  const low = mixed(lane ^ ms);
  return mixed(mixed(low ^ Math.floor(ms / 2 ** 32)) ^ seq ^ Math.floor(seq / 2 ** 32));
};

/** What a stream holds, in the order of ids. It stays when its last entry goes, since no later one may have an earlier id. */
export class Stream implements Collection {
  readonly type = 'stream';
  readonly staysEmpty = true;
  readonly encoding = 'stream';
  readonly #entries: Sequence<Kept>;
  /** Of the last entry that it ever had. */
  last: StreamId = FIRST_ID;
  bytes = 0;
  /** How many entries it ever had. */
  added = 0;
  /** The last id that was deleted, other than from the beginning on. */
  deleted: StreamId = FIRST_ID;
  /** By name; most streams have none. */
  #groups: Map<string, Group> | undefined;
  #a = 0;
  #b = 0;

  constructor(
    readonly owner: object,
    entries?: Sequence<Kept>,
  ) {
    this.#entries = new Sequence(entries);
  }

  get size(): number {
    return this.#entries.size;
  }

  get a(): number {
    let a = this.#a + spread(spread(this.added | 0, this.deleted), this.last);
    if (this.#groups !== undefined) for (const [name, group] of this.#groups) a += mixed(fingerprint.start(name).a ^ group.a);
    return a | 0;
  }

  get b(): number {
    let b = this.#b;
    if (this.#groups !== undefined) for (const [name, group] of this.#groups) b += mixed(fingerprint.start(name).b ^ group.b);
    return b | 0;
  }

  /** Of the first entry that there is; `FIRST_ID` if there is none. */
  get first(): StreamId {
    return this.at(0)?.id ?? FIRST_ID;
  }

  /** Its id must come after `last`. */
  add(entry: StreamEntry): void {
    const own = kept(entry);
    this.#entries.insert(this.size, own);
    this.last = entry.id;
    this.added++;
    this.#count(own, 1);
  }

  /** There must be one. */
  removeAt(index: number): void {
    this.#count(this.#entries.remove(index), -1);
  }

  at(index: number): StreamEntry | undefined {
    return this.#entries.at(index);
  }

  find(id: StreamId): StreamEntry | undefined {
    const found = this.at(this.countBefore(id));
    return found !== undefined && !isBefore(id, found.id) ? found : undefined;
  }

  /** How many entries come before this id. */
  countBefore(id: StreamId): number {
    return this.#entries.countWhile((entry) => isBefore(entry.id, id));
  }

  /** See `Sequence`. */
  entries(from?: number, to?: number): Iterable<StreamEntry> {
    return this.#entries.items(from, to);
  }

  backwards(from?: number, to?: number): Iterable<StreamEntry> {
    return this.#entries.backwards(from, to);
  }

  /** By their names. */
  groups(): readonly (readonly [name: string, group: Group])[] {
    return [...(this.#groups ?? [])].sort(([one], [other]) => (one < other ? -1 : 1));
  }

  group(name: string): Group | undefined {
    return this.#groups?.get(name);
  }

  setGroup(name: string, group: Group | undefined): void {
    this.#groups ??= new Map();
    if (group === undefined) this.#groups.delete(name);
    else this.#groups.set(name, group);
  }

  successor(owner: object): Stream {
    const stream = new Stream(owner, this.#entries);
    stream.#groups = this.#groups && new Map(Array.from(this.#groups, ([name, group]) => [name, group.successor()]));
    stream.last = this.last;
    stream.bytes = this.bytes;
    stream.added = this.added;
    stream.deleted = this.deleted;
    stream.#a = this.#a;
    stream.#b = this.#b;
    return stream;
  }

  #count({ fields, a, b }: Kept, sign: 1 | -1): void {
    for (const { length } of fields) this.bytes += sign * length;
    this.#a = (this.#a + sign * a) | 0;
    this.#b = (this.#b + sign * b) | 0;
  }
}
