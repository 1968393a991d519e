import { EXACT_FORMAT, isLowerBallot } from '../../../replication/log/entry.js';
import { ballotNamed } from '../../ballot.js';
import type { LeaderClock, Request } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';
import type { Batch } from '../proposer/in-flight-batches.js';
import { LogTimeDeadlines, type ProposalDeadline, ProposalDeadlines } from './proposal-deadlines.js';

/** The payload of a request, with the ballot and deadline under which it may be proposed. */
export type TimedPayload = Pick<Request, 'payload' | 'ballot' | 'until'>;

const EMPTY_BYTES = new Uint8Array();

/**
 * Computes the deadlines after which a proposer's batches can no longer take effect. Each request carries its deadline, either on the
 * target leader's clock or in log time. Log time is used by older leaders and by receivers other than the leader. (`RULES.md` §4.6)
 */
export class BatchDeadlines {
  readonly #proposalDeadlines: ProposalDeadlines;
  readonly #logTimeDeadlines: LogTimeDeadlines;
  /**
   * `#reigns`: nodes that have reported their time in office. `#old`: nodes that did not respond, possibly because their version does not
   * support the request.
   */
  readonly #reigns = new Set<string>();
  readonly #old = new Set<string>();
  /** True if the log has a format that none of these older versions supports. */
  #areAllNew = false;

  constructor(options: Pick<MultiPaxosOptions, 'clockDrift' | 'election'>) {
    this.#proposalDeadlines = new ProposalDeadlines(options);
    this.#logTimeDeadlines = new LogTimeDeadlines(options);
  }

  /** Time in ms after a caller's deadline by which its command has either taken effect or never will. */
  get settledIn(): number {
    return this.#proposalDeadlines.settledIn;
  }

  /** True if replies carry the log time, which they do from format 2 on. */
  get areKnown(): boolean {
    return this.#logTimeDeadlines.areKnown;
  }

  /** Records the log time from a reply received at `at`. */
  told(time: number, at: number): void {
    this.#logTimeDeadlines.told(time, at);
  }

  /** Records a leader's time in office. Returns false if a later leader is known. */
  reignIs(reign: LeaderClock, at: number): boolean {
    const { node } = ballotNamed(reign.ballot);
    this.#reigns.add(node);
    this.#old.delete(node);
    this.#areAllNew ||= reign.format >= EXACT_FORMAT;
    return this.#proposalDeadlines.told(reign, at);
  }

  /** Records that `leader` did not respond, possibly because it does not support the request. */
  isSilent(leader: string): void {
    if (!this.#reigns.has(leader)) this.#old.add(leader);
  }

  /**
   * True if there is a time limit for copies of the batch to take effect. If replies carry no log time, the log has format 1, which has no
   * deadlines, so a copy sent then may take effect at any time.
   */
  hasEnd({ until }: Batch): boolean {
    return this.areKnown && until !== Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the request fields for a leader that checks deadlines on its own clock; undefined if it uses log time. After the batch's
   * deadline, the request only asks for the outcome.
   */
  byLeader(batch: Batch): (TimedPayload & ProposalDeadline) | undefined {
    const moment = this.#proposalDeadlines.of(batch.deadline);
    const isOld = !this.hasEnd(batch) || (this.#old.has(batch.sentTo) && !this.#areAllNew);
    if (moment === undefined || isOld) return undefined;
    const until = batch.last?.ballot === moment.ballot ? batch.last.until : 0;
    // send: until its deadline
    // ask: once it sends no commands any more
    if (batch.sentAt >= batch.deadline) return { payload: EMPTY_BYTES, ballot: moment.ballot, until };
    // ask: with the latest moment that it gave this ballot
    batch.last = { ballot: moment.ballot, until: Math.max(until, moment.until) };
    return { payload: batch.payload, ...batch.last };
  }

  /**
   * Returns the request fields for receivers that check deadlines against log time. Well after the deadline, `until` is 0, which has passed
   * even if log time has fallen back since.
   */
  byLogTime(batch: Batch): TimedPayload {
    // Copies sent before any log time was known have no deadline.
    batch.until ??= this.#logTimeDeadlines.of(batch.deadline) ?? Number.POSITIVE_INFINITY;
    if (batch.until === Number.POSITIVE_INFINITY) return { payload: batch.payload };
    const isOver = batch.sentAt >= batch.deadline + this.settledIn / 2;
    return { payload: batch.payload, until: isOver ? 0 : batch.until };
  }

  /**
   * True if the leader has refused the batch's last request: it named another ballot, or arrived too late although its callers may still be
   * waiting.
   */
  isRefused({ named, sentAt, deadline }: Batch, { ballot, time }: LeaderClock): boolean {
    return named !== undefined && (named.ballot !== ballot || (named.until < time && sentAt < deadline));
  }

  /**
   * True if no copy of the batch can take effect any more, given that one was too late at log time `time`. False if a copy was sent for a
   * later ballot, or one that is checked against log time has not expired.
   */
  isOver({ last, lateAt, until }: Batch, time: number): boolean {
    // conclude: it has sent the commands to no higher ballot than the answer tells
    if (last !== undefined && (lateAt === undefined || isLowerBallot(lateAt, last.ballot))) return false;
    return until === undefined || time > until;
  }
}
