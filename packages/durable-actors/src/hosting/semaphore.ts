import { youngCopyOfSet } from '../context/young-copy.js';

/** Limits the number of holders. Calls and messages wait in separate queues, which take turns, so that neither starves the other. */
export class Semaphore<Holder> {
  #holders = new Set<Holder>();
  readonly #waiting = { call: new Set<Holder>(), message: new Set<Holder>() };
  #lastServed: 'call' | 'message' = 'message';

  /** `onPermit` is called when a holder that had to wait gets its permit. */
  constructor(
    readonly permits: number,
    private readonly onPermit: (holder: Holder) => void,
  ) {}

  get hasWaiters(): boolean {
    return this.#waiting.call.size + this.#waiting.message.size > 0;
  }

  /** Returns true if `holder` has a permit. Otherwise it waits for one. */
  acquire(holder: Holder, kind: 'call' | 'message'): boolean {
    if (this.#holders.size < this.permits) this.#holders.add(holder);
    if (this.#holders.has(holder)) return true;
    this.#waiting[kind].add(holder);
    return false;
  }

  /** Returns the holder's permit, or ends its wait. */
  release(holder: Holder): void {
    this.#endWait(holder);
    if (!this.#holders.delete(holder) || !this.hasWaiters) return;
    const other = this.#lastServed === 'call' ? 'message' : 'call';
    if (this.#waiting[other].size > 0) this.#lastServed = other;
    const next = this.#waiting[this.#lastServed].values().next().value as Holder;
    this.#endWait(next);
    this.#holders.add(next);
    this.onPermit(next);
  }

  #endWait(holder: Holder): void {
    this.#waiting.call.delete(holder);
    this.#waiting.message.delete(holder);
  }

  copyHolders(): void {
    this.#holders = youngCopyOfSet(this.#holders);
  }
}
