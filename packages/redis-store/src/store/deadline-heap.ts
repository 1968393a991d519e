/** The ordering and index bookkeeping that the heap needs for its items. */
export interface HeapAccessors<T> {
  /** A total order, so that all replicas expire keys in the same order. */
  before(x: T, y: T): boolean;
  /** Returns the item's index in the heap, as last passed to `setPlace`. */
  placeOf(item: T): number;
  setPlace(item: T, place: number): void;
}

/**
 * An indexed binary min-heap of items with expiry deadlines. Each item tracks its index, so that it can be removed as soon as it is
 * obsolete.
 */
export class DeadlineHeap<T> {
  readonly #heap: T[] = [];

  constructor(private readonly heapAccessors: HeapAccessors<T>) {}

  get size(): number {
    return this.#heap.length;
  }

  /** The item with the earliest deadline. */
  get first(): T | undefined {
    return this.#heap[0];
  }

  /** Returns up to `most` due items, in any order. If an item satisfies `isDue`, all earlier items must too. */
  due(isDue: (item: T) => boolean, most: number): readonly T[] {
    const found: T[] = [];
    const places = [0];
    for (let place = places.pop(); place !== undefined && found.length < most; place = places.pop()) {
      const item = this.#heap[place];
      if (item === undefined || !isDue(item)) continue;
      found.push(item);
      places.push(2 * place + 1, 2 * place + 2);
    }
    return found;
  }

  add(item: T): void {
    this.#heap.push(item);
    this.#up(item, this.#heap.length - 1);
  }

  remove(item: T): void {
    const last = this.#heap.pop()!;
    if (last === item) return;
    const hole = this.heapAccessors.placeOf(item);
    if (this.heapAccessors.before(last, item)) this.#up(last, hole);
    else this.#down(last, hole);
  }

  /** Replaces the item at a heap index. The new item must have the same deadline and index. */
  exchange(place: number, item: T): void {
    this.#heap[place] = item;
  }

  #up(item: T, from: number): void {
    const heap = this.#heap;
    let index = from;
    while (index > 0) {
      const above = (index - 1) >> 1;
      const parent = heap[above]!;
      if (!this.heapAccessors.before(item, parent)) break;
      this.#place(parent, index);
      index = above;
    }
    this.#place(item, index);
  }

  #down(item: T, from: number): void {
    const heap = this.#heap;
    let index = from;
    for (;;) {
      let below = 2 * index + 1;
      if (below >= heap.length) break;
      if (below + 1 < heap.length && this.heapAccessors.before(heap[below + 1]!, heap[below]!)) below++;
      const child = heap[below]!;
      if (!this.heapAccessors.before(child, item)) break;
      this.#place(child, index);
      index = below;
    }
    this.#place(item, index);
  }

  #place(item: T, index: number): void {
    this.#heap[index] = item;
    this.heapAccessors.setPlace(item, index);
  }
}
