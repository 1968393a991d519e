import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { randomBelow } from '../../../../actor/random.js';
import type { TimeoutPolicy } from '../../../election/election-timeout.js';
import { lagAllowanceMs } from '../../../lag-timeout-extension.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { isNodeAlive } from '../../shared/peer-liveness.js';

/**
 * Staggers elections: each node in the order of preferred leaders waits longer than the previous one, by the min election timeout
 * (`election.min`) divided by this.
 */
const STAGGER_DIVISOR = 4;
/**
 * Limits how long a node that has seen no leader since it started postpones its campaign: at most this many times and, if the reason is its
 * lag, for at most this many election timeouts.
 */
const MAX_POSTPONEMENTS = 10;
/** Max number of times that a node postpones its first campaign in favour of a live node that is preferred as leader. */
const MAX_PREFERENCE_POSTPONEMENTS = 3;
/**
 * Processing lag in ms above which a node postpones its first campaign in a group, because it is too busy with the groups that already run.
 */
const MAX_CAMPAIGN_LAG_MS = 50;

/**
 * The election timer, on which a node that does not lead campaigns. (Paxos Made Moderately Complex §3; `RULES.md` §4.4) Safety depends only
 * on ballots; timing only determines how soon there is a leader.
 */
export class ElectionTimer {
  #lastLeader: string | undefined;
  /** The commit index when the election timer last fired, used to detect progress since then. */
  #commit = 0;
  #postponements = 0;
  #postponedSince = 0;

  /** `preferred` returns the preferred leaders, best first, or an empty list if there is no preference. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly options: Pick<MultiPaxosOptions, 'heartbeat' | 'election'>,
    private readonly preferred: () => readonly string[],
    private readonly timeout: TimeoutPolicy,
  ) {}

  /**
   * The current election timeout in ms, plus this node's processing lag. It bounds the wait for a silent leader, an election or a quorum.
   */
  get timeoutMs(): number {
    return this.timeout.time + this.#lag;
  }

  /** Returns the part of a link's delay that may extend the timeout. `settledIn` relies on a total of at most `election.max`. */
  linkAllowanceMs(delayMs: number): number {
    return Math.max(0, Math.min(delayMs, this.options.election.max - this.timeout.time));
  }

  /** The first delay is about two heartbeats. An existing leader makes contact within that time, so this node need not campaign. */
  startAtBoot(): void {
    // Delay the campaign by this node's rank among the preferred leaders. Otherwise the node that starts last would win, because it is the
    // first to learn that all nodes are up.
    const staggerMs = this.options.election.min * this.#rank;
    this.expireIn(2 * this.options.heartbeat + this.timeout.jittered() - this.timeout.time + staggerMs);
  }

  /** Restarts the election timer with the full timeout, less the `silence` ms for which the leader has already been silent. */
  restart(silence = 0): void {
    this.expireIn(Math.max(0, this.timeout.jittered() - silence));
  }

  /** Restarts the election timer to fire one timeout after the leader's last contact, which was `silence` ms ago. */
  restartFromLastContact(silence: number): void {
    this.expireIn(this.timeout.jittered() + this.#lag - silence);
  }

  /** A pre-vote disrupts no other node, so the delay is short, but long enough for this node to read the replies. */
  schedulePreVoteRetry(): void {
    const { heartbeat } = this.options;
    this.expireIn(2 * (heartbeat + lagAllowanceMs(this.context)) + randomBelow(this.context.random, heartbeat));
  }

  expireIn(ms: number): void {
    const delay = ms + (this.options.election.min / STAGGER_DIVISOR + lagAllowanceMs(this.context)) * this.#rank;
    this.effects.startTimer('election', delay, { kind: Kind.electionTimer });
  }

  stop(): void {
    this.effects.stopTimer('election');
  }

  onLeaderKnown(leader: string): void {
    this.#lastLeader = leader;
  }

  /** Called when the election timer fires. Shortens the timeout if the commit index has advanced since the last time. */
  onExpired(commit: number): void {
    if (commit > this.#commit) this.timeout.progressed();
    this.#commit = commit;
  }

  /**
   * Raises the election timeout above `ms`, the duration of a phase 1, because a new leader gets its first replies from a quorum no sooner
   * than that.
   */
  recordPhase1Duration(ms: number): void {
    this.timeout.recordRoundTrip(ms);
  }

  /** Increases the election timeout, after an election or a quorum took longer than it allowed. */
  increaseTimeout(): void {
    this.timeout.preempted();
  }

  /**
   * Returns true if this node, which has seen no leader since it started, should postpone its campaign once more. Thousands of groups may
   * have started together: a lagging node staggers its campaigns, and any node leaves a group to a live node that is preferred for it.
   */
  shouldPostpone(): boolean {
    const { context } = this;
    const { node } = context.self;
    const preferred = this.preferred();
    if (this.#lastLeader !== undefined || preferred.length === 0 || this.#postponements >= MAX_POSTPONEMENTS) return false;
    if (this.#postponements === 0) this.#postponedSince = context.now();
    const isLagging =
      this.#lag > MAX_CAMPAIGN_LAG_MS && context.now() - this.#postponedSince < MAX_POSTPONEMENTS * this.options.election.min;
    // Leave the election to a live node that is preferred as leader, but only a few times, because that node may be unable to lead.
    const defersToPreferred =
      this.#postponements < MAX_PREFERENCE_POSTPONEMENTS &&
      preferred.slice(0, Math.max(0, preferred.indexOf(node))).some((other) => isNodeAlive(context, other));
    if (!isLagging && !defersToPreferred) return false;
    this.#postponements++;
    if (defersToPreferred) this.restart();
    if (!isLagging) this.wakePreferred();
    return true;
  }

  /** An existing leader may have stopped its heartbeats because the group is idle. Wakes the possible leaders, so that it announces itself. */
  wakePreferred(): void {
    const { context } = this;
    for (const other of this.preferred())
      if (other !== context.self.node) this.effects.send(context.address('leader', other), { kind: Kind.endQuiescence });
  }

  /** The number of other nodes that are preferred to this one as leader. */
  get #rank(): number {
    const others = this.preferred().filter((node) => node !== this.#lastLeader);
    return Math.max(0, others.indexOf(this.context.self.node));
  }

  get #lag(): number {
    return this.context.lag?.() ?? 0;
  }
}
