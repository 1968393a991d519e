import type { Address } from '../../../../actor/address.js';
import { Kind } from '../../messages/kinds.js';
import type { WatchRequest, WatchResponse } from '../../messages/watches.js';
import { MESSAGE_CHUNK_BYTES, overflowsMessage } from '../../shared/message-size-limits.js';
import { FreshnessCheck } from './freshness-check.js';
import type { ParkedReads, Subscriber, Subscription } from './parked-reads.js';

/** The size in bytes of a result in a response, without its outcome, and that of an evicted id. */
const RESULT_BYTES = 20;
const ID_BYTES = 8;

export type Unsent = Pick<WatchResponse, 'results' | 'evicted'>;

/** A replica's side of one client's watch session: its subscriptions, and the results that it has not been sent yet. */
export class ReplicaSession implements Subscriber {
  received = 0;
  /** The highest position that the client has reported. */
  atLeast = 0;
  /** True while a request awaits its response. One response per request keeps results from filling a slow link. */
  isPolling = false;
  /** The number of ticks since the client began to poll, or was sent results. */
  idleTicks = 0;
  /** The size of the results in the last response, until the client's next request shows that they have arrived. */
  bytesInFlight = 0;
  readonly freshness = new FreshnessCheck();
  #sent = 0;
  readonly #subscriptions = new Map<number, Subscription>();
  /** An unsent result needs no memory of its own, because the response takes the newest one from the read. */
  readonly #changed = new Set<Subscription>();
  readonly #evicted = new Set<number>();

  /** The session adds itself to `due` when it has results or evictions to send. */
  constructor(
    readonly client: Address,
    readonly id: number,
    readonly token: number,
    private readonly reads: ParkedReads,
    private readonly due: Set<ReplicaSession>,
  ) {}

  onRequest({ added, removed }: WatchRequest, atLeast: number): void {
    this.received++;
    this.atLeast = Math.max(this.atLeast, atLeast);
    if (!this.isPolling) this.idleTicks = 0;
    this.isPolling = true;
    for (const id of removed) this.#remove(id);
    for (const { id, query } of added) {
      // Subscribe first, so that a read that is added again keeps its result.
      const subscription = this.reads.subscribe(this, id, query, atLeast);
      this.#remove(id);
      if (subscription === undefined) this.#evicted.add(id);
      else this.#subscriptions.set(id, subscription);
    }
    if (this.#changed.size + this.#evicted.size > 0) this.due.add(this);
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

  /** Returns the response to the held request. Without `unsent`, the session keeps its place in `due`. */
  respond(status: WatchResponse['status'], end: number, unsent: Unsent = { results: [], evicted: [] }): WatchResponse {
    const { id: session, token, received: acknowledged } = this;
    this.isPolling = false;
    return { kind: Kind.watchResponse, session, status, end, seq: this.#sent++, token, acknowledged, ...unsent };
  }

  /** Removes as many unsent evictions and results as fit in one message. */
  takeUnsent(): Unsent {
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
    [this.bytesInFlight, this.idleTicks] = [bytes, 0];
    this.due.delete(this);
    return { results, evicted };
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
