import { isLowerBallot } from '../../../replication/log/entry.js';
import { clampTime } from '../../calls/remote-deadline.js';
import type { LeaderTimeInOffice } from '../messages.js';
import type { MultiPaxosOptions } from './options.js';

/**
 * Number of election timeouts after a caller's deadline during which its command may still take effect. After that, any new leader has
 * taken over without the command.
 */
const IN_DOUBT_ELECTION_TIMEOUTS = 2;

type LeaderTenure = Omit<LeaderTimeInOffice, 'kind'>;

/** The ballot under which a request may be proposed, and its deadline in ms since that ballot's leader took office. */
export interface ProposalDeadline {
  readonly ballot: string;
  readonly until: number;
}

/**
 * Computes proposal deadlines on the leader's clock, so that callers can be given a time after which a timed-out command can no longer take
 * effect. The leader enforces the deadlines on its own clock, and reports its time in office. (`RULES.md` §4.6)
 */
export class ProposalDeadlines {
  #lastReport: (LeaderTenure & { readonly at: number }) | undefined;
  readonly #drift: number;

  constructor(private readonly options: Pick<MultiPaxosOptions, 'clockDrift' | 'election'>) {
    this.#drift = Math.min(options.clockDrift, 0.5);
  }

  /** Time in ms after a caller's deadline by which its command has either taken effect or never will. */
  get settledIn(): number {
    return IN_DOUBT_ELECTION_TIMEOUTS * this.options.election.max;
  }

  /** Records a leader's report of the time since its election, received at local time `at`. Returns false if a later leader is known. */
  recordLeaderClock({ ballot, time, format }: LeaderTenure, at: number): boolean {
    const known = this.timeInOfficeAt(at);
    if (known !== undefined && isLowerBallot(ballot, known.ballot)) return false;
    // Keep the current estimate if the same leader's report shows no later time: the report was delayed, and is a weaker lower bound on its
    // clock.
    if (ballot !== known?.ballot || time > known.time) this.#lastReport = { ballot, time, format, at };
    return true;
  }

  /**
   * Returns a lower bound on how long the leader has led at local time `now`, allowing for clock drift; undefined until a leader has
   * reported its clock.
   */
  timeInOfficeAt(now: number): LeaderTenure | undefined {
    if (this.#lastReport === undefined) return undefined;
    const { ballot, time, format, at } = this.#lastReport;
    return { ballot, time: clampTime(time + (now - at) * (1 - 2 * this.#drift)), format };
  }

  /** Converts a caller's `deadline` to a ballot and a deadline on the leader's clock. */
  toLeaderDeadline(deadline: number): ProposalDeadline | undefined {
    // The request expires at the time that the leader's clock will show at the caller's deadline, as estimated from its last report.
    // Spec rule "send: with a last moment that is not after its deadline"
    // Spec rule "send: with a last moment that is not before its deadline"
    const tenure = this.timeInOfficeAt(deadline);
    return tenure && { ballot: tenure.ballot, until: tenure.time };
  }
}
