import { batchesOf } from '../encoding/batches.js';
import type { HistoryRange, StoredEntry } from './commands.js';
import { numberKey } from './file/row-encoding.js';
import type { CapturedChanges, Change, RowFile } from './file/row-file.js';
import type { RowReader } from './file/row-reader.js';
import { STORE_LIMITS } from './limits.js';
import type { FileHolder } from './row-table.js';

/** Consecutive entries. Trimming replaces a page, and appending only extends it, so that snapshots can share it. */
interface Page {
  /** The number and the offset of the first entry. */
  readonly first: number;
  readonly offset: number;
  readonly entries: StoredEntry[];
}

type EntryRow = readonly [entry: StoredEntry, offset: number];

const ENTRY_OVERHEAD_BYTES = 32;
/** The approximate memory that records a removal. */
const REMOVAL_BYTES = 40;

const pageIndexOf = (entry: number): number => Math.floor(entry / STORE_LIMITS.entriesPerPage);
const keyOf = (serial: number, number: number): string => `e${numberKey(serial)}${numberKey(number)}`;
const sizeOfEntry = ({ length }: StoredEntry): number => ENTRY_OVERHEAD_BYTES + length;
export const sizeOfEntries = (entries: readonly StoredEntry[]): number => entries.reduce((sum, entry) => sum + sizeOfEntry(entry), 0);

/**
 * The entries of all histories. The newest ones of a history are in memory, and the others in the file, if there is one. An entry's offset
 * is the size of all earlier entries of its history, so that trimming any number of them needs one lookup.
 */
export class EntryTable {
  #pageBytes = 0;
  /** By the serial of a history, and by the number of an entry divided by `entriesPerPage`. */
  readonly #pages = new Map<number, Map<number, Page>>();
  /** By the serial of a history, the number before which the file has yet to drop its entries. */
  readonly #removals = new Map<number, number>();

  constructor(private readonly holder: FileHolder) {}

  get residentBytes(): number {
    return this.#pageBytes + this.#removals.size * REMOVAL_BYTES;
  }

  /** The entry must exist. */
  entryAt(serial: number, number: number): StoredEntry {
    const page = this.#pageWith(serial, number);
    return page === undefined ? this.#read(serial, number)[0] : (page.entries[number - page.first] as StoredEntry);
  }

  /** The entry must exist. */
  offsetAt(serial: number, number: number): number {
    const page = this.#pageWith(serial, number);
    return page === undefined ? this.#read(serial, number)[1] : page.offset + sizeOfEntries(page.entries.slice(0, number - page.first));
  }

  /** `from` and `offset` are those of the first of the entries. */
  append(serial: number, from: number, offset: number, entries: readonly StoredEntry[]): void {
    let [number, end] = [from, offset];
    for (const entry of entries) {
      const pages = this.#pages.getOrInsertComputed(serial, () => new Map());
      const page = pages.getOrInsertComputed(pageIndexOf(number), () => ({ first: number, offset: end, entries: [] }));
      page.entries.push(entry);
      number++;
      end += sizeOfEntry(entry);
    }
    this.#pageBytes += end - offset;
  }

  removeBefore(serial: number, number: number): void {
    this.#dropBefore(serial, number);
    if (this.holder.file !== undefined) this.#removals.set(serial, number);
  }

  /** Captures the entries now. The result lists those of a history, in parts of at most one page. */
  capture(pinned: RowReader | undefined): (serial: number, range: HistoryRange) => Iterable<readonly [number, readonly StoredEntry[]]> {
    const resident = new Map<number, readonly Page[]>();
    for (const [serial, pages] of this.#pages) resident.set(serial, [...pages.values()]);
    return function* (serial, { first, next }) {
      const pages = resident.get(serial) ?? [];
      const end = pages[0]?.first ?? next;
      let from = first;
      if (pinned !== undefined && from < end) {
        for (const rows of batchesOf(pinned.range(keyOf(serial, from), keyOf(serial, end)), () => 1, STORE_LIMITS.entriesPerPage)) {
          yield [from, rows.map(([, [entry]]) => entry)];
          from += rows.length;
        }
        if (from !== end) pinned.fail(new Error('a history lacks entries'));
      }
      for (const page of pages) yield [page.first, page.entries.slice(0, next - page.first)];
    };
  }

  captureChanges(): CapturedChanges {
    const removals = [...this.#removals];
    const captured: (readonly [serial: number, page: Page, count: number])[] = [];
    for (const [serial, pages] of this.#pages) for (const page of pages.values()) captured.push([serial, page, page.entries.length]);
    return (onlyPending) => this.#changesOf(removals, captured, onlyPending);
  }

  *#changesOf(
    removals: readonly (readonly [serial: number, before: number])[],
    pages: readonly (readonly [serial: number, page: Page, count: number])[],
    onlyPending: boolean,
  ): Iterable<Change> {
    for (const [serial, before] of removals) {
      const onWritten = (): unknown => this.#removals.get(serial) === before && this.#removals.delete(serial);
      if (!onlyPending || this.#removals.has(serial)) yield { key: keyOf(serial, 0), end: keyOf(serial, before), onWritten };
    }
    for (const [serial, page, count] of pages) {
      const end = page.first + count;
      let { offset } = page;
      for (let number = page.first; number < end; number++) {
        const entry = page.entries[number - page.first] as StoredEntry;
        const onWritten = number === end - 1 ? () => this.#dropBefore(serial, end) : undefined;
        if (!onlyPending || this.#pageWith(serial, number) !== undefined)
          yield { key: keyOf(serial, number), row: [entry, offset], onWritten };
        offset += sizeOfEntry(entry);
      }
    }
  }

  #pageWith(serial: number, number: number): Page | undefined {
    const page = this.#pages.get(serial)?.get(pageIndexOf(number));
    return page !== undefined && number >= page.first ? page : undefined;
  }

  #read(serial: number, number: number): EntryRow {
    const { reader } = this.holder.file as RowFile;
    return (reader.get(keyOf(serial, number)) as EntryRow | undefined) ?? reader.fail(new Error('a history lacks an entry'));
  }

  #dropBefore(serial: number, first: number): void {
    const pages = this.#pages.get(serial);
    if (pages === undefined) return;
    for (const [index, page] of pages) {
      if (page.first >= first) return;
      const entries = page.entries.slice(first - page.first);
      const dropped = sizeOfEntries(page.entries) - sizeOfEntries(entries);
      this.#pageBytes -= dropped;
      if (entries.length === 0) pages.delete(index);
      else pages.set(index, { first, offset: page.offset + dropped, entries });
    }
    if (pages.size === 0) this.#pages.delete(serial);
  }
}
