import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage, Query, QueryResults } from '../messages.js';
import { MARGIN_FACTOR } from '../shared/execution-cost.js';
import { RoundRobin } from '../shared/round-robin.js';

export const MAX_QUEUED_READS = 16_384;
/** Max total size of the queued queries. Excess reads are dropped, and proposers resend them. */
export const MAX_QUEUED_QUERY_BYTES = 64 * 1024 * 1024;
/** The timeout of a read that states none. */
const ASSUMED_TIMEOUT_MS = 5000;
/** The least share of a read's timeout that an overloaded replica reserves for the network and the leader. */
const TRANSIT_SHARE = 1 / 5;
/** Time in ms for which a missed deadline permits early shedding, unless the queue empties. Early shedding does not extend it. */
const SHEDDING_MS = 10_000;
/** The number of times per retry interval that a proposer is notified of its queued reads. */
const NOTICES_PER_RETRY = 3;
const NO_OUTCOMES = new Uint8Array(0);

/** A `Query` message that a replica has not fully answered. */
export interface ReceivedRead {
  readonly query: Query;
  readonly receivedAt: number;
  /** The number of its queries that have run. */
  executed: number;
  /** The results that are not sent yet, in the order of their queries. */
  readonly results: QueryResults[];
}

/** Returns a key that all copies of a read share. */
export const readKeyOf = ({ origin, id }: Query): string => `${origin}:${id}`;

export const sizeOfQueries = ({ queries }: Query): number => queries.reduce((sum, { length }) => sum + length, 0);

/**
 * The reads that wait for a replica's CPU time, in order of arrival. It sheds none until one has missed its deadline. For a limited time,
 * it then also sheds the reads that are about to miss theirs, unless their timeout is longer.
 */
export class QueryQueue {
  readonly #reads = new Map<string, ReceivedRead>();
  #bytes = 0;
  /** For reads that have left the queue, the time until which their copies are ignored. */
  readonly #ignoredUntil = new Map<string, number>();
  #missed: { readonly timeoutMs: number; readonly until: number } | undefined;
  /** Defined from a missed deadline until the queue is empty. */
  #turns: RoundRobin | undefined;
  #notifiedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly retryMs: number,
  ) {}

  /** The age in ms of the oldest queued read, or 0. */
  get delayMs(): number {
    const [oldest] = this.#reads.values();
    return oldest === undefined ? 0 : Math.round(this.context.now() - oldest.receivedAt);
  }

  /** True if the read is queued, or left the queue so recently that this copy has crossed the response. */
  isCopy(query: Query, now: number): boolean {
    if (this.#reads.size === 0 && this.#ignoredUntil.size === 0) return false;
    for (const [key, until] of this.#ignoredUntil) {
      if (until > now && this.#ignoredUntil.size <= MAX_QUEUED_READS) break;
      this.#ignoredUntil.delete(key);
    }
    const key = readKeyOf(query);
    return this.#reads.has(key) || now < (this.#ignoredUntil.get(key) ?? now);
  }

  add(read: ReceivedRead): void {
    const bytes = sizeOfQueries(read.query);
    if (this.#reads.size >= MAX_QUEUED_READS || this.#bytes + bytes > MAX_QUEUED_QUERY_BYTES) return;
    const key = readKeyOf(read.query);
    this.#reads.set(key, read);
    this.#turns?.add(read.query.origin, key);
    this.#bytes += bytes;
  }

  remove({ query }: ReceivedRead): void {
    const key = readKeyOf(query);
    if (this.#reads.delete(key)) this.#bytes -= sizeOfQueries(query);
    this.#turns?.remove(query.origin, key);
    if (this.#reads.size === 0) [this.#missed, this.#turns] = [undefined, undefined];
  }

  /** Removes a read, and ignores the copies that its proposer sends until about `endsAt`. */
  finish(read: ReceivedRead, endsAt: number): void {
    this.remove(read);
    this.#ignoredUntil.set(readKeyOf(read.query), endsAt + this.retryMs / 2);
  }

  /** Yields the oldest read, or that of each proposer in turn, until the queue is empty. A read that is not removed is yielded again. */
  *heads(): Generator<ReceivedRead> {
    for (const oldest of this.#reads.keys())
      while (this.#reads.has(oldest)) {
        const read = this.#reads.get(this.#turns?.next ?? oldest) as ReceivedRead;
        const { executed } = read;
        yield read;
        if (read.executed > executed) this.#turns?.endTurn(read.query.origin);
      }
  }

  /** Sheds the read, and returns true, if its result would be late. `queryMs` is the expected duration of a query. */
  shedIfLate(read: ReceivedRead, queryMs: number, now: number): boolean {
    const { query, receivedAt, executed } = read;
    // If the real timeout is longer than the assumed one, the proposer resends the read, which would then start over.
    if (query.timeoutMs === undefined && executed > 0) return false;
    const { timeoutMs = ASSUMED_TIMEOUT_MS } = query;
    const leftMs = receivedAt + timeoutMs - now;
    const missedTimeoutMs = this.#missed !== undefined && now < this.#missed.until ? this.#missed.timeoutMs : 0;
    const transitMs = Math.max(TRANSIT_SHARE * timeoutMs, MARGIN_FACTOR * (query.transitMs ?? 0));
    if (leftMs > 0 && (timeoutMs > missedTimeoutMs || leftMs > queryMs + transitMs)) return false;
    if (leftMs <= 0 && timeoutMs >= missedTimeoutMs) this.#missed = { timeoutMs, until: now + SHEDDING_MS };
    if (leftMs <= 0) this.#onMissed(query);
    this.finish(read, query.timeoutMs === undefined ? now + leftMs : now);
    this.context.meter?.count('shed.reads', query.queries.length - executed);
    this.#notify(read, 'shed', now);
    return true;
  }

  /** Periodically names each proposer's oldest queued read to it, so that it neither resends its reads nor suspects the leader. */
  notifyProposers(queryMs: number, now: number): void {
    const intervalMs = this.retryMs / NOTICES_PER_RETRY;
    if (this.#reads.size === 0 || now < this.#notifiedAt + intervalMs) return;
    this.#notifiedAt = now;
    const notified = new Set<string>();
    for (const read of this.#reads.values()) {
      const { query, receivedAt } = read;
      if (now > receivedAt + (query.timeoutMs ?? Number.POSITIVE_INFINITY)) this.#onMissed(query);
      if (!notified.has(query.origin)) this.#notify(read, 'queued', now);
      notified.add(query.origin);
    }
    this.#turns?.review(
      Array.from(this.#reads.values(), ({ query: { origin, queries, timeoutMs = ASSUMED_TIMEOUT_MS }, receivedAt, executed }) => {
        return { origin, costMs: queryMs * (queries.length - executed), leftMs: receivedAt + timeoutMs - now, timeoutMs };
      }),
    );
  }

  #onMissed({ origin, timeoutMs = ASSUMED_TIMEOUT_MS }: Query): void {
    if (this.#turns === undefined) {
      this.#turns = new RoundRobin();
      for (const [key, { query }] of this.#reads) this.#turns.add(query.origin, key);
    }
    this.#turns.onMissed(origin, timeoutMs);
  }

  #notify({ query: { origin, id, timeoutMs }, receivedAt }: ReceivedRead, status: QueryResults['status'], now: number): void {
    if (timeoutMs === undefined) return;
    const waitedMs = Math.floor(now - receivedAt);
    const notice = { kind: Kind.queryResults, id, index: 0, first: 0, outcomes: NO_OUTCOMES, status, waitedMs } as const;
    this.effects.send(this.context.address('proposer', origin), notice);
  }
}
