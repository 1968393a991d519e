import { MAX_PAGE_BYTES, MAX_SCAN_COUNT } from './limits.js';
import { hasLegacyRules } from './rules.js';
import { chargeSteps } from './work.js';

/** What a trie holds. Never changed: a write makes a new one. */
export interface Item {
  readonly key: string;
  /** 32 bits; the key's place in the trie and in SCAN's order. */
  readonly hash: number;
}

/** One page of a walk. */
export interface Page<T> {
  readonly entries: T[];
  /** Where the next page begins; 0 after the last. */
  readonly next: number;
}

/** What `Trie.page` is; see there. */
type PageOf<T> = (from: number, count: number, bytes: number) => Page<T>;

/** A page reads and sorts more entries than it returns. How many depends on the layout, which must not affect the charge. */
const [PAGE_STEPS, ENTRY_STEPS] = [300, 30];

interface PageOptions<T> {
  readonly counts?: (entry: T) => boolean;
  readonly bytesOf?: (entry: T) => number;
}

/**
 * The same as `pageOf` in an order, and with ends of pages, that depend on nothing but what is there, and not on how it came about: for
 * what runs in the log, where a script may go by the order. Leaves out what does not count. A page with a finite `count` has at most
 * `MAX_PAGE_BYTES`, or a single hash.
 */
export const ordered = <T extends Item>(
  pageOf: PageOf<T>,
  from: number,
  count: number,
  { counts = () => true, bytesOf = ({ key }) => key.length }: PageOptions<T> = {},
): Page<T> => {
  const found: T[] = [];
  let next = from;
  do {
    const page = pageOf(next, Math.min(count, MAX_SCAN_COUNT), Number.POSITIVE_INFINITY);
    for (const entry of page.entries) if (counts(entry)) found.push(entry);
    next = page.next;
  } while (next !== 0 && found.length <= count);
  found.sort(byHashAndKey);
  const wanted = Math.min(count, found.length);
  let end = wanted;
  if (Number.isFinite(count) && !hasLegacyRules()) {
    let bytes = 0;
    const tooLarge = found.findIndex((entry) => (bytes += bytesOf(entry)) > MAX_PAGE_BYTES);
    if (tooLarge >= 0) end = Math.min(end, Math.max(1, tooLarge));
  }
  // Keys of one hash stay together, since the next page begins with a hash.
  while (end > 0 && end < found.length && found[end]!.hash === found[end - 1]!.hash) end++;
  chargeSteps(PAGE_STEPS + ENTRY_STEPS * Math.max(wanted, end));
  return end === found.length ? { entries: found, next: 0 } : { entries: found.slice(0, end), next: found[end]!.hash >>> 0 };
};

/** A page of a collection with few elements: all of them, as in Redis, unless they have too many `bytes` for one page. */
export const pageOfFew = <T extends Item>(all: T[], bytes: number, from: number, options?: PageOptions<T>): Page<T> =>
  bytes <= MAX_PAGE_BYTES || hasLegacyRules()
    ? { entries: all, next: 0 }
    : ordered(() => ({ entries: all.filter(({ hash }) => hash >>> 0 >= from), next: 0 }), from, all.length, options);

const byHashAndKey = (x: Item, y: Item): number => (x.hash >>> 0) - (y.hash >>> 0) || (x.key < y.key ? -1 : 1);

const BITS = 5;
const TOP = 32 - BITS;
/** At this level a leaf takes all comers: their hashes are as good as equal. */
const DEEPEST = TOP - 5 * BITS;
const LEAF_SIZE = 16;

class Branch<T> {
  constructor(
    readonly edition: number,
    readonly children: (Branch<T> | Leaf<T> | undefined)[],
    /** Entries below this branch. */
    public size: number,
  ) {}
}

class Leaf<T> {
  constructor(
    readonly edition: number,
    readonly entries: T[],
  ) {}

  get size(): number {
    return this.entries.length;
  }
}

const emptyBranch = <T>(edition: number): Branch<T> => new Branch(edition, new Array(1 << BITS).fill(undefined), 0);

/**
 * The keys, by hash: a trie of 32-way branches, five bits a level from the top, over leaves of up to 16 entries.
 *
 * - It grows a leaf at a time, so no write ever waits for a rehash.
 * - Freezing costs nothing: nodes carry the edition that made them, and a write copies those of an older edition on its way down.
 * - A walk in hash order can stop at any hash and go on from there, whatever was written meanwhile and at whichever replica.
 */
export class Trie<T extends Item> {
  #edition: number;
  #root: Branch<T>;

  /** Holds the same as `before`, at no cost. That one must not be written any more. */
  constructor(before?: Trie<T>) {
    this.#edition = before === undefined ? 0 : before.#edition + 1;
    this.#root = before === undefined ? emptyBranch(0) : before.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  get(key: string, hash: number): T | undefined {
    let node: Branch<T> | Leaf<T> | undefined = this.#root;
    for (let shift = TOP; node instanceof Branch; shift -= BITS) node = node.children[(hash >>> shift) & 31];
    if (node === undefined) return undefined;
    const index = indexOf(node.entries, key, hash);
    return index < 0 ? undefined : node.entries[index];
  }

  /** The entry with this rank in the order of `sorted`. */
  at(rank: number): T | undefined {
    if (rank < 0 || rank >= this.size) return undefined;
    let node: Branch<T> | Leaf<T> = this.#root;
    let skip = rank;
    while (node instanceof Branch) {
      const children: Branch<T>['children'] = node.children;
      let slot = 0;
      for (; skip >= (children[slot]?.size ?? 0); slot++) skip -= children[slot]?.size ?? 0;
      node = children[slot]!;
    }
    return node.entries.toSorted(byHashAndKey)[skip];
  }

  /** All entries by hash, then by key: the order does not depend on the history of the trie. The trie must not change during the iteration. */
  *sorted(): Generator<T> {
    const stack: (Branch<T> | Leaf<T>)[] = [this.#root];
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      if (node instanceof Leaf) yield* node.entries.toSorted(byHashAndKey);
      else for (const child of node.children.toReversed()) if (child !== undefined && child.size > 0) stack.push(child);
    }
  }

  /** Puts the entry in its key's place; returns what was there. */
  set(entry: T): T | undefined {
    let branch = (this.#root = this.#owned(this.#root));
    for (let shift = TOP; ; shift -= BITS) {
      const slot = (entry.hash >>> shift) & 31;
      const child = branch.children[slot];
      if (child === undefined) {
        branch.children[slot] = new Leaf(this.#edition, [entry]);
        this.#countAdded(entry.hash);
        return undefined;
      }
      if (child instanceof Leaf) {
        const { entries } = child;
        const index = indexOf(entries, entry.key, entry.hash);
        if (index >= 0 || entries.length < LEAF_SIZE || shift === DEEPEST) {
          const own = this.#ownedLeaf(child);
          branch.children[slot] = own;
          if (index < 0) {
            own.entries.push(entry);
            this.#countAdded(entry.hash);
            return undefined;
          }
          const previous = own.entries[index];
          own.entries[index] = entry;
          return previous;
        }
      }
      const below = child instanceof Leaf ? this.#split(child, shift - BITS) : this.#owned(child);
      branch.children[slot] = below;
      branch = below;
    }
  }

  /** Returns what was there. Branches stay: they are few, and the keys may come back. */
  delete(key: string, hash: number): T | undefined {
    if (this.get(key, hash) === undefined) return undefined;
    let branch = (this.#root = this.#owned(this.#root));
    for (let shift = TOP; ; shift -= BITS) {
      const slot = (hash >>> shift) & 31;
      const child = branch.children[slot]!;
      branch.size--;
      if (child instanceof Branch) {
        branch = branch.children[slot] = this.#owned(child);
        continue;
      }
      const own = this.#ownedLeaf(child);
      const index = indexOf(own.entries, key, hash);
      const [previous] = own.entries.splice(index, 1);
      branch.children[slot] = own.entries.length === 0 ? undefined : own;
      return previous;
    }
  }

  /** All entries as they are now, whatever is written later. */
  freeze(): Iterable<T> {
    this.#edition++;
    const root = this.#root;
    return { [Symbol.iterator]: () => entriesBelow(root) };
  }

  /** Entries from hash `from` on, in the order of hashes, until there are `count` or their keys make `bytes`; a leaf is never divided. */
  page(from: number, count: number, bytes: number): Page<T> {
    const entries: T[] = [];
    let weight = 0;
    const visit = (branch: Branch<T>, shift: number, base: number): number => {
      const width = 2 ** shift;
      for (let slot = Math.max(0, Math.floor((from - base) / width)); slot < 32; slot++) {
        const child = branch.children[slot];
        const start = base + slot * width;
        if (child instanceof Branch) {
          if (child.size === 0) continue;
          const next = visit(child, shift - BITS, start);
          if (next > 0) return next;
        } else if (child !== undefined) {
          for (const entry of child.entries) {
            if (entry.hash >>> 0 < from) continue;
            entries.push(entry);
            weight += entry.key.length;
          }
          if (entries.length >= count || weight >= bytes) return start + width;
        }
      }
      return 0;
    };
    return { entries, next: visit(this.#root, TOP, 0) % 2 ** 32 };
  }

  /** The branches on the path to `hash` must belong to this edition. */
  #countAdded(hash: number): void {
    let node: Branch<T> | Leaf<T> | undefined = this.#root;
    for (let shift = TOP; node instanceof Branch; shift -= BITS) {
      node.size++;
      node = node.children[(hash >>> shift) & 31];
    }
  }

  #owned(branch: Branch<T>): Branch<T> {
    return branch.edition === this.#edition ? branch : new Branch(this.#edition, branch.children.slice(), branch.size);
  }

  #ownedLeaf(leaf: Leaf<T>): Leaf<T> {
    return leaf.edition === this.#edition ? leaf : new Leaf(this.#edition, leaf.entries.slice());
  }

  #split(leaf: Leaf<T>, shift: number): Branch<T> {
    const branch = emptyBranch<T>(this.#edition);
    branch.size = leaf.size;
    for (const entry of leaf.entries) {
      const slot = (entry.hash >>> shift) & 31;
      const child = branch.children[slot];
      if (child instanceof Leaf) child.entries.push(entry);
      else branch.children[slot] = new Leaf(this.#edition, [entry]);
    }
    return branch;
  }
}

/** -1 if it is not there. */
const indexOf = (entries: readonly Item[], key: string, hash: number): number => {
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i]!;
    if (entry.hash === hash && entry.key === key) return i;
  }
  return -1;
};

function* entriesBelow<T>(root: Branch<T>): Iterator<T> {
  const stack: (Branch<T> | Leaf<T>)[] = [root];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node instanceof Leaf) yield* node.entries;
    else for (const child of node.children) if (child !== undefined) stack.push(child);
  }
}
