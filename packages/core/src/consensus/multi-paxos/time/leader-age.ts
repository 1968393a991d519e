import { ballotName } from '../../ballot.js';
import type { Barrier } from '../leader/phase-2/barrier.js';
import type { Phase2Context } from '../leader/phase-2/phase-2-context.js';
import type { LeaderClock, Request } from '../messages.js';

/** Interval in ms after which a proposer that sends a request is sent the leader's time in office again. */
const AGE_RESEND_INTERVAL_MS = 1000;
/** Max number of proposers to track. Proposers outside the topology may keep appearing under new names. */
const MAX_TRACKED_PROPOSERS = 1024;

/**
 * An active leader's time in office, on its own clock. Reports it to proposers, which express request deadlines in that time, and enforces
 * these deadlines. (`RULES.md` §4.6) The proposer's side is `ProposalDeadlines`.
 */
export class LeaderAge {
  readonly #since: number;
  readonly #toldAt = new Map<string, number>();
  #leadersToldAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly leader: Pick<Phase2Context, 'context' | 'effects' | 'ballot'>,
    private readonly barrier: Pick<Barrier, 'format' | 'firstBallot'>,
  ) {
    this.#since = leader.context.now();
  }

  /** Time in ms since the leader took office, plus one so that a deadline of 0 has always passed. */
  get #age(): number {
    // hear: no more than the clock of that leader has shown
    return Math.floor(this.leader.context.now() - this.#since) + 1;
  }

  get #message(): LeaderClock {
    return { kind: 'reignIs', ballot: ballotName(this.leader.ballot), time: this.#age, format: this.barrier.format };
  }

  /**
   * True if the request is addressed to this leader. A request for another ballot may be stale; its proposer resends it if it is still
   * wanted. Also sends the proposer the time in office if it may not know it.
   */
  isMeant({ seq, origin, ballot }: Request): boolean {
    // propose: it leads at the ballot that the request names
    const isMeant = ballot === undefined || ballot === ballotName(this.leader.ballot);
    // Refresh the proposer's estimate periodically, because clocks drift.
    if (seq === 0 || !isMeant || this.leader.context.now() >= (this.#toldAt.get(origin) ?? 0) + AGE_RESEND_INTERVAL_MS) this.tell(origin);
    return isMeant;
  }

  /**
   * True if the request may be proposed now: commands until their deadline, and an outcome query only after it. Notifies a proposer whose
   * commands are too late.
   */
  isInTime({ origin, seq, ballot, until, payload }: Request): boolean {
    if (seq === 0 || ballot === undefined || until === undefined) return true;
    // propose: commands while it has led for no longer than the request says
    // propose: a question once it has led for longer than the request says
    const isOver = until < this.#age;
    // In format 1, an outcome query would be mistaken for the batch itself.
    if (payload.length === 0) return isOver && this.barrier.firstBallot !== undefined;
    if (isOver) this.tell(origin);
    return !isOver;
  }

  tell(proposer: string): void {
    const { context, effects } = this.leader;
    if (this.#toldAt.size >= MAX_TRACKED_PROPOSERS) this.#toldAt.clear();
    this.#toldAt.set(proposer, context.now());
    effects.send(context.address('proposer', proposer), this.#message);
  }

  /** Returns the message for the other nodes that may lead; undefined if it was sent recently. */
  forLeaders(): LeaderClock | undefined {
    const now = this.leader.context.now();
    if (now < this.#leadersToldAt + AGE_RESEND_INTERVAL_MS) return undefined;
    this.#leadersToldAt = now;
    return this.#message;
  }
}
