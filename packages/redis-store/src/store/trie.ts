import { hasLegacyRules } from './behaviour-version.js';
import { MAX_PAGE_BYTES, MAX_SCAN_COUNT } from './limits.js';
import { chargeSteps } from './work-counter.js';

/** An entry of a `Trie`. It is immutable: a write creates a new one. */
export interface Item {
  readonly key: string;
  /** The key's 32-bit hash, which determines its position in the trie and in SCAN's order. */
  readonly hash: number;
}

export interface Page<T> {
  readonly entries: T[];
  /** The cursor at which the next page starts; 0 after the last page. */
  readonly next: number;
}

/**
 * A function that returns one page of a scan, like `Trie.page`: entries from hash `from` on, until there are `count` or their keys total
 * `bytes`.
 */
type PageOf<T> = (from: number, count: number, bytes: number) => Page<T>;

/**
 * The work that a scan counts against a script's step limit, per page and per returned entry. Entries that are read but not returned are
 * free, because their number depends on the trie's layout, which differs between replicas.
 */
const [PAGE_STEPS, ENTRY_STEPS] = [300, 30];

interface PageOptions<T> {
  readonly counts?: (entry: T) => boolean;
  readonly bytesOf?: (entry: T) => number;
}

/**
 * Returns a page of a scan whose order and boundaries depend only on the entries, not on the order of earlier writes. Replicas need that,
 * because a script may depend on the order. Omits entries that `counts` rejects. A page with a finite `count` has at most `MAX_PAGE_BYTES`,
 * unless all its entries share one hash.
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
  // Keys with equal hashes stay in one page, because the cursor is a hash.
  while (end > 0 && end < found.length && found[end]!.hash === found[end - 1]!.hash) end++;
  chargeSteps(PAGE_STEPS + ENTRY_STEPS * Math.max(wanted, end));
  return end === found.length ? { entries: found, next: 0 } : { entries: found.slice(0, end), next: found[end]!.hash >>> 0 };
};

/** Returns a page of a small collection: all its elements, as in Redis, unless their `bytes` are too many for one page. */
export const smallCollectionPage = <T extends Item>(all: T[], bytes: number, from: number, options?: PageOptions<T>): Page<T> =>
  bytes <= MAX_PAGE_BYTES || hasLegacyRules()
    ? { entries: all, next: 0 }
    : ordered(() => ({ entries: all.filter(({ hash }) => hash >>> 0 >= from), next: 0 }), from, all.length, options);

const byHashAndKey = (x: Item, y: Item): number => (x.hash >>> 0) - (y.hash >>> 0) || (x.key < y.key ? -1 : 1);

const BITS_PER_LEVEL = 5;
const ROOT_SHIFT = 32 - BITS_PER_LEVEL;
/**
 * The bit shift that selects a hash's child at the deepest level of the trie. Leaves at that level are never split, because almost all bits
 * of the hash are used up.
 */
const DEEPEST_SHIFT = ROOT_SHIFT - 5 * BITS_PER_LEVEL;
const MAX_LEAF_ENTRIES = 16;

class Branch<T> {
  constructor(
    readonly edition: number,
    readonly children: (Branch<T> | Leaf<T> | undefined)[],
    /** Number of entries below this branch. */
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

const emptyBranch = <T>(edition: number): Branch<T> => new Branch(edition, new Array(1 << BITS_PER_LEVEL).fill(undefined), 0);

/**
 * A copy-on-write hash trie of keys: 32-way branches that consume five bits per level from the top, over leaves of up to 16 entries.
 * - It grows one leaf at a time, so no write ever waits for a rehash.
 * - Freezing takes constant time: each node records the trie version that created it, and a write copies the older nodes along its path.
 * - A scan in hash order can stop at any hash and resume from there, after any writes and at any replica.
 */
export class Trie<T extends Item> {
  #edition: number;
  #root: Branch<T>;

  /** Starts with the contents of `source`, in constant time. `source` must not be modified afterwards. */
  constructor(source?: Trie<T>) {
    this.#edition = source === undefined ? 0 : source.#edition + 1;
    this.#root = source === undefined ? emptyBranch(0) : source.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  get(key: string, hash: number): T | undefined {
    let node: Branch<T> | Leaf<T> | undefined = this.#root;
    for (let shift = ROOT_SHIFT; node instanceof Branch; shift -= BITS_PER_LEVEL) node = node.children[(hash >>> shift) & 31];
    if (node === undefined) return undefined;
    const index = indexOf(node.entries, key, hash);
    return index < 0 ? undefined : node.entries[index];
  }

  /** Returns the entry at this zero-based position in the order of `sorted` (by hash, then by key). */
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

  /**
   * Yields all entries by hash, then by key, so the order does not depend on the history of the trie. The trie must not change during the
   * iteration.
   */
  *sorted(): Generator<T> {
    const stack: (Branch<T> | Leaf<T>)[] = [this.#root];
    for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
      if (node instanceof Leaf) yield* node.entries.toSorted(byHashAndKey);
      else for (const child of node.children.toReversed()) if (child !== undefined && child.size > 0) stack.push(child);
    }
  }

  /** Inserts or replaces an entry. Returns the previous entry of its key. */
  set(entry: T): T | undefined {
    let branch = (this.#root = this.#writableBranch(this.#root));
    for (let shift = ROOT_SHIFT; ; shift -= BITS_PER_LEVEL) {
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
        if (index >= 0 || entries.length < MAX_LEAF_ENTRIES || shift === DEEPEST_SHIFT) {
          const leaf = this.#writableLeaf(child);
          branch.children[slot] = leaf;
          if (index < 0) {
            leaf.entries.push(entry);
            this.#countAdded(entry.hash);
            return undefined;
          }
          const previous = leaf.entries[index];
          leaf.entries[index] = entry;
          return previous;
        }
      }
      const below = child instanceof Leaf ? this.#split(child, shift - BITS_PER_LEVEL) : this.#writableBranch(child);
      branch.children[slot] = below;
      branch = below;
    }
  }

  /** Deletes a key, and returns its entry. Empty branches are kept: they are few, and the keys may come back. */
  delete(key: string, hash: number): T | undefined {
    if (this.get(key, hash) === undefined) return undefined;
    let branch = (this.#root = this.#writableBranch(this.#root));
    for (let shift = ROOT_SHIFT; ; shift -= BITS_PER_LEVEL) {
      const slot = (hash >>> shift) & 31;
      const child = branch.children[slot]!;
      branch.size--;
      if (child instanceof Branch) {
        branch = branch.children[slot] = this.#writableBranch(child);
        continue;
      }
      const leaf = this.#writableLeaf(child);
      const index = indexOf(leaf.entries, key, hash);
      const [previous] = leaf.entries.splice(index, 1);
      branch.children[slot] = leaf.entries.length === 0 ? undefined : leaf;
      return previous;
    }
  }

  /** Returns a view of all entries that later writes do not affect. */
  freeze(): Iterable<T> {
    this.#edition++;
    const root = this.#root;
    return { [Symbol.iterator]: () => entriesBelow(root) };
  }

  /**
   * Returns entries from hash `from` on, leaf by leaf in hash order, until there are `count` or their keys total `bytes`. A leaf is never
   * split across pages.
   */
  page(from: number, count: number, bytes: number): Page<T> {
    const entries: T[] = [];
    let keyBytes = 0;
    const visit = (branch: Branch<T>, shift: number, base: number): number => {
      const width = 2 ** shift;
      for (let slot = Math.max(0, Math.floor((from - base) / width)); slot < 32; slot++) {
        const child = branch.children[slot];
        const start = base + slot * width;
        if (child instanceof Branch) {
          if (child.size === 0) continue;
          const next = visit(child, shift - BITS_PER_LEVEL, start);
          if (next > 0) return next;
        } else if (child !== undefined) {
          for (const entry of child.entries) {
            if (entry.hash >>> 0 < from) continue;
            entries.push(entry);
            keyBytes += entry.key.length;
          }
          if (entries.length >= count || keyBytes >= bytes) return start + width;
        }
      }
      return 0;
    };
    return { entries, next: visit(this.#root, ROOT_SHIFT, 0) % 2 ** 32 };
  }

  /**
   * After an insert, increments the entry count of each branch on the path to `hash`. The caller must already have copied any of those
   * branches that a snapshot view shares.
   */
  #countAdded(hash: number): void {
    let node: Branch<T> | Leaf<T> | undefined = this.#root;
    for (let shift = ROOT_SHIFT; node instanceof Branch; shift -= BITS_PER_LEVEL) {
      node.size++;
      node = node.children[(hash >>> shift) & 31];
    }
  }

  #writableBranch(branch: Branch<T>): Branch<T> {
    return branch.edition === this.#edition ? branch : new Branch(this.#edition, branch.children.slice(), branch.size);
  }

  #writableLeaf(leaf: Leaf<T>): Leaf<T> {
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
