import { type Entry, EntryType, emptyEntry } from '../../../../replication/log/entry.js';
import type { SuspendedTime } from '../../../../wiring/injection-tokens.js';
import type { PeerTracker } from '../peer-tracker.js';
import type { Phase1Result } from '../phase-1/phase-1.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';
import type { Phase2 } from '../phase-2/proposals.js';
import { LeaderLogTime, MAX_LOG_TIME_SKEW_MS } from './leader-log-time.js';
import { timeAfter } from './log-time-after-recovery.js';
import { LogTimeResync } from './log-time-resync.js';
import { TickScheduler } from './tick-scheduler.js';

/**
 * Keeps log time at an active leader: timestamps new entries, proposes ticks for the state machine's deadlines, and steps log time forward
 * at an operator's request.
 */
export class LogTimeKeeper {
  readonly #clock: LeaderLogTime;
  readonly #ticks: TickScheduler;
  readonly #resync: LogTimeResync;
  /** Undefined unless this node is the group's only member, and can detect a suspend. */
  readonly #suspendedTime: SuspendedTime | undefined;
  /** The last reading of `#suspendedTime`. The suspends before it explain no further lag. */
  #lastSuspendedMs: number;
  readonly #group: string;

  /** `endQuiescence` restarts an idle leader's heartbeats. */
  constructor(
    { context, effects, placement }: Phase2Context,
    private readonly phase2: Phase2,
    private readonly barrier: BarrierEntryProposer,
    peers: PeerTracker,
    phase1: Phase1Result,
    private readonly endQuiescence: () => void,
    suspendedTime?: SuspendedTime,
  ) {
    const { clocks, learners } = peers;
    const members = new Set([...placement.acceptors, ...placement.learners, ...placement.leaders, ...placement.proposers]);
    this.#group = context.self.group;
    this.#suspendedTime = members.size === 1 ? suspendedTime : undefined;
    this.#lastSuspendedMs = this.#suspendedMs;
    this.#suspendedTime?.leaders.set(this.#group, () => this.#explainsLag(this.#suspendedMs - this.#lastSuspendedMs));
    this.#clock = new LeaderLogTime(context, effects, clocks, timeAfter(learners.localState, phase1), phase1.time ?? clocks.time);
    this.#ticks = new TickScheduler(effects, () => this.stamp());
    this.#resync = new LogTimeResync(context, effects, peers, this.#clock, phase2, () => this.#proposeStep());
  }

  /** Returns the timestamp for a new entry. */
  stamp(): number {
    return this.#clock.stamp();
  }

  /** The offset in ms of log time from this node's wall clock; positive if log time is ahead. */
  get wallClockOffsetMs(): number {
    return this.#clock.wallClockOffsetMs;
  }

  /** True while a step to the wall clocks is pending. */
  get isResyncing(): boolean {
    return this.#resync.isBusy;
  }

  /** Sets the log time at which the state machine wants a tick; undefined for none. */
  setDeadline(deadline: number | undefined): void {
    this.#ticks.setDeadline(deadline);
  }

  onHeartbeat(): void {
    const wasResyncing = this.isResyncing;
    if (this.barrier.isChosen) this.#resync.tick();
    if (wasResyncing && !this.isResyncing) this.#lastSuspendedMs = this.#suspendedMs;
    if (!this.isResyncing) this.#clock.checkSkew();
  }

  onTickTimer(): void {
    const time = this.#ticks.onTimer();
    if (time === undefined) return;
    this.endQuiescence();
    this.#proposeTick(time);
  }

  /** Steps log time forward to the nodes' wall clocks, which an operator has confirmed as correct. */
  startResync(): void {
    this.endQuiescence();
    this.#resync.start();
  }

  /**
   * At a group's only member, steps log time over a suspend that explains its whole lag. Call it before commands are timestamped, because
   * a later step would end their leases and timeouts at once.
   */
  skipSuspend(): void {
    if (this.#suspendedTime === undefined || -this.wallClockOffsetMs <= MAX_LOG_TIME_SKEW_MS) return;
    const pauseMs = this.#suspendedMs - this.#lastSuspendedMs;
    this.#lastSuspendedMs += pauseMs;
    if (!this.#explainsLag(pauseMs)) return;
    this.#clock.stepForwardTo(this.stamp() - this.wallClockOffsetMs);
    this.#proposeStep();
    // This renews the clock reading that log time follows, which is from before the suspend.
    this.startResync();
  }

  /** Called when the leader steps down. */
  end(): void {
    this.#suspendedTime?.leaders.delete(this.#group);
  }

  get #suspendedMs(): number {
    return this.#suspendedTime?.totalMs() ?? 0;
  }

  /** Returns true if log time lags, and a suspend of `pauseMs` explains the whole lag. */
  #explainsLag(pauseMs: number): boolean {
    const lagMs = -this.wallClockOffsetMs;
    return Math.min(lagMs, pauseMs) > MAX_LOG_TIME_SKEW_MS && lagMs <= pauseMs + MAX_LOG_TIME_SKEW_MS;
  }

  /**
   * Creates a tick, an entry that only advances log time. It names this leader's ballot, so that acceptors learn its time, and so that
   * replicas ignore that time if a later leader has superseded the tick.
   */
  tickEntry(time: number): Entry {
    return { ...emptyEntry(EntryType.Tick, time), firstBallot: this.barrier.firstBallot };
  }

  /** Records a step of log time in the log, and lets the deadlines that it has passed take effect. */
  #proposeStep(): void {
    this.#proposeTick(this.#ticks.onTimer() ?? this.stamp());
  }

  #proposeTick(time: number): void {
    this.phase2.propose([this.tickEntry(time)]);
  }
}
