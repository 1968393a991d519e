import { chargeReads } from '../work-counter.js';

/** Max number of items or children in a node. A node with more is split. */
const MAX_NODE_ENTRIES = 32;
/** A node with fewer items or children than this is merged with a sibling, if the result has spare capacity. */
const MIN_NODE_ENTRIES = MAX_NODE_ENTRIES / 4;

/** A tree node. `parts` holds items at height 0, and child nodes above that. */
class Node<T> {
  constructor(
    readonly edition: number,
    readonly height: number,
    readonly parts: (T | Node<T>)[],
    /** Number of items in this subtree. */
    public size: number,
  ) {}
}

/** The position of an item within a node: the child that contains it, and its index in that child. */
interface ChildPosition {
  readonly child: number;
  readonly at: number;
}

/**
 * An indexed sequence, stored as a copy-on-write counted B-tree with up to 32 entries per node. Access, insertion and removal by index take
 * logarithmic time. A copy is created in constant time, and duplicates shared nodes only along the paths that it modifies.
 */
export class CountedBTree<T> {
  readonly #edition: number;
  #root: Node<T>;

  /** Starts with the contents of `base`, in constant time. `base` must not be modified afterwards. */
  constructor(base?: CountedBTree<T>) {
    this.#edition = base === undefined ? 0 : base.#edition + 1;
    this.#root = base === undefined ? new Node<T>(0, 0, [], 0) : base.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Returns the item at `index`, or undefined if the index is out of range. */
  at(index: number): T | undefined {
    if (index < 0 || index >= this.size) return undefined;
    const { items, first } = this.#leafOf(index);
    return items[index - first];
  }

  insert(index: number, item: T): void {
    const root = this.#writableNode(this.#root);
    const sibling = this.#insertBelow(root, index, item);
    this.#root = sibling === undefined ? root : new Node(this.#edition, root.height + 1, [root, sibling], root.size + sibling.size);
  }

  /** Replaces the item at `index`, which must exist. */
  replace(index: number, item: T): void {
    let node = (this.#root = this.#writableNode(this.#root));
    let at = index;
    while (node.height > 0) {
      const position = findChild(node, at);
      const child = this.#writableNode(node.parts[position.child] as Node<T>);
      node.parts[position.child] = child;
      node = child;
      at = position.at;
    }
    node.parts[at] = item;
  }

  /** Removes and returns the item at `index`, which must exist. */
  remove(index: number): T {
    const root = this.#writableNode(this.#root);
    const removed = this.#removeBelow(root, index);
    this.#root = root;
    while (this.#root.height > 0 && this.#root.parts.length === 1) this.#root = this.#root.parts[0] as Node<T>;
    return removed;
  }

  /**
   * Binary search: returns the number of leading items that satisfy `isBefore`. The predicate must hold only for a prefix of the sequence.
   */
  countWhile(isBefore: (item: T) => boolean): number {
    let node = this.#root;
    let count = 0;
    while (node.height > 0) {
      const parts = node.parts as Node<T>[];
      const child = Math.max(0, countIn(parts, (part) => isBefore(firstIn(part))) - 1);
      count += sizeBefore(node, child);
      node = parts[child]!;
    }
    return count + countIn(node.parts as T[], isBefore);
  }

  /**
   * Yields the items from index `from` up to, but excluding, `to`. Both may be out of range. The sequence must not change during the
   * iteration.
   */
  *items(from = 0, to = this.size): Generator<T> {
    const end = Math.min(to, this.size);
    for (let index = Math.max(0, from); index < end;) {
      const { items, first } = this.#leafOf(index);
      for (; index < end && index - first < items.length; index++) {
        chargeReads(1);
        yield items[index - first]!;
      }
    }
  }

  /** Like `items`, but in reverse order. */
  *backwards(from = 0, to = this.size): Generator<T> {
    const start = Math.max(0, from);
    for (let index = Math.min(to, this.size) - 1; index >= start;) {
      const { items, first } = this.#leafOf(index);
      for (; index >= start && index >= first; index--) {
        chargeReads(1);
        yield items[index - first]!;
      }
    }
  }

  #leafOf(index: number): { readonly items: readonly T[]; readonly first: number } {
    let node = this.#root;
    let at = index;
    while (node.height > 0) {
      const position = findChild(node, at);
      node = node.parts[position.child] as Node<T>;
      at = position.at;
    }
    return { items: node.parts as T[], first: index - at };
  }

  #writableNode(node: Node<T>): Node<T> {
    return node.edition === this.#edition ? node : new Node(this.#edition, node.height, node.parts.slice(), node.size);
  }

  /** Inserts an item into a subtree. If `node` had to be split, returns its new right sibling. */
  #insertBelow(node: Node<T>, index: number, item: T): Node<T> | undefined {
    if (node.height === 0) insertAt(node.parts, index, item);
    else {
      const { child, at } = findChild(node, index);
      const childNode = this.#writableNode(node.parts[child] as Node<T>);
      node.parts[child] = childNode;
      const sibling = this.#insertBelow(childNode, at, item);
      if (sibling !== undefined) node.parts.splice(child + 1, 0, sibling);
    }
    node.size++;
    if (node.parts.length <= MAX_NODE_ENTRIES) return undefined;
    // Split the overfull node in the middle, or next to the new item if that is first or last. A sequence that grows at only one end is
    // then left with full nodes.
    const splitAt = index === 0 ? 1 : index === node.size - 1 ? MAX_NODE_ENTRIES : MAX_NODE_ENTRIES / 2;
    const parts = node.parts.splice(splitAt);
    const size = node.height === 0 ? parts.length : (parts as Node<T>[]).reduce((sum, part) => sum + part.size, 0);
    node.size -= size;
    return new Node(this.#edition, node.height, parts, size);
  }

  #removeBelow(node: Node<T>, index: number): T {
    const { child, at } = node.height === 0 ? { child: index, at: 0 } : findChild(node, index);
    node.size--;
    if (node.height === 0) return takeAt(node.parts, index) as T;
    const childNode = this.#writableNode(node.parts[child] as Node<T>);
    node.parts[child] = childNode;
    const removed = this.#removeBelow(childNode, at);
    if (childNode.parts.length === 0) node.parts.splice(child, 1);
    else if (childNode.parts.length < MIN_NODE_ENTRIES) this.#merge(node, Math.min(child, node.parts.length - 2));
    return removed;
  }

  /** Merges the child at `first` with the next one, if the result has spare capacity. */
  #merge({ parts }: Node<T>, first: number): void {
    const [one, other] = [parts[first], parts[first + 1]] as [Node<T> | undefined, Node<T> | undefined];
    if (one === undefined || other === undefined || one.parts.length + other.parts.length > MAX_NODE_ENTRIES / 2) return;
    parts.splice(first, 2, new Node(this.#edition, one.height, [...one.parts, ...other.parts], one.size + other.size));
  }
}

/** Inserts into an array. Most changes are at an end, and avoid `splice`, which allocates an array of the removed items. */
const insertAt = <P>(parts: P[], index: number, part: P): void => {
  if (index === parts.length) parts.push(part);
  else parts.splice(index, 0, part);
};

const takeAt = <P>(parts: P[], index: number): P | undefined =>
  index === 0 ? parts.shift() : index === parts.length - 1 ? parts.pop() : parts.splice(index, 1)[0];

/** Finds the child that contains `index`. The index after the last item belongs to the last child. */
const findChild = <T>({ parts, size }: Node<T>, index: number): ChildPosition => {
  let child = 0;
  let at = index;
  // Most changes are at an end, so search from the nearer one.
  if (index >= size / 2) {
    let first = size;
    for (child = parts.length - 1; ; child--) {
      first -= (parts[child] as Node<T>).size;
      if (first <= index) return { child, at: index - first };
    }
  }
  for (; child < parts.length - 1; child++) {
    const { size: length } = parts[child] as Node<T>;
    if (at < length) break;
    at -= length;
  }
  return { child, at };
};

/** Returns the number of items before a child, summing from the nearer end. */
const sizeBefore = <T>({ parts, size }: Node<T>, child: number): number => {
  const isNearStart = child < parts.length / 2;
  let sum = 0;
  for (let i = isNearStart ? 0 : child; i < (isNearStart ? child : parts.length); i++) sum += (parts[i] as Node<T>).size;
  return isNearStart ? sum : size - sum;
};

const firstIn = <T>(node: Node<T>): T => {
  let first = node;
  while (first.height > 0) first = first.parts[0] as Node<T>;
  return first.parts[0] as T;
};

/** Returns the length of the prefix for which `predicate` is true, by binary search. */
const countIn = <P>(parts: readonly P[], predicate: (part: P) => boolean): number => {
  let low = 0;
  let high = parts.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(parts[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
};
