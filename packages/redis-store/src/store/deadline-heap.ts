export interface HeapAccessors<T> {
  /** True if `x` expires before `y`. This must be a total order, so that all replicas expire keys in the same order. */
  before(x: T, y: T): boolean;
  indexOf(item: T): number;
  setIndex(item: T, index: number): void;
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

  get first(): T | undefined {
    return this.#heap[0];
  }

  /** Returns up to `limit` due items, in any order. If an item satisfies `isDue`, all earlier items must too. */
  dueItems(isDue: (item: T) => boolean, limit: number): readonly T[] {
    const found: T[] = [];
    const pending = [0];
    for (let index = pending.pop(); index !== undefined && found.length < limit; index = pending.pop()) {
      const item = this.#heap[index];
      if (item === undefined || !isDue(item)) continue;
      found.push(item);
      pending.push(2 * index + 1, 2 * index + 2);
    }
    return found;
  }

  add(item: T): void {
    this.#heap.push(item);
    this.#siftUp(item, this.#heap.length - 1);
  }

  remove(item: T): void {
    const last = this.#heap.pop()!;
    if (last === item) return;
    const hole = this.heapAccessors.indexOf(item);
    if (this.heapAccessors.before(last, item)) this.#siftUp(last, hole);
    else this.#siftDown(last, hole);
  }

  /** Replaces the item at a heap index. The new item must have the same deadline and index. */
  replaceAt(index: number, item: T): void {
    this.#heap[index] = item;
  }

  #siftUp(item: T, from: number): void {
    const heap = this.#heap;
    let index = from;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex]!;
      if (!this.heapAccessors.before(item, parent)) break;
      this.#put(parent, index);
      index = parentIndex;
    }
    this.#put(item, index);
  }

  #siftDown(item: T, from: number): void {
    const heap = this.#heap;
    let index = from;
    for (;;) {
      let childIndex = 2 * index + 1;
      if (childIndex >= heap.length) break;
      if (childIndex + 1 < heap.length && this.heapAccessors.before(heap[childIndex + 1]!, heap[childIndex]!)) childIndex++;
      const child = heap[childIndex]!;
      if (!this.heapAccessors.before(child, item)) break;
      this.#put(child, index);
      index = childIndex;
    }
    this.#put(item, index);
  }

  #put(item: T, index: number): void {
    this.#heap[index] = item;
    this.heapAccessors.setIndex(item, index);
  }
}
