import type { Collection } from './collections/collection.js';
import { CountedBTree } from './collections/counted-b-tree.js';
import { avalanche, Fingerprint } from './fingerprint.js';
import { chargeAllocation } from './memory/allocation-limit.js';
import { OVERHEAD_BYTES } from './memory/logical-size.js';
import { chargeBytes, chargeWrite } from './work-counter.js';

/**
 * Size in bytes of each page of a `PagedString`. It affects the hash by which replicas compare their states, so all must use the same size.
 */
const PAGE_BYTES = 512;

const fingerprint = new Fingerprint();

/** The read-only interface that plain and paged strings share. */
export type StringView = Pick<string, 'length' | 'slice'>;

/**
 * A long string value, stored in copy-on-write pages once APPEND, SETBIT or SETRANGE has modified it. A write copies and rehashes only the
 * pages that it touches.
 */
export class PagedString implements Collection, StringView {
  readonly type = 'string';
  readonly staysEmpty = false;
  readonly encoding = 'raw';
  /** The string's contents, split into pages of `PAGE_BYTES` bytes. Only the last page may be shorter. */
  readonly #pages: CountedBTree<string>;
  a = 0;
  b = 0;
  bytes = 0;

  constructor(
    readonly owner: object,
    pages?: CountedBTree<string>,
  ) {
    this.#pages = new CountedBTree(pages);
  }

  static of(text: string): PagedString {
    const paged = new PagedString({});
    paged.write(0, text);
    chargeAllocation(paged.logicalBytes);
    return paged;
  }

  /** Number of fixed-size pages in which the string is stored. Its length is `bytes`. */
  get size(): number {
    return this.#pages.size;
  }

  get logicalBytes(): number {
    return this.bytes + OVERHEAD_BYTES.element * this.size;
  }

  get length(): number {
    return this.bytes;
  }

  pages(): Iterable<string> {
    return this.#pages.items();
  }

  /** Returns the bytes from `from` up to `to` as a plain string, reading only the pages that hold them. Neither bound may be negative. */
  slice(from = 0, to = this.bytes): string {
    const first = Math.floor(from / PAGE_BYTES);
    const start = first * PAGE_BYTES;
    const text = [...this.#pages.items(first, Math.ceil(to / PAGE_BYTES))].join('');
    chargeBytes(text.length >> 1);
    return text.slice(from - start, to - start);
  }

  /** Overwrites the bytes from `offset` on. Zero bytes fill a gap between the end and `offset`. */
  write(offset: number, text: string): void {
    const from = Math.min(offset, this.bytes);
    const patch = '\0'.repeat(offset - from) + text;
    for (let done = 0; done < patch.length;) {
      const [index, within] = [Math.floor((from + done) / PAGE_BYTES), (from + done) % PAGE_BYTES];
      const part = patch.slice(done, done + PAGE_BYTES - within);
      const page = this.#pages.at(index) ?? '';
      // Copy the page, because a slice would keep all of `patch` in memory.
      this.#setPage(index, Buffer.from(page.slice(0, within) + part + page.slice(within + part.length), 'latin1').toString('latin1'));
      done += part.length;
    }
  }

  mutableCopy(owner: object): PagedString {
    return Object.assign(new PagedString(owner, this.#pages), { a: this.a, b: this.b, bytes: this.bytes });
  }

  #setPage(index: number, page: string): void {
    const previous = this.#pages.at(index);
    if (previous === undefined) this.#pages.insert(index, page);
    else {
      this.#pages.replace(index, page);
      this.#updateDigestAndSize(index, previous, -1);
    }
    this.#updateDigestAndSize(index, page, 1);
  }

  #updateDigestAndSize(index: number, page: string, sign: 1 | -1): void {
    chargeWrite(page.length);
    const { a, b } = fingerprint.start(String(index)).feed(page);
    this.bytes += sign * page.length;
    this.a = (this.a + sign * avalanche(a)) | 0;
    this.b = (this.b + sign * avalanche(b)) | 0;
  }
}

export const viewOf = (value: string | Collection | undefined): StringView | undefined =>
  typeof value === 'string' || value instanceof PagedString ? value : undefined;
