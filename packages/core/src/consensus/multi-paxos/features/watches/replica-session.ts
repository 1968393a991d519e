import type { Address } from '../../../../actor/address.js';
import { Kind } from '../../messages/kinds.js';
import type { WatchRequest, WatchResponse } from '../../messages/watches.js';
import { MESSAGE_CHUNK_BYTES, overflowsMessage } from '../../shared/message-size-limits.js';
import type { ParkedReads, Subscriber, Subscription } from './parked-reads.js';

/** The size in bytes of a result in a response, without its outcome, and that of an evicted id. */
const RESULT_BYTES = 20;
const ID_BYTES = 8;

/** A replica's side of one client's watch session: its subscriptions, and the results that it has not been sent yet. */
export class ReplicaSession implements Subscriber {
  /** The number of requests received. */
  received = 0;
  /** The highest position that the client has reported. */
  atLeast = 0;
  /** True while a request awaits its response. One response per request keeps results from filling a slow link. */
  isPolling = false;
  ticksSinceRequest = 0;
  /** The number of ticks in a row at which the replica could not show that it is current. */
  staleTicks = 0;
  #sent = 0;
  readonly #subscriptions = new Map<number, Subscription>();
  /** An unsent result needs no memory of its own, because the response takes the newest one from the read. */
  readonly #changed = new Set<Subscription>();
  readonly #evicted = new Set<number>();

  /** The session adds itself to `due` when it has something to send. */
  constructor(
    readonly client: Address,
    readonly id: number,
    readonly token: number,
    private readonly reads: ParkedReads,
    private readonly due: Set<ReplicaSession>,
  ) {}

  onRequest({ seq, added, removed }: WatchRequest, atLeast: number): void {
    this.received++;
    this.atLeast = Math.max(this.atLeast, atLeast);
    this.isPolling = true;
    this.ticksSinceRequest = 0;
    for (const id of removed) this.#remove(id);
    for (const { id, query } of added) {
      // Subscribe first, so that a read that is added again keeps its result.
      const subscription = this.reads.subscribe(this, id, query, atLeast);
      this.#remove(id);
      if (subscription === undefined) this.#evicted.add(id);
      else this.#subscriptions.set(id, subscription);
    }
    // The client waits for the acknowledgement of its changes before it sends more.
    if (seq === 0 || added.length + removed.length + this.#changed.size + this.#evicted.size > 0) this.due.add(this);
  }

  onResult(subscription: Subscription): void {
    this.#changed.add(subscription);
    if (this.isPolling) this.due.add(this);
  }

  onEvicted(subscription: Subscription): void {
    this.#subscriptions.delete(subscription.id);
    this.#changed.delete(subscription);
    this.#evicted.add(subscription.id);
    if (this.isPolling) this.due.add(this);
  }

  /** Removes as many unsent evictions and results as fit in one message, and returns the response to the held request. */
  takeResponse(status: WatchResponse['status'], end: number): WatchResponse {
    const evicted: number[] = [];
    for (const id of this.#evicted) {
      this.#evicted.delete(id);
      if (evicted.push(id) * ID_BYTES >= MESSAGE_CHUNK_BYTES) break;
    }
    const results: WatchResponse['results'][number][] = [];
    let bytes = evicted.length * ID_BYTES;
    for (const subscription of this.#changed) {
      const { index, result: outcome } = subscription.read;
      if (results.length > 0 && overflowsMessage(bytes, outcome.length + RESULT_BYTES)) break;
      bytes += outcome.length + RESULT_BYTES;
      results.push({ id: subscription.id, index, outcome });
      this.#changed.delete(subscription);
    }
    this.isPolling = false;
    this.due.delete(this);
    const { id: session, token, received: acknowledged } = this;
    return { kind: Kind.watchResponse, session, status, end, seq: this.#sent++, token, acknowledged, results, evicted };
  }

  close(): void {
    for (const id of this.#subscriptions.keys()) this.#remove(id);
    this.due.delete(this);
  }

  #remove(id: number): void {
    const subscription = this.#subscriptions.get(id);
    this.#evicted.delete(id);
    if (subscription === undefined) return;
    this.#subscriptions.delete(id);
    this.#changed.delete(subscription);
    this.reads.unsubscribe(subscription);
  }
}
