import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { encodeOutcomes, type Outcome } from '../../../replication/log/batch-encoding.js';
import { isLowerBallot } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import { outcomeWithin, sizeOfOutcome } from '../../../replication/values/lossless-results.js';
import { answerTooLargeMessage, withResultLimit } from '../../../replication/values/result-limit.js';
import { type Ballot, ballotName, ballotNamed } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage, Query, QuorumReadConfirmation } from '../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../shared/message-size-limits.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { MAX_QUEUED_QUERY_BYTES, MAX_QUEUED_READS, QueryQueue, type ReceivedRead, readKeyOf, sizeOfQueries } from './query-queue.js';

/** Time in ms for which queries run before the node does other work. */
const TIME_SLICE_MS = 25;
/** A slice lasts as long as the other work before it, up to this time in ms, so that long commands do not starve reads. */
const MAX_TIME_SLICE_MS = 100;
/** While queries take less than `CHEAP_QUERY_MS`, this many of one message share a reading of the clock. */
const CHEAP_QUERIES_PER_READING = 8;
const CHEAP_QUERY_MS = 0.02;
/** Max time in ms for which a query waits for a slot that may not exist. Its proposer resends it much sooner. */
const MAX_UNPROVEN_WAIT_MS = 10_000;

const answerTooLarge = ({ bytes, exact }: Outcome, resultBytes: number): Outcome => ({
  ok: false,
  bytes: new TextEncoder().encode(answerTooLargeMessage(String(Math.max(bytes.length, exact?.length ?? 0)), resultBytes)),
});

/** When the last time slice ended in this thread. Groups share it, so that their slices do not lengthen each other. */
class QueryActivity {
  endedAt = 0;
}

/**
 * Answers queries from the local replica. Each query waits until the replica has executed all slots below its read index. (`RULES.md` §4.3
 * b) Queries run at once until they have used up a time slice. Further ones wait in a `QueryQueue` for the next slice.
 */
export class QueryExecutor {
  /** Called when the replica may have advanced, or become readable. Set while it has parked reads. */
  onProgress: (() => void) | undefined;
  /** The reads that wait for the log, by `readKeyOf`. They have the same limits as the queue. */
  readonly #waiting = new Map<string, ReceivedRead>();
  #waitingBytes = 0;
  readonly #queue: QueryQueue;
  /** The time that queries have used of the current slice. Once it is used up, the timer for the next slice is running. */
  #usedMs = 0;
  #lastQueryMs = 0;
  readonly #activity: QueryActivity;

  /**
   * `resultBytes` is the max size of one result, and of all results in one message. `isReadable` returns false while a linearizable query
   * at that read index must wait for a reason other than execution. `isPaused` returns true while all queries must wait.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'barrier' | 'membership' | 'query' | 'health'>,
    private readonly options: Pick<MultiPaxosOptions, 'resultBytes' | 'retry'>,
    private readonly isReadable: (index: number) => boolean,
    private readonly isPaused: () => boolean,
    /** Sends the results of linearizable queries. */
    private readonly gated = effects,
  ) {
    this.#queue = new QueryQueue(context, effects, options.retry);
    this.#activity = context.shared?.(QueryActivity) ?? new QueryActivity();
  }

  /** The age in ms of the oldest read that waits for a time slice, or 0. */
  get queueMs(): number {
    return this.#queue.delayMs;
  }

  /** Answers the query as soon as possible. Returns false if the replica must catch up first. */
  answerOrQueue(query: Query): boolean {
    const now = this.context.now();
    if (this.#queue.isCopy(query, now)) return true;
    const read = { query, receivedAt: now, executed: 0, results: [] };
    if (!this.#isReady(query)) {
      this.#waitForLog(read);
      return false;
    }
    if (this.#isObsolete(query)) return true;
    if (this.#waiting.size > 0) this.#stopWaiting(readKeyOf(query));
    this.#runOrQueue(read, now);
    return true;
  }

  /** Answers the queries for which the replica has now caught up. Call after executing entries. */
  answerQueued(): void {
    this.onProgress?.();
    if (this.#waiting.size === 0) return;
    const now = this.context.now();
    for (const [key, read] of this.#waiting) {
      const { query, receivedAt } = read;
      const { timeoutMs = Number.POSITIVE_INFINITY, unprovenSince = now } = query;
      const isAbandoned = now > receivedAt + timeoutMs + this.options.retry || now > unprovenSince + MAX_UNPROVEN_WAIT_MS;
      if (!isAbandoned && !this.#isReady(query)) continue;
      this.#stopWaiting(key);
      if (!isAbandoned && !this.#isObsolete(query)) this.#runOrQueue(read, this.context.now());
    }
  }

  /** Starts the next time slice. The replica may have changed since a read was queued, so its conditions are checked again. */
  onQuerySliceTimer(): void {
    const queue = this.#queue;
    const sliceMs = Math.min(Math.max(TIME_SLICE_MS, this.context.now() - this.#activity.endedAt), MAX_TIME_SLICE_MS);
    this.#usedMs = 0;
    for (const read of queue.heads()) {
      if (this.#usedMs >= sliceMs) break;
      const now = this.context.now();
      if (queue.shedIfLate(read, this.#lastQueryMs, now)) continue;
      if (!this.#isReady(read.query)) {
        queue.remove(read);
        this.#waitForLog(read);
      } else if (this.#isObsolete(read.query)) queue.remove(read);
      else if (this.#run(read, now)) queue.finish(read, this.context.now());
    }
    queue.notifyProposers(this.#lastQueryMs, this.context.now());
  }

  /** True if a linearizable query with this read index may run now. */
  isReadyAt(index: number): boolean {
    return this.#isReady({ index });
  }

  outcomeOf(query: Uint8Array): Outcome {
    const outcome = withResultLimit(this.options.resultBytes, () => this.replica.query(query));
    return outcomeWithin(this.options.resultBytes, outcome) ?? answerTooLarge(outcome, this.options.resultBytes);
  }

  #isReady({ index, quorumRead, isSequential }: Pick<Query, 'index' | 'quorumRead' | 'isSequential'>): boolean {
    if (!this.replica.health.isTrusted || this.isPaused()) return false;
    // Hold the query until the replica has executed all slots below the read index. For a quorum read, those include every slot in which
    // the quorum has voted.
    // Spec rule "readByQuorum: they have voted for nothing from that slot on"
    if (index > this.replica.next || (quorumRead !== undefined && !this.#hasExecutedBarrier(quorumRead.promised))) return false;
    return isSequential === true || this.isReadable(index);
  }

  #isObsolete({ quorumRead }: Query): boolean {
    // Drop a quorum read if the log has since decided on a newer configuration, whose acceptors may have chosen more. The proposer falls
    // back to the leader.
    // Spec rule "readByQuorum: no later era is decided below that slot"
    return quorumRead !== undefined && quorumRead.era < (this.replica.membership?.newest.era ?? 0);
  }

  /** A quorum read waits for the first own entry (barrier) of the leader of `ballot`, or of a higher ballot. */
  #hasExecutedBarrier(ballot: Ballot): boolean {
    const { barrier } = this.replica;
    // The newest leader whose first entry (barrier) this replica has executed must have a ballot at least as high as `ballot`.
    // Spec rule "readByQuorum: the leader that they follow has its barrier below"
    return barrier === undefined || !isLowerBallot(barrier, ballotName(ballot));
  }

  #trace(round: number, { by, era }: QuorumReadConfirmation): void {
    const { next, barrier } = this.replica;
    const leader = barrier === undefined ? undefined : ballotNamed(barrier);
    this.effects.trace({ event: 'read by quorum', round, by: [...by], next, era, leader } satisfies ConsensusEvent);
  }

  /**
   * Holds one copy of a read until the replica has caught up to its read index. Drops it if too many wait; its proposer resends it. Queries
   * with an unproven index expire, and leave half of the room to the others.
   */
  #waitForLog(read: ReceivedRead): void {
    const { query } = read;
    const key = readKeyOf(query);
    const held = this.#waiting.get(key)?.query;
    // Keep the lowest index, but prefer a leader's to a quorum's, which the log may never reach.
    if (held !== undefined && held.quorumRead === undefined && (query.quorumRead !== undefined || held.index <= query.index)) return;
    this.#stopWaiting(key);
    const bytes = sizeOfQueries(query);
    const share = query.unprovenSince === undefined ? 1 : 1 / 2;
    if (this.#waiting.size >= share * MAX_QUEUED_READS || this.#waitingBytes + bytes > share * MAX_QUEUED_QUERY_BYTES) return;
    // Unsent results are discarded, because the state that gave them may have been found wrong.
    this.#waiting.set(key, read.results.length === 0 ? read : { ...read, executed: 0, results: [] });
    this.#waitingBytes += bytes;
  }

  #stopWaiting(key: string): void {
    const read = this.#waiting.get(key);
    if (read === undefined) return;
    this.#waiting.delete(key);
    this.#waitingBytes -= sizeOfQueries(read.query);
  }

  #runOrQueue(read: ReceivedRead, now: number): void {
    if (this.#usedMs >= TIME_SLICE_MS || !this.#run(read, now)) this.#queue.add(read);
    else if (this.#lastQueryMs >= TIME_SLICE_MS) this.#queue.finish(read, this.context.now());
  }

  /**
   * Runs a read's remaining queries in order, and sends the results. Returns false if it stopped early, which it does only after a whole
   * time slice of its own.
   */
  #run(read: ReceivedRead, startedAt: number): boolean {
    const { id, queries, quorumRead, timeoutMs } = read.query;
    const { resultBytes } = this.options;
    if (quorumRead !== undefined && this.context.tracing) this.#trace(id, quorumRead);
    let outcomes: Outcome[] = [];
    let bytes = 0;
    let elapsedMs = 0;
    for (let count = 1; read.executed < queries.length && elapsedMs < TIME_SLICE_MS;) {
      for (const end = Math.min(read.executed + count, queries.length); read.executed < end; read.executed++) {
        const outcome = this.outcomeOf(queries[read.executed] as Uint8Array);
        const size = sizeOfOutcome(outcome);
        // A proposer takes a long silence for a loss, so no message should occupy a slow link for long.
        if (bytes > 0 && bytes + size > Math.min(resultBytes, MESSAGE_CHUNK_BYTES)) {
          this.#addResults(read, outcomes);
          outcomes = [];
          bytes = 0;
        }
        outcomes.push(outcome);
        bytes += size;
      }
      const beforeMs = elapsedMs;
      elapsedMs = this.context.now() - startedAt;
      this.#lastQueryMs = (elapsedMs - beforeMs) / count;
      count = this.#lastQueryMs < CHEAP_QUERY_MS ? CHEAP_QUERIES_PER_READING : 1;
    }
    this.#addResults(read, outcomes);
    const isDone = read.executed === queries.length;
    if (isDone || timeoutMs !== undefined) this.#sendResults(read);
    this.#usedMs += elapsedMs;
    if (this.#usedMs < TIME_SLICE_MS) return isDone;
    this.#activity.endedAt = startedAt + elapsedMs;
    // A delay of 1 ms lets the event loop read the sockets, but does not sleep.
    this.effects.startTimer('querySlice', 1, { kind: Kind.querySliceTimer });
    return isDone;
  }

  /** Adds a message with the outcomes of the queries that ran last. */
  #addResults({ query: { id }, executed, results }: ReceivedRead, outcomes: readonly Outcome[]): void {
    const first = executed - outcomes.length;
    results.push({ kind: Kind.queryResults, id, index: this.replica.next, first, outcomes: encodeOutcomes(outcomes) });
  }

  /**
   * Sends the results, last queries first. The order protects older versions without exact results, which misread the data after a message's
   * outcomes as results of the following queries. A proposer that sends no timeout may be one of them, so it gets all results together.
   */
  #sendResults({ query, results }: ReceivedRead): void {
    const proposer = this.context.address('proposer', query.origin);
    const effects = query.isSequential ? this.effects : this.gated;
    for (let message = results.pop(); message !== undefined; message = results.pop()) effects.send(proposer, message);
  }
}
