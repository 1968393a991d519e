import type { Collection } from '../collections/collection.js';
import { CountedBTree } from '../collections/counted-b-tree.js';
import { avalanche, Fingerprint } from '../fingerprint.js';
import { OVERHEAD_BYTES } from '../memory/logical-size.js';
import { type Item, ordered, type Page, smallCollectionPage, Trie } from '../trie.js';
import { chargeBytes, chargeReads, chargeWrite } from '../work-counter.js';

/** A member with its score. It is immutable: a write creates a new one. */
export interface ScoredMember extends Item {
  readonly score: number;
}

/** Max size of a set whose members are found by linear search. Larger sets use a trie. */
const MAX_LINEAR_SEARCH_MEMBERS = 32;
const MAX_LISTPACK_ENTRIES = 128;
const MAX_LISTPACK_VALUE_BYTES = 64;

const fingerprint = new Fingerprint();

/** Scratch space for reading a score as two 32-bit words. */
const number = new Float64Array(1);
const halves = new Int32Array(number.buffer);

const comesBefore = (one: ScoredMember, other: ScoredMember): boolean =>
  one.score < other.score || (one.score === other.score && one.key < other.key);

/** The value of a Redis sorted set: members ordered by score, and by their bytes for equal scores. */
export class SortedSet implements Collection {
  readonly type = 'zset';
  readonly staysEmpty = false;
  readonly #order: CountedBTree<ScoredMember>;
  /** Finds a member and its score by name. Undefined while the set is small enough for a linear search. */
  #byMember: Trie<ScoredMember> | undefined;
  a = 0;
  b = 0;
  bytes = 0;

  constructor(
    readonly owner: object,
    order?: CountedBTree<ScoredMember>,
  ) {
    this.#order = new CountedBTree(order);
  }

  get size(): number {
    return this.#order.size;
  }

  get logicalBytes(): number {
    return this.bytes + OVERHEAD_BYTES.member * this.size;
  }

  get encoding(): string {
    if (this.size > MAX_LISTPACK_ENTRIES) return 'skiplist';
    for (const { key } of this.items()) if (key.length > MAX_LISTPACK_VALUE_BYTES) return 'skiplist';
    return 'listpack';
  }

  scoreOf(member: string): number | undefined {
    return this.#find(member)?.score;
  }

  /** Returns a member's rank, counted from the lowest score. */
  rankOf(member: string): number | undefined {
    const found = this.#find(member);
    return found && this.#rankOf(found);
  }

  at(rank: number): ScoredMember | undefined {
    return this.#order.at(rank);
  }

  /** Sets a member's score. Returns true if the member is new. */
  set(member: string, score: number): boolean {
    const previous = this.#find(member);
    if (previous?.score === score) return false;
    if (previous !== undefined) this.#removeFromOrder(this.#rankOf(previous));
    const item: ScoredMember = { key: member, hash: avalanche(fingerprint.start(member).a), score };
    this.#order.insert(this.#rankOf(item), item);
    this.#byMember?.set(item);
    if (this.#byMember === undefined && this.size > MAX_LINEAR_SEARCH_MEMBERS) {
      this.#byMember = new Trie();
      // Build the member index with `at`, because `items` would count against the script's or transaction's work limit. Replicas may build
      // the index at different times, but must count the same work.
      for (let rank = 0; rank < this.size; rank++) this.#byMember.set(this.at(rank)!);
    }
    this.#updateDigestAndSize(item, 1);
    return previous === undefined;
  }

  /** Deletes a member. Returns true if it existed. */
  delete(member: string): boolean {
    const found = this.#find(member);
    if (found !== undefined) this.removeAt(this.#rankOf(found));
    return found !== undefined;
  }

  /** Removes and returns the member with this rank, which must exist. */
  removeAt(rank: number): ScoredMember {
    const item = this.#removeFromOrder(rank);
    this.#byMember?.delete(item.key, item.hash);
    return item;
  }

  /** Yields the members from rank `from` up to, but excluding, rank `to`, from the lowest score up; see `CountedBTree.items`. */
  items(from?: number, to?: number): Iterable<ScoredMember> {
    return this.#order.items(from, to);
  }

  backwards(from?: number, to?: number): Iterable<ScoredMember> {
    return this.#order.backwards(from, to);
  }

  /** Counts by binary search how many members satisfy `isBefore`, which must hold only for a prefix of the members in score order. */
  countWhile(isBefore: (item: ScoredMember) => boolean): number {
    return this.#order.countWhile(isBefore);
  }

  /**
   * Returns one page of members for ZSCAN, from cursor `from` on. A set that Redis would encode compactly is normally returned whole
   * (`smallCollectionPage`), and a larger one is paged in the order of its members' hashes (`ordered`).
   */
  page(from: number, count: number): Page<ScoredMember> {
    const byMember = this.size > MAX_LISTPACK_ENTRIES ? this.#byMember : undefined;
    return byMember === undefined
      ? smallCollectionPage([...this.items()], this.bytes, from)
      : ordered((...page) => byMember.page(...page), from, count);
  }

  mutableCopy(owner: object): SortedSet {
    const set = new SortedSet(owner, this.#order);
    set.#byMember = this.#byMember && new Trie(this.#byMember);
    set.a = this.a;
    set.b = this.b;
    set.bytes = this.bytes;
    return set;
  }

  #find(member: string): ScoredMember | undefined {
    chargeReads(1);
    chargeBytes(member.length);
    if (this.#byMember !== undefined) return this.#byMember.get(member, avalanche(fingerprint.start(member).a));
    for (let rank = 0; rank < this.size; rank++) {
      const item = this.at(rank)!;
      if (item.key === member) return item;
    }
    return undefined;
  }

  #rankOf(item: ScoredMember): number {
    return this.#order.countWhile((each) => comesBefore(each, item));
  }

  #removeFromOrder(rank: number): ScoredMember {
    const item = this.#order.remove(rank);
    this.#updateDigestAndSize(item, -1);
    return item;
  }

  #updateDigestAndSize({ key, score }: ScoredMember, sign: 1 | -1): void {
    const { a, b } = fingerprint.start(key);
    number[0] = score;
    const bits = avalanche(halves[0]! ^ avalanche(halves[1]!));
    chargeWrite(key.length);
    this.bytes += sign * key.length;
    this.a = (this.a + sign * avalanche(a ^ bits)) | 0;
    this.b = (this.b + sign * avalanche(b ^ bits)) | 0;
  }
}
