import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { randomBelow } from '../../../../actor/random.js';
import type { TimeoutPolicy } from '../../../election/election-timeout.js';
import { lagAllowanceMs } from '../../../lag-allowance.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MultiPaxosOptions } from '../../options.js';
import { isNodeAlive } from './quiescence.js';

/** Each node in the order of preferred leaders waits longer than the previous one, by `election.least` divided by this. */
const STAGGER_DIVISOR = 4;
/** Max number of times, and of election timeouts, that a node which has seen no leader postpones its campaign. */
const MAX_POSTPONEMENTS = 10;
/** Max number of these postponements in favour of a more preferred node. */
const MAX_PREFERENCE_POSTPONEMENTS = 3;
/** Lag in ms above which a node is too busy with its running groups to campaign for another. */
const MAX_CAMPAIGN_LAG_MS = 50;

/**
 * The election timer, on which a node that does not lead campaigns. (Paxos Made Moderately Complex §3; `RULES.md` §4.4) Safety depends only
 * on ballots; timing only determines how soon there is a leader.
 */
export class ElectionTimer {
  /** The node that led last. */
  #gone: string | undefined;
  /** The commit index at the end of the last period. */
  #commit = 0;
  #waited = 0;
  #waitsSince = 0;

  /** `preferred` returns the preferred leaders, best first, or an empty list if there is no preference. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly options: Pick<MultiPaxosOptions, 'heartbeat' | 'election'>,
    private readonly preferred: () => readonly string[],
    private readonly timeout: TimeoutPolicy,
  ) {}

  /** The adaptive timeout in ms for a silent leader, election or quorum. */
  get patience(): number {
    return this.timeout.time + this.#lag;
  }

  /** Starts the first period, of two heartbeats. An existing leader makes contact within that time, so this node need not campaign. */
  begin(): void {
    // Nodes start one after another, and the last is the first to learn that all are up. It must wait for the preferred nodes.
    const turns = this.options.election.least * this.#turn;
    this.endIn(2 * this.options.heartbeat + this.timeout.jittered() - this.timeout.time + turns);
  }

  /** Restarts the full period, of which `silence` ms have already passed. */
  restart(silence = 0): void {
    this.endIn(Math.max(0, this.timeout.jittered() - silence));
  }

  /** Extends the period, because the leader made contact `silence` ms ago. */
  goOn(silence: number): void {
    this.endIn(this.timeout.jittered() + this.#lag - silence);
  }

  /** Schedules a short period to repeat the pre-vote, which disrupts no other node. It is long enough for this node to read the replies. */
  repeatSoon(): void {
    const { heartbeat } = this.options;
    this.endIn(2 * (heartbeat + lagAllowanceMs(this.context)) + randomBelow(this.context.random, heartbeat));
  }

  endIn(ms: number): void {
    const delay = ms + (this.options.election.least / STAGGER_DIVISOR + lagAllowanceMs(this.context)) * this.#turn;
    this.effects.startTimer('election', delay, { kind: 'electionTimer' });
  }

  stop(): void {
    this.effects.stopTimer('election');
  }

  /** Records that another node leads. */
  follows(leader: string): void {
    this.#gone = leader;
  }

  /** Handles the end of a period, and shortens the timeout if the commit index has advanced. */
  ended(commit: number): void {
    if (commit > this.#commit) this.timeout.progressed();
    this.#commit = commit;
  }

  /** Reports the duration of a phase 1 in ms. A new leader gets its first replies from a quorum no sooner than that. */
  phase1Took(ms: number): void {
    this.timeout.answersTake(ms);
  }

  /** Increases the timeout, which proved too short. */
  allowMore(): void {
    this.timeout.preempted();
  }

  /**
   * Returns true if this node, which has seen no leader since it started, should postpone its campaign once more. Thousands of groups may
   * have started together: a lagging node staggers its campaigns, and any node leaves a group to a live node that is preferred for it.
   */
  waits(): boolean {
    const { context } = this;
    const { node } = context.self;
    const preferred = this.preferred();
    if (this.#gone !== undefined || preferred.length === 0 || this.#waited >= MAX_POSTPONEMENTS) return false;
    if (this.#waited === 0) this.#waitsSince = context.now();
    const isLate = this.#lag > MAX_CAMPAIGN_LAG_MS && context.now() - this.#waitsSince < MAX_POSTPONEMENTS * this.options.election.least;
    // Defer only a limited number of times, because a live node may be unable to lead.
    const isLeft =
      this.#waited < MAX_PREFERENCE_POSTPONEMENTS &&
      preferred.slice(0, Math.max(0, preferred.indexOf(node))).some((other) => isNodeAlive(context, other));
    if (!isLate && !isLeft) return false;
    this.#waited++;
    if (isLeft) this.restart();
    // Wake any quiesced leader, so that it makes itself known.
    if (!isLate) for (const other of preferred) if (other !== node) this.effects.send(context.address('leader', other), { kind: 'wake' });
    return true;
  }

  /** The number of other nodes that are preferred to this one as leader. */
  get #turn(): number {
    const others = this.preferred().filter((node) => node !== this.#gone);
    return Math.max(0, others.indexOf(this.context.self.node));
  }

  get #lag(): number {
    return this.context.lag?.() ?? 0;
  }
}
