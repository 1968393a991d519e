import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { encodeOutcomes, type Outcome } from '../../../replication/log/batch.js';
import { isLowerBallot } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import { outcomeWithin, sizeOfOutcome } from '../../../replication/values/lossless-results.js';
import { type Ballot, ballotName, ballotNamed } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { MultiPaxosMessage, Query, ToldByQuorum } from '../messages.js';

/**
 * Max number of query messages that may wait for the log; `MAX_WAITING_BYTES` bounds their size. Excess queries are dropped, and proposers resend
 * them.
 */
const MAX_WAITING_QUERIES = 16_384;
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
const ANSWER_TOO_LARGE: Outcome = { ok: false, bytes: new TextEncoder().encode('the answer is larger than resultBytes') };

/** Answers queries from the local replica, each once all slots below its index are executed. (`RULES.md` §4.3 b) */
export class Queries {
  #waiting: Query[] = [];
  #bytes = 0;

  /** `resultBytes` is the max size of one result, and of all results in one message. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'barrier' | 'membership' | 'query' | 'isInDoubt'>,
    private readonly resultBytes: number,
  ) {}

  /** Answers the query, or queues it until the replica has caught up. Returns false if it was queued. */
  take(query: Query): boolean {
    const { index, told } = query;
    // readByQuorum: they have voted for nothing from that slot on
    if (this.replica.isInDoubt || index > this.replica.next || (told !== undefined && !this.#hasBegun(told.promised))) {
      this.#hold(query);
      return false;
    }
    // readByQuorum: no later era is decided below that slot
    // The acceptors of a later era may have chosen more, so drop the query. The proposer falls back to the leader.
    if (told !== undefined && told.era < (this.replica.membership?.newest.era ?? 0)) return true;
    if (told !== undefined && this.context.tracing) this.#trace(query.id, told);
    this.answer(query);
    return true;
  }

  /** True if the barrier of `ballot`, or of a higher ballot, has been executed. */
  #hasBegun(ballot: Ballot): boolean {
    const { barrier } = this.replica;
    // readByQuorum: the leader that they follow has its barrier below
    return barrier === undefined || !isLowerBallot(barrier, ballotName(ballot));
  }

  #trace(round: number, { by, era }: ToldByQuorum): void {
    const { next, barrier } = this.replica;
    const leader = barrier === undefined ? undefined : ballotNamed(barrier);
    this.effects.trace({ event: 'read by quorum', round, by: [...by], next, era, leader } satisfies ConsensusEvent);
  }

  /** Queues a query that cannot be answered yet, or drops it if the queue is full. */
  #hold(query: Query): void {
    const bytes = query.queries.reduce((sum, { length }) => sum + length, 0);
    if (this.#waiting.length >= MAX_WAITING_QUERIES || this.#bytes + bytes > MAX_WAITING_BYTES) return;
    this.#waiting.push(query);
    this.#bytes += bytes;
  }

  /** Answers the queued queries that have become ready. Call after executing entries. */
  answerHeld(): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#bytes = 0;
    for (const query of waiting) this.take(query);
  }

  /**
   * Runs the queries and sends the results. Large results are split across several messages, last queries first. Versions without exact
   * results misread the data after a message's outcomes as results of the next queries; in this order, these queries are already answered.
   */
  answer({ origin, id, queries }: Query): void {
    const proposer = this.context.address('proposer', origin);
    let first = queries.length;
    let outcomes: Outcome[] = [];
    let bytes = 0;
    const send = (): void => {
      const told = encodeOutcomes(outcomes.reverse());
      this.effects.send(proposer, { kind: 'answers', id, index: this.replica.next, first, outcomes: told });
      outcomes = [];
      bytes = 0;
    };
    for (const query of queries.toReversed()) {
      const outcome = outcomeWithin(this.resultBytes, this.replica.query(query)) ?? ANSWER_TOO_LARGE;
      const size = sizeOfOutcome(outcome);
      if (bytes + size > this.resultBytes) send();
      outcomes.push(outcome);
      bytes += size;
      first--;
    }
    send();
  }
}
