import { isLowerBallot } from '../../../replication/log/entry.js';
import { SLOWEST } from '../../log-clock.js';
import type { LeaderClock } from '../messages.js';
import type { MultiPaxosOptions } from '../options.js';

/**
 * Number of election timeouts after a caller's deadline during which its command may still take effect. By then the next leader has started
 * without it.
 */
const IN_DOUBT_ELECTION_TIMEOUTS = 2;

type LeaderTenure = Omit<LeaderClock, 'kind'>;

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
  #told: (LeaderTenure & { readonly at: number }) | undefined;
  readonly #drift: number;

  constructor(private readonly options: Pick<MultiPaxosOptions, 'clockDrift' | 'election'>) {
    this.#drift = Math.min(options.clockDrift, 0.5);
  }

  /** Time in ms after a caller's deadline by which its command has either taken effect or never will. */
  get settledIn(): number {
    return IN_DOUBT_ELECTION_TIMEOUTS * this.options.election.most;
  }

  /** Records a leader's time in office, received at `at`. Returns false if a later leader is known. */
  told({ ballot, time, format }: LeaderTenure, at: number): boolean {
    const known = this.reignAt(at);
    if (known !== undefined && isLowerBallot(ballot, known.ballot)) return false;
    // Ignore a delayed report, which gives a weaker bound.
    if (ballot !== known?.ballot || time > known.time) this.#told = { ballot, time, format, at };
    return true;
  }

  /** Returns a lower bound on the leader's time in office at local time `now`; undefined until a leader has reported it. */
  reignAt(now: number): LeaderTenure | undefined {
    if (this.#told === undefined) return undefined;
    const { ballot, time, format, at } = this.#told;
    return { ballot, time: whole(time + (now - at) * (1 - 2 * this.#drift)), format };
  }

  /** Converts a caller's `deadline` to a ballot and a deadline on the leader's clock. */
  of(deadline: number): ProposalDeadline | undefined {
    // send: with a last moment that is not after its deadline
    // send: with a last moment that is not before its deadline
    const reign = this.reignAt(deadline);
    return reign && { ballot: reign.ballot, until: reign.time };
  }
}

/**
 * Grace period, in election timeouts, for which a leader may still propose a command after its deadline if log time runs at its slowest.
 */
const GRACE_ELECTION_TIMEOUTS = 1 / 4;

/** Computes proposal deadlines in log time, for leaders of versions up to 3ac3ade5. The counterpart of `ProposalDeadlines`. */
export class LogTimeDeadlines {
  /** The log time of the last reply, and the local time at which that reply arrived. */
  #told: { readonly time: number; readonly at: number } | undefined;

  constructor(private readonly options: Pick<MultiPaxosOptions, 'clockDrift' | 'election'>) {}

  /** True if replies carry the log time, which they do from format 2 on. */
  get areKnown(): boolean {
    return this.#told !== undefined;
  }

  told(time: number, at: number): void {
    if (time >= (this.#told?.time ?? 0)) this.#told = { time, at };
  }

  of(deadline: number): number | undefined {
    if (this.#told === undefined) return undefined;
    const drift = Math.min(this.options.clockDrift, 1);
    const { time, at } = this.#told;
    const left = deadline - at;
    return whole(
      time + Math.min(left, (left * SLOWEST * (1 - drift)) / (1 + drift) + GRACE_ELECTION_TIMEOUTS * this.options.election.most),
    );
  }
}

/** Clamps a time to a non-negative safe integer. A caller may wait forever, but messages cannot encode infinity. */
const whole = (moment: number): number => Math.min(Math.max(0, Math.floor(moment)), Number.MAX_SAFE_INTEGER);
