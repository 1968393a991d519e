import TinyQueue from 'tinyqueue';

/**
 * When a held lock, or a waiter's place in a lock's queue (its ticket), expires. `until` is in log time, the timestamps of the log's
 * entries.
 */
export interface Expiry {
  readonly until: number;
  /** The unique number of the grant or ticket that expires. */
  readonly number: number;
  readonly lock: string;
}

const byTime = (a: Expiry, b: Expiry): number => a.until - b.until || a.number - b.number;

/**
 * Priority queue of the expiries of held locks and queued waiters, ordered by time and then by grant or ticket number. The order is the
 * same on every replica, however the replica reached its state.
 */
export class ExpiryQueue {
  readonly #current = new Map<number, Expiry>();
  /**
   * Priority queue that also holds stale entries, which were replaced or deleted. They are skipped when they reach the front, or purged
   * when they make up most of the queue.
   */
  #queue = new TinyQueue<Expiry>([], byTime);

  set(expiry: Expiry): void {
    this.#current.set(expiry.number, expiry);
    this.#queue.push(expiry);
    if (this.#queue.length > 2 * this.#current.size + 100) this.#queue = new TinyQueue([...this.#current.values()], byTime);
  }

  delete(number: number): void {
    this.#current.delete(number);
  }

  clear(): void {
    this.#current.clear();
    this.#queue = new TinyQueue<Expiry>([], byTime);
  }

  get first(): Expiry | undefined {
    for (;;) {
      const first = this.#queue.peek();
      if (first === undefined || this.#current.get(first.number) === first) return first;
      this.#queue.pop();
    }
  }
}
