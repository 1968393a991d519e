import type { ActorId } from '../actor-id.js';
import type { HistoryChange, HistoryRange, StoredEntry } from './commands.js';

/** Consecutive entries. Trimming replaces a page, and appending only extends it, so that snapshots can share it. */
interface Page {
  /** The number of the first entry. */
  readonly first: number;
  readonly entries: StoredEntry[];
  bytes: number;
}

interface StoredHistory {
  range: HistoryRange;
  /** By the number of an entry, divided by `PAGE_ENTRIES`. */
  readonly pages: Map<number, Page>;
}

/** A part of a history in a snapshot. */
export type HistoryRow = readonly [actor: ActorId, range: HistoryRange, from: number, entries: readonly StoredEntry[]];

const PAGE_ENTRIES = 64;
/** The approximate memory that a history needs besides its name and entries. */
const HISTORY_OVERHEAD_BYTES = 600;
const ENTRY_OVERHEAD_BYTES = 32;
const NO_RANGES: readonly HistoryRange[] = [];

const pageIndexOf = (entry: number): number => Math.floor(entry / PAGE_ENTRIES);
const sizeOfEntries = (entries: readonly StoredEntry[]): number =>
  entries.reduce((sum, { length }) => sum + ENTRY_OVERHEAD_BYTES + length, 0);
const overheadOf = (actor: ActorId, name: string): number => HISTORY_OVERHEAD_BYTES + actor.length + name.length;
/** Returns the appended entries of a change that it does not also trim. */
const keptEntriesOf = ({ first, next, entries }: HistoryChange): readonly StoredEntry[] =>
  entries.slice(Math.max(0, entries.length - (next - first)));

/** Returns the size of the entries whose numbers are below `before`. */
const bytesBefore = ({ pages }: StoredHistory, before: number): number => {
  let bytes = 0;
  for (const page of pages.values()) {
    if (page.first + page.entries.length > before) return bytes + sizeOfEntries(page.entries.slice(0, Math.max(0, before - page.first)));
    bytes += page.bytes;
  }
  return bytes;
};

/** The histories of all actors. Only the commits of an actor change its histories, so its token guards them too. */
export class HistoryTable {
  bytes = 0;
  readonly #byActor = new Map<ActorId, Map<string, StoredHistory>>();

  rangesOf(actor: ActorId): readonly HistoryRange[] {
    const histories = this.#byActor.size > 0 ? this.#byActor.get(actor) : undefined;
    return histories === undefined ? NO_RANGES : Array.from(histories.values(), ({ range }) => range);
  }

  rangeOf(actor: ActorId, name: string): HistoryRange | undefined {
    return this.#byActor.get(actor)?.get(name)?.range;
  }

  /** Returns undefined if the entry is not stored, or if the history now has another id. */
  entryAt(actor: ActorId, { name, id }: Pick<HistoryRange, 'name' | 'id'>, number: number): StoredEntry | undefined {
    const history = this.#byActor.get(actor)?.get(name);
    const page = history?.range.id === id ? history.pages.get(pageIndexOf(number)) : undefined;
    return page?.entries[number - page.first];
  }

  bytesOf(actor: ActorId): number {
    let bytes = 0;
    for (const [name, history] of this.#byActor.get(actor) ?? [])
      bytes += overheadOf(actor, name) + bytesBefore(history, history.range.next);
    return bytes;
  }

  growthOf(actor: ActorId, change: HistoryChange): number {
    const history = this.#byActor.get(actor)?.get(change.name);
    return (
      sizeOfEntries(keptEntriesOf(change)) + (history === undefined ? overheadOf(actor, change.name) : -bytesBefore(history, change.first))
    );
  }

  apply(actor: ActorId, change: HistoryChange): void {
    const { entries: _, ...range } = change;
    const kept = keptEntriesOf(change);
    this.putRow([actor, range, change.next - kept.length, kept]);
  }

  /** Sets the range of a history, and appends entries from the number `from` on. */
  putRow([actor, range, from, entries]: HistoryRow): void {
    const history = this.#findOrCreate(actor, range);
    history.range = range;
    this.#trim(history);
    for (const [offset, entry] of entries.entries()) {
      const index = pageIndexOf(from + offset);
      let page = history.pages.get(index);
      if (page === undefined) history.pages.set(index, (page = { first: from + offset, entries: [], bytes: 0 }));
      page.entries.push(entry);
      page.bytes += ENTRY_OVERHEAD_BYTES + entry.length;
      this.bytes += ENTRY_OVERHEAD_BYTES + entry.length;
    }
  }

  deleteAll(actor: ActorId): void {
    this.bytes -= this.bytesOf(actor);
    this.#byActor.delete(actor);
  }

  /** Captures the histories now, and yields them later, in rows of at most one page. */
  allRows(): Iterable<HistoryRow> {
    const parts: [ActorId, HistoryRange, Page | undefined][] = [];
    for (const [actor, histories] of this.#byActor)
      for (const { range, pages } of histories.values()) {
        if (pages.size === 0) parts.push([actor, range, undefined]);
        for (const page of pages.values()) parts.push([actor, range, page]);
      }
    return (function* () {
      for (const [actor, range, page] of parts)
        yield [actor, range, page?.first ?? range.next, page?.entries.slice(0, range.next - page.first) ?? []];
    })();
  }

  #findOrCreate(actor: ActorId, range: HistoryRange): StoredHistory {
    let histories = this.#byActor.get(actor);
    if (histories === undefined) this.#byActor.set(actor, (histories = new Map()));
    let history = histories.get(range.name);
    if (history !== undefined) return history;
    histories.set(range.name, (history = { range, pages: new Map() }));
    this.bytes += overheadOf(actor, range.name);
    return history;
  }

  #trim({ range: { first }, pages }: StoredHistory): void {
    for (const [index, page] of pages) {
      if (page.first >= first) return;
      const entries = page.entries.slice(first - page.first);
      const bytes = sizeOfEntries(entries);
      this.bytes -= page.bytes - bytes;
      if (entries.length === 0) pages.delete(index);
      else pages.set(index, { first, entries, bytes });
    }
  }
}
