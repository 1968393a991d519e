import { chargeReads } from '../work.js';

/** A node with more parts is divided. */
const FULL = 32;
/** A node with fewer is joined to one beside it, if both together leave room. */
const SPARSE = FULL / 4;

/** Items at height 0, and above it nodes of the height below. */
class Node<T> {
  constructor(
    readonly edition: number,
    readonly height: number,
    readonly parts: (T | Node<T>)[],
    /** Items in it and below it. */
    public size: number,
  ) {}
}

/** Which child has an item, and where in it. */
interface Place {
  readonly child: number;
  readonly at: number;
}

/**
 * Items in an order, by their places: a tree of nodes with up to 32 parts that counts what is below each. Whatever is asked of one place takes
 * logarithmic time. A successor costs nothing: it copies nodes of others on its way to what it changes.
 */
export class Sequence<T> {
  readonly #edition: number;
  #root: Node<T>;

  /** Holds the same as `before`, at no cost. That one must not be changed any more. */
  constructor(before?: Sequence<T>) {
    this.#edition = before === undefined ? 0 : before.#edition + 1;
    this.#root = before === undefined ? new Node<T>(0, 0, [], 0) : before.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Undefined if there is no such place. */
  at(index: number): T | undefined {
    if (index < 0 || index >= this.size) return undefined;
    const { items, first } = this.#leafOf(index);
    return items[index - first];
  }

  insert(index: number, item: T): void {
    const root = this.#owned(this.#root);
    const beside = this.#insertBelow(root, index, item);
    this.#root = beside === undefined ? root : new Node(this.#edition, root.height + 1, [root, beside], root.size + beside.size);
  }

  /** Puts an item in the place of one that is there. */
  replace(index: number, item: T): void {
    let node = (this.#root = this.#owned(this.#root));
    let at = index;
    while (node.height > 0) {
      const place = placeIn(node, at);
      const child = this.#owned(node.parts[place.child] as Node<T>);
      node.parts[place.child] = child;
      node = child;
      at = place.at;
    }
    node.parts[at] = item;
  }

  /** Returns the item, which must be there. */
  remove(index: number): T {
    const root = this.#owned(this.#root);
    const removed = this.#removeBelow(root, index);
    this.#root = root;
    while (this.#root.height > 0 && this.#root.parts.length === 1) this.#root = this.#root.parts[0] as Node<T>;
    return removed;
  }

  /** How many items come before all for which `isBefore` does not hold: it must hold for the first ones alone. */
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

  /** The items from place `from` up to, but excluding, `to`. Both may lie outside of the sequence. It must not change during the iteration. */
  *items(from = 0, to = this.size): Generator<T> {
    const end = Math.min(to, this.size);
    for (let index = Math.max(0, from); index < end; ) {
      const { items, first } = this.#leafOf(index);
      for (; index < end && index - first < items.length; index++) {
        chargeReads(1);
        yield items[index - first]!;
      }
    }
  }

  /** The same items from the last to the first. */
  *backwards(from = 0, to = this.size): Generator<T> {
    const start = Math.max(0, from);
    for (let index = Math.min(to, this.size) - 1; index >= start; ) {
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
      const place = placeIn(node, at);
      node = node.parts[place.child] as Node<T>;
      at = place.at;
    }
    return { items: node.parts as T[], first: index - at };
  }

  #owned(node: Node<T>): Node<T> {
    return node.edition === this.#edition ? node : new Node(this.#edition, node.height, node.parts.slice(), node.size);
  }

  /** Returns a node to stand behind this one, if it had to be divided. */
  #insertBelow(node: Node<T>, index: number, item: T): Node<T> | undefined {
    if (node.height === 0) insertAt(node.parts, index, item);
    else {
      const { child, at } = placeIn(node, index);
      const below = this.#owned(node.parts[child] as Node<T>);
      node.parts[child] = below;
      const beside = this.#insertBelow(below, at, item);
      if (beside !== undefined) node.parts.splice(child + 1, 0, beside);
    }
    node.size++;
    if (node.parts.length <= FULL) return undefined;
    // What grows at one end alone leaves full nodes behind.
    const cut = index === 0 ? 1 : index === node.size - 1 ? FULL : FULL / 2;
    const parts = node.parts.splice(cut);
    const size = node.height === 0 ? parts.length : (parts as Node<T>[]).reduce((sum, part) => sum + part.size, 0);
    node.size -= size;
    return new Node(this.#edition, node.height, parts, size);
  }

  #removeBelow(node: Node<T>, index: number): T {
    const { child, at } = node.height === 0 ? { child: index, at: 0 } : placeIn(node, index);
    node.size--;
    if (node.height === 0) return takeAt(node.parts, index) as T;
    const below = this.#owned(node.parts[child] as Node<T>);
    node.parts[child] = below;
    const removed = this.#removeBelow(below, at);
    if (below.parts.length === 0) node.parts.splice(child, 1);
    else if (below.parts.length < SPARSE) this.#join(node, Math.min(child, node.parts.length - 2));
    return removed;
  }

  /** Makes one of a child and the next, if that leaves room for more. */
  #join({ parts }: Node<T>, first: number): void {
    const [one, other] = [parts[first], parts[first + 1]] as [Node<T> | undefined, Node<T> | undefined];
    if (one === undefined || other === undefined || one.parts.length + other.parts.length > FULL / 2) return;
    parts.splice(first, 2, new Node(this.#edition, one.height, [...one.parts, ...other.parts], one.size + other.size));
  }
}

/** Most changes are at an end, where they need no `splice`, which makes an array of what it takes out. */
const insertAt = <P>(parts: P[], index: number, part: P): void => {
  if (index === parts.length) parts.push(part);
  else parts.splice(index, 0, part);
};

const takeAt = <P>(parts: P[], index: number): P | undefined =>
  index === 0 ? parts.shift() : index === parts.length - 1 ? parts.pop() : parts.splice(index, 1)[0];

/** Behind the last item is a place in the last child. */
const placeIn = <T>({ parts, size }: Node<T>, index: number): Place => {
  let child = 0;
  let at = index;
  // Most changes are at an end: it looks from the nearer one.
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

/** Items before a child, counted from the nearer end. */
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

/** How many of the first ones it holds for. */
const countIn = <P>(parts: readonly P[], holds: (part: P) => boolean): number => {
  let low = 0;
  let high = parts.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(parts[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
};
