import TinyQueue from 'tinyqueue';
import type { StoredMessage } from './message-table.js';

/** Min number of stale entries at which the heap is rebuilt without them. */
const MIN_GARBAGE_TO_REBUILD = 1024;

/** A priority queue of messages. A message that was removed or replaced stays in it until it reaches the top. */
export class MessageHeap {
  readonly #compare: (a: StoredMessage, b: StoredMessage) => number;
  #entries: TinyQueue<StoredMessage>;

  /** The order is total, so that it is the same after a restore from a snapshot. */
  constructor(
    priorityOf: (message: StoredMessage) => number,
    private readonly isCurrent: (message: StoredMessage) => boolean,
  ) {
    this.#compare = (a, b) =>
      priorityOf(a) - priorityOf(b) || (a.sequence ?? 0) - (b.sequence ?? 0) || (a.id < b.id ? -1 : Number(a.id > b.id));
    this.#entries = new TinyQueue([], this.#compare);
  }

  /** `maxCurrent` is an upper bound on the number of entries that are not stale. */
  push(message: StoredMessage, maxCurrent: number): void {
    this.#entries.push(message);
    if (this.#entries.length > 2 * maxCurrent + MIN_GARBAGE_TO_REBUILD)
      this.#entries = new TinyQueue(this.#entries.data.filter(this.isCurrent), this.#compare);
  }

  peek(): StoredMessage | undefined {
    for (let top = this.#entries.peek(); top !== undefined; top = this.#entries.peek()) {
      if (this.isCurrent(top)) return top;
      this.#entries.pop();
    }
    return undefined;
  }
}
