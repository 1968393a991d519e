import { isLowerBallot } from '../../../replication/log/entry.js';
import { clampTime } from '../../calls/remote-deadline.js';
import { SLOWEST } from '../../log-clock.js';
import type { LeaderTimeInOffice, Request } from '../messages.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { type ProposalDeadline, ProposalDeadlines } from '../shared/proposal-deadlines.js';
import type { Batch } from './in-flight-batches.js';

/** The payload of a request, with the ballot and deadline under which it may be proposed. */
export type TimedPayload = Pick<Request, 'payload' | 'ballot' | 'until'>;

/** A queued batch gets a later proposal deadline this many ms before the current one, if it gains at least `MIN_RENEWAL_GAIN_MS`. */
const RENEWAL_MS = 700;
const MIN_RENEWAL_GAIN_MS = 200;
/**
 * How long after a caller's deadline a leader may still propose the command if log time, which can be slowed to let the wall clocks catch
 * up, runs at its slowest. In election timeouts.
 */
const GRACE_ELECTION_TIMEOUTS = 1 / 4;
const EMPTY_BYTES = new Uint8Array();

/**
 * Computes the deadlines after which a proposer's batches can no longer take effect. Each request carries its deadline, either on the
 * target leader's clock or in log time. Log time is used by receivers other than the leader, and until a leader has reported its clock. (`RULES.md` §4.6)
 */
export class BatchDeadlines {
  readonly #proposalDeadlines: ProposalDeadlines;
  /** The log time of the last reply, and the local time at which that reply arrived. */
  #lastReply: { readonly time: number; readonly at: number } | undefined;
  #hasClockReport = false;

  constructor(private readonly options: Pick<MultiPaxosOptions, 'clockDrift' | 'election'>) {
    this.#proposalDeadlines = new ProposalDeadlines(options);
  }

  /** Time in ms after a caller's deadline by which its command has either taken effect or never will. */
  get settledIn(): number {
    return this.#proposalDeadlines.settledIn;
  }

  /** True if replies carry the log time (the leader's timestamp in the log), which they do from log format 2 on. */
  get hasLogTime(): boolean {
    return this.#lastReply !== undefined;
  }

  /** True if every request for a new batch can have its deadline on the leader's clock, whichever node leads. */
  get hasLeaderClock(): boolean {
    return this.hasLogTime && this.#hasClockReport;
  }

  /** Returns the newest ballot whose leader has reported its clock. */
  ballotAt(now: number): string | undefined {
    return this.#proposalDeadlines.timeInOfficeAt(now)?.ballot;
  }

  recordLogTime(time: number, at: number): void {
    if (time >= (this.#lastReply?.time ?? 0)) this.#lastReply = { time, at };
  }

  /** Records a leader's report of the time since its election, received at local time `at`. Returns false if a later leader is known. */
  recordLeaderClock(clock: LeaderTimeInOffice, at: number): boolean {
    this.#hasClockReport = true;
    return this.#proposalDeadlines.recordLeaderClock(clock, at);
  }

  /**
   * True if every transmission of the batch has a deadline after which it cannot take effect. Log format 1, whose replies carry no log
   * time, has no deadlines, so a batch sent under it may take effect at any time.
   */
  canExpire({ until }: Batch): boolean {
    return this.hasLogTime && until !== Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the request fields with a deadline on the leader's clock; undefined if there is none yet. After the batch's
   * deadline, the request only asks for the outcome.
   */
  fieldsForLeaderClock(batch: Batch): (TimedPayload & ProposalDeadline) | undefined {
    const proposalDeadline = this.#proposalDeadlines.toLeaderDeadline(batch.deadline);
    if (proposalDeadline === undefined || !this.canExpire(batch)) return undefined;
    const until = batch.last?.ballot === proposalDeadline.ballot ? batch.last.until : 0;
    // Send the commands only until the batch's deadline. After it, send an empty payload, which only asks for the outcome.
    // Spec rule "send: until its deadline"
    // Spec rule "ask: once it sends no commands any more"
    if (batch.sentAt >= batch.deadline) return { payload: EMPTY_BYTES, ballot: proposalDeadline.ballot, until };
    // Remember the latest deadline with which the batch was sent to this ballot's leader. A later request that asks for the batch's outcome
    // must name that deadline.
    // Spec rule "ask: with the latest moment that it gave this ballot"
    batch.last = { ballot: proposalDeadline.ballot, until: Math.max(until, proposalDeadline.until) };
    return { payload: batch.payload, ballot: batch.last.ballot, until: batch.last.until };
  }

  /**
   * Returns the request fields for receivers that check deadlines against log time. Well after the batch's deadline, `until` is set to 0,
   * so that the request counts as expired even if log time has moved backwards since.
   */
  fieldsForLogTime(batch: Batch): TimedPayload {
    // Fix the batch's deadline in log time at its first transmission. If no log time was known then, the batch never gets such a deadline.
    batch.until ??= this.#toLogTimeDeadline(batch.deadline) ?? Number.POSITIVE_INFINITY;
    if (batch.until === Number.POSITIVE_INFINITY) return { payload: batch.payload };
    const isExpired = batch.sentAt >= batch.deadline + this.settledIn / 2;
    return { payload: batch.payload, until: isExpired ? 0 : batch.until };
  }

  #toLogTimeDeadline(deadline: number): number | undefined {
    if (this.#lastReply === undefined) return undefined;
    const drift = Math.min(this.options.clockDrift, 1);
    const { time, at } = this.#lastReply;
    const left = deadline - at;
    return clampTime(
      time + Math.min(left, (left * SLOWEST * (1 - drift)) / (1 + drift) + GRACE_ELECTION_TIMEOUTS * this.options.election.max),
    );
  }

  /**
   * True if the leader's report of its ballot and time since election shows that it refused the batch's last request. Either the request
   * named another ballot, or it was sent before the callers' deadline but has expired on the leader's clock.
   */
  isRefused({ named, sentAt, deadline, atLeader }: Batch, { ballot, time }: LeaderTimeInOffice): boolean {
    return named !== undefined && (named.ballot !== ballot || (named.until < time && sentAt < deadline && atLeader !== 'dropped'));
  }

  /**
   * True if a batch that waits at the leader is about to expire there well before its callers' deadline. The allowance for clock drift
   * shortens a timeout by a tenth. A new copy has a later proposal deadline, and keeps the position in the queue.
   */
  needsRenewal({ named, deadline }: Batch, now: number): boolean {
    const clock = this.#proposalDeadlines.timeInOfficeAt(now);
    if (named === undefined || named.ballot !== clock?.ballot || named.until - clock.time > RENEWAL_MS) return false;
    return (this.#proposalDeadlines.toLeaderDeadline(deadline)?.until ?? 0) - named.until >= MIN_RENEWAL_GAIN_MS;
  }

  /**
   * True if no copy of the batch that was sent can still take effect, given that one copy missed its deadline at log time `time`. False if
   * the batch was also sent to a later ballot, or with a deadline in log time that has not passed.
   */
  isExpired({ last, lateAt, until }: Batch, time: number): boolean {
    // The batch may still take effect if its commands were sent to a higher ballot than the one under which a learner saw it miss its
    // deadline.
    // Spec rule "conclude: it has sent the commands to no higher ballot than the answer tells"
    if (last !== undefined && (lateAt === undefined || isLowerBallot(lateAt, last.ballot))) return false;
    return until === undefined || time > until;
  }
}
