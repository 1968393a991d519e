import { ballotName } from '../../../ballot.js';
import { Kind } from '../../messages/kinds.js';
import type { LeaderTimeInOffice, Request } from '../../messages.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';

/**
 * Min interval in ms between routine reports to a proposer of the time since the leader's election. The reports are triggered by that
 * proposer's requests.
 */
const CLOCK_REPORT_INTERVAL_MS = 1000;
/** Max number of proposers to track. Proposers outside the topology may keep appearing under new names. */
const MAX_TRACKED_PROPOSERS = 1024;

/**
 * An active leader's time in office, on its own clock. Reports it to proposers, which express request deadlines in that time, and enforces
 * these deadlines. (`RULES.md` §4.6) The proposer's side is `ProposalDeadlines`.
 */
export class LeaderDeadlineEnforcer {
  readonly #electedAt: number;
  readonly #sentAt = new Map<string, number>();
  #sentToLeadersAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly leader: Pick<Phase2Context, 'context' | 'effects' | 'ballot'>,
    private readonly barrier: Pick<BarrierEntryProposer, 'format'>,
  ) {
    this.#electedAt = leader.context.now();
  }

  /** Time in ms since the leader took office, plus one so that a deadline of 0 has always passed. */
  get #timeInOfficeMs(): number {
    // Measure the time since the election on this leader's own clock. Proposers derive their deadlines from it, and the same clock enforces
    // them.
    // Spec rule "hear: no more than the clock of that leader has shown"
    return Math.floor(this.leader.context.now() - this.#electedAt) + 1;
  }

  get #message(): LeaderTimeInOffice {
    return {
      kind: Kind.leaderTimeInOffice,
      ballot: ballotName(this.leader.ballot),
      time: this.#timeInOfficeMs,
      format: this.barrier.format,
    };
  }

  /**
   * True unless the request names another leader's ballot. Such a request may be stale; its proposer resends it if it is still wanted. Also
   * sends the proposer the time since this leader's election, if it may not know it.
   */
  isForThisLeader({ seq, origin, ballot }: Request, now = this.leader.context.now()): boolean {
    // Accept a request that names a ballot only if it is this leader's.
    // Spec rule "propose: it leads at the ballot that the request names"
    const isForThisLeader = ballot === undefined || ballot === ballotName(this.leader.ballot);
    // Send this leader's ballot and time since election to a proposer that may not know them, and repeat them periodically, because clocks
    // drift.
    if (seq === 0 || !isForThisLeader) this.sendClockTo(origin);
    else this.refreshClock(origin, now);
    return isForThisLeader;
  }

  /**
   * True if the request may be proposed now. Commands may be proposed until their deadline, and a request that only asks for a batch's
   * outcome only after it. Notifies a proposer whose commands are too late.
   */
  isInTime({ origin, seq, ballot, until, payload }: Request): boolean {
    if (seq === 0 || ballot === undefined || until === undefined) return true;
    // The request's deadline is in ms since this leader's election. Commands are proposed only up to it, and a request that asks for an
    // earlier batch's outcome only after it.
    // Spec rule "propose: commands while it has led for no longer than the request says"
    // Spec rule "propose: a question once it has led for longer than the request says"
    const isExpired = until < this.#timeInOfficeMs;
    // An empty payload asks for an earlier batch's outcome.
    if (payload.length === 0) return isExpired;
    if (isExpired) this.sendClockTo(origin);
    return !isExpired;
  }

  /** Returns the time in ms for which the request may still be proposed. It is infinite unless its deadline is on this leader's clock. */
  timeLeftMs({ ballot, until }: Request, now: number): number {
    return ballot === undefined || until === undefined ? Number.POSITIVE_INFINITY : until - Math.floor(now - this.#electedAt) - 1;
  }

  refreshClock(proposer: string, now: number): void {
    if (now >= (this.#sentAt.get(proposer) ?? 0) + CLOCK_REPORT_INTERVAL_MS) this.sendClockTo(proposer);
  }

  sendClockTo(proposer: string): void {
    const { context, effects } = this.leader;
    if (this.#sentAt.size >= MAX_TRACKED_PROPOSERS) this.#sentAt.clear();
    this.#sentAt.set(proposer, context.now());
    effects.send(context.address('proposer', proposer), this.#message);
  }

  clockReportForLeaders(): LeaderTimeInOffice | undefined {
    const now = this.leader.context.now();
    if (now < this.#sentToLeadersAt + CLOCK_REPORT_INTERVAL_MS) return undefined;
    this.#sentToLeadersAt = now;
    return this.#message;
  }
}
