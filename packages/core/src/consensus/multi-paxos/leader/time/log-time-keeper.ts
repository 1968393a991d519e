import type { Subscription } from 'rxjs';
import type { SuspendedTime } from '../../../../actor/actor.js';
import { type Entry, EntryType, emptyEntry } from '../../../../replication/log/entry.js';
import type { PeerTracker } from '../peer-tracker.js';
import type { Phase1Result } from '../phase-1/phase-1.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';
import type { Phase2 } from '../phase-2/proposals.js';
import { LeaderLogTime } from './leader-log-time.js';
import { timeAfter } from './log-time-after-recovery.js';
import { LogTimeResync } from './log-time-resync.js';
import { TickScheduler } from './tick-scheduler.js';

/** Max time in ms of suspends that a leader makes up for by slewing. */
const MAX_MISSED_SUSPEND_MS = 500;

/**
 * Keeps log time at an active leader: timestamps new entries, proposes ticks for the state machine's deadlines, and steps log time forward
 * at an operator's request.
 */
export class LogTimeKeeper {
  readonly #clock: LeaderLogTime;
  readonly #ticks: TickScheduler;
  readonly #resync: LogTimeResync;
  readonly #suspendedTime: SuspendedTime | undefined;
  readonly #suspendedMsAtElection: number;
  readonly #resumes: Subscription | undefined;

  /** `endQuiescence` restarts an idle leader's heartbeats. */
  constructor(
    { context, effects }: Phase2Context,
    private readonly phase2: Phase2,
    private readonly barrier: BarrierEntryProposer,
    peers: PeerTracker,
    phase1: Phase1Result,
    private readonly endQuiescence: () => void,
  ) {
    const { clocks, learners } = peers;
    this.#suspendedTime = context.suspendedTime;
    this.#suspendedMsAtElection = this.#suspendedTime?.totalMs() ?? 0;
    this.#resumes = this.#suspendedTime?.resumes$.subscribe(endQuiescence);
    this.#clock = new LeaderLogTime(context, effects, clocks, timeAfter(learners.localState, phase1), phase1.time ?? clocks.time);
    this.#ticks = new TickScheduler(effects, () => this.stamp());
    // The tick records a step in the log, and lets the deadlines that it has passed take effect.
    const proposeStep = (): void => this.#proposeTick(this.#ticks.onTimer() ?? this.stamp());
    this.#resync = new LogTimeResync(context, effects, peers, this.#clock, phase2, proposeStep);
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

  /** True if log time lacks a suspend of this machine. The leader must then repeat phase 1, in which a quorum confirms the suspend. */
  get hasMissedSuspend(): boolean {
    return this.#suspendedTime !== undefined && this.#suspendedTime.totalMs() - this.#suspendedMsAtElection > MAX_MISSED_SUSPEND_MS;
  }

  /** Sets the log time at which the state machine wants a tick; undefined for none. */
  setDeadline(deadline: number | undefined): void {
    this.#ticks.setDeadline(deadline);
  }

  onHeartbeat(): void {
    if (this.barrier.isChosen) this.#resync.tick();
    if (!this.isResyncing) this.#clock.checkSkew();
  }

  onLogTimeTickTimer(): void {
    const time = this.#ticks.onTimer();
    if (time === undefined) return;
    this.endQuiescence();
    this.#proposeTick(time);
  }

  /** Steps log time forward to the nodes' wall clocks, which an operator has confirmed as correct. */
  onResyncLogTime(): void {
    this.endQuiescence();
    this.#resync.start();
  }

  /** Called when the leader steps down. */
  end(): void {
    this.#resumes?.unsubscribe();
  }

  /**
   * Creates a tick, an entry that only advances log time. It names this leader's ballot, so that acceptors learn its time, and so that
   * replicas ignore that time if a later leader has superseded the tick.
   */
  tickEntry(time: number): Entry {
    return { ...emptyEntry(EntryType.Tick, time), firstBallot: this.barrier.firstBallot };
  }

  #proposeTick(time: number): void {
    this.phase2.propose([this.tickEntry(time)]);
  }
}
