import { sameBytes } from '../../../../encoding/byte-reader-writer.js';
import { bytesKey } from '../../../../encoding/bytes-key.js';
import { encodeOutcomes, type Outcome } from '../../../../replication/log/batch-encoding.js';
import { hasResult } from '../../../../replication/values/lossless-results.js';
import { ReadSet } from '../../../../replication/values/read-set.js';
import type { WatchLane } from '../../messages/watches.js';
import { READS_FRACTION, type WatchBudget } from './watch-budget.js';

/** Approximate memory in bytes of a read and of a subscription, without the query, the result and the read set. */
const READ_BYTES = 1200;
const SUBSCRIPTION_BYTES = 150;

/** One client's interest in a parked read. */
export interface Subscription {
  readonly id: number;
  readonly read: ParkedRead;
  readonly owner: Subscriber;
  /** The client's position when it subscribed. It ignores results from earlier states. */
  readonly atLeast: number;
}

export interface Subscriber {
  /** The read has a result that the client lacks. */
  onResult(subscription: Subscription): void;
  /** The subscription has ended, because its read has failed or no longer fits. */
  onEvicted(subscription: Subscription): void;
}

/** A query and its last result. All subscriptions to the same query share it. */
class ParkedRead {
  readonly subscriptions = new Set<Subscription>();
  /** The subscriptions that have no result from their `atLeast` or later yet. */
  readonly joining = new Set<Subscription>();
  readonly readSet: ReadSet;
  /** The encoded outcome of the last run, which saw all slots below `index`. */
  result = new Uint8Array(0) as Uint8Array;
  index = -1;
  /** The sweep during which it last ran. */
  sweep = 0;
  queue: Set<ParkedRead> | undefined;
  /** The amount that is charged to the budget. */
  bytes = 0;

  constructor(
    readonly key: string,
    readonly query: Uint8Array,
    onWrite: (read: ParkedRead) => void,
  ) {
    this.readSet = new ReadSet(() => onWrite(this));
  }
}

const bytesOfQuery = (query: Uint8Array): number => READ_BYTES + 2 * query.length;

const firstOf = <T>(set: ReadonlySet<T>): T | undefined => set.values().next().value;

/**
 * The reads that clients have parked on a replica, and the order in which they are repeated. Read sets decide only that order: every read
 * runs again in each sweep, because it may use a clock. Each is in one of three queues, oldest run first.
 */
export class ParkedReads {
  subscriptions = 0;
  /** The memory in bytes that this group has charged to the budget. */
  bytes = 0;
  /** The number of the current sweep, which repeats the reads that have not run since it began. */
  sweep = 0;
  readonly #byQuery = new Map<string, ParkedRead>();
  /** New reads, and those with a written key in their read set. */
  readonly #affected = new Set<ParkedRead>();
  /** Reads that any slot may change. */
  readonly #untracked = new Set<ParkedRead>();
  readonly #unaffected = new Set<ParkedRead>();
  /** The affected and the untracked reads alternate, so that neither starves. */
  #wasAffectedLast = false;

  constructor(
    private readonly replica: { readonly next: number },
    private readonly execute: (query: Uint8Array) => Outcome,
    private readonly budget: WatchBudget,
    readonly maxBytes: number,
  ) {}

  /** Changes the charged memory by `bytes`. Returns false, and changes nothing, if the total would exceed `maxBytes`. */
  charge(bytes: number, maxBytes = READS_FRACTION * this.maxBytes): boolean {
    if (bytes > 0 && this.budget.bytes + bytes > maxBytes) return false;
    this.budget.bytes += bytes;
    this.bytes += bytes;
    return true;
  }

  /** Returns undefined if the budget is used up. */
  subscribe(owner: Subscriber, id: number, query: Uint8Array, atLeast: number): Subscription | undefined {
    const key = bytesKey(query);
    let read = this.#byQuery.get(key);
    if (!this.charge(SUBSCRIPTION_BYTES + (read === undefined ? bytesOfQuery(query) : 0))) return undefined;
    if (read === undefined) {
      // A view of the query would keep its whole frame in memory.
      read = new ParkedRead(key, new Uint8Array(query), this.#onWrite);
      read.bytes = bytesOfQuery(query);
      this.#byQuery.set(key, read);
    }
    const subscription = { id, read, owner, atLeast };
    this.subscriptions++;
    read.subscriptions.add(subscription);
    if (read.index >= atLeast) owner.onResult(subscription);
    else {
      read.joining.add(subscription);
      this.#onWrite(read);
    }
    return subscription;
  }

  unsubscribe(subscription: Subscription): void {
    const { read } = subscription;
    this.subscriptions--;
    this.charge(-SUBSCRIPTION_BYTES);
    read.subscriptions.delete(subscription);
    read.joining.delete(subscription);
    if (read.subscriptions.size > 0) return;
    this.charge(-read.bytes);
    this.#byQuery.delete(read.key);
    read.queue?.delete(read);
    read.readSet.clear();
  }

  hasWork(lane: WatchLane): boolean {
    return this.#nextIn(lane) !== undefined;
  }

  /** Repeats the next read of a lane. Returns false if there is none. */
  runNext(lane: WatchLane): boolean {
    const read = this.#nextIn(lane);
    if (read === undefined) return false;
    if (lane === 'prompt') this.#wasAffectedLast = read.queue === this.#affected;
    this.#run(read);
    return true;
  }

  #nextIn(lane: WatchLane): ParkedRead | undefined {
    const untracked = firstOf(this.#untracked);
    if (lane === 'sweep') {
      const unaffected = firstOf(this.#unaffected);
      const oldest = untracked !== undefined && untracked.sweep < (unaffected?.sweep ?? this.sweep) ? untracked : unaffected;
      return oldest !== undefined && oldest.sweep < this.sweep ? oldest : undefined;
    }
    const outdated = untracked !== undefined && untracked.index < this.replica.next ? untracked : undefined;
    if (outdated !== undefined && this.#wasAffectedLast) return outdated;
    return firstOf(this.#affected) ?? outdated;
  }

  #run(read: ParkedRead): void {
    const { query, readSet, joining } = read;
    const outcome = readSet.record(() => this.execute(query));
    const result = encodeOutcomes([outcome]);
    const bytes = bytesOfQuery(query) + result.length + readSet.bytes;
    // The client's ordinary read reports an error. That read may succeed, if this node runs an older program than the leader.
    if (!hasResult(outcome) || !this.charge(bytes - read.bytes)) return this.#evict(read);
    read.bytes = bytes;
    read.index = this.replica.next;
    read.sweep = this.sweep;
    if (!sameBytes(result, read.result)) {
      // The result may be a view of a slab.
      read.result = result.slice();
      for (const subscription of read.subscriptions) subscription.owner.onResult(subscription);
    }
    for (const subscription of joining)
      if (subscription.atLeast <= read.index && joining.delete(subscription)) subscription.owner.onResult(subscription);
    this.#enqueue(read, readSet.isComplete && joining.size === 0 ? this.#unaffected : this.#untracked);
  }

  #evict(read: ParkedRead): void {
    for (const subscription of read.subscriptions) {
      this.unsubscribe(subscription);
      subscription.owner.onEvicted(subscription);
    }
  }

  readonly #onWrite = (read: ParkedRead): void => {
    if (read.queue !== this.#affected) this.#enqueue(read, this.#affected);
  };

  #enqueue(read: ParkedRead, queue: Set<ParkedRead>): void {
    read.queue?.delete(read);
    read.queue = queue.add(read);
  }
}
