import type { Subscription } from 'rxjs';
import type { SuspendedTime } from '../../../../actor/actor.js';
import { type Entry, EntryType, emptyEntry } from '../../../../replication/log/entry.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { legacyText } from '../../../../status/legacy-message-parsing.js';
import { LogClock, MAX_LOG_TIME_SKEW_MS } from '../../../log-clock.js';
import type { PeerTracker } from '../peer-tracker.js';
import type { Phase1Result } from '../phase-1/phase-1.js';
import type { BarrierEntryProposer } from '../phase-2/barrier-entry-proposer.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';
import type { Phase2 } from '../phase-2/proposals.js';
import { timeAfter } from './log-time-after-recovery.js';
import { TickScheduler } from './tick-scheduler.js';

/** Max time in ms of suspends that a leader makes up for by slewing. */
const MAX_MISSED_SUSPEND_MS = 500;

/**
 * Keeps log time at an active leader: timestamps new entries, proposes ticks for the state machine's deadlines, and steps log time forward
 * at an operator's request.
 */
export class LogTimeKeeper {
  readonly #clock: LogClock;
  #skewDirection: 'ahead' | 'behind' | undefined;
  readonly #ticks: TickScheduler;
  /** When a resync polled the clocks, until their readings have arrived. */
  #askedAt: number | undefined;
  /** The step in ms by which log time moved forward, and the slot after the entry that records it. */
  #pendingStep: { readonly by: number; readonly end: number } | undefined;
  readonly #suspendedTime: SuspendedTime | undefined;
  readonly #suspendedMsAtElection: number;
  readonly #resumes: Subscription | undefined;

  /** `endQuiescence` restarts an idle leader's heartbeats. */
  constructor(
    private readonly leader: Phase2Context,
    private readonly phase2: Phase2,
    private readonly barrier: BarrierEntryProposer,
    private readonly peers: PeerTracker,
    phase1: Phase1Result,
    private readonly endQuiescence: () => void,
  ) {
    const { context, effects } = leader;
    const { clocks, learners } = peers;
    this.#suspendedTime = context.suspendedTime;
    this.#suspendedMsAtElection = this.#suspendedTime?.totalMs() ?? 0;
    this.#resumes = this.#suspendedTime?.resumes$.subscribe(endQuiescence);
    this.#clock = new LogClock(timeAfter(learners.localState, phase1), phase1.time ?? clocks.time, context.now());
    this.#ticks = new TickScheduler(effects, () => this.stamp());
  }

  /** Returns the current log time, to be used as the timestamp of a new entry. */
  stamp(): number {
    return this.peers.clocks.stamp(this.#clock);
  }

  /** The offset in ms of log time from this node's wall clock; positive if log time is ahead. */
  get wallClockOffsetMs(): number {
    return this.stamp() - Math.floor(this.leader.context.wallClock());
  }

  /** True while a jump of log time to the wall clocks is waiting for the nodes' clock readings, or for its log entry to be chosen. */
  get isResyncing(): boolean {
    return this.#askedAt !== undefined || this.#pendingStep !== undefined;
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
    if (this.barrier.isChosen) this.#advanceResync();
    if (!this.isResyncing) this.#reportSkew(this.stamp() - this.peers.clocks.time);
  }

  /**
   * Reports when log time deviates from the wall clocks, and when it is correct again.
   *
   * Log time may be ahead because of an earlier leader's wrong clock. It then never goes back, but runs slower until the clocks catch up.
   * It also appears to be ahead while the acceptors' clock readings arrive late.
   * It is behind if all clocks were set forward or all virtual machines were paused. It must not jump forward then, since everything would
   * expire if the clocks were wrong.
   */
  #reportSkew(ahead: number): void {
    const direction = ahead > MAX_LOG_TIME_SKEW_MS ? 'ahead' : ahead < -MAX_LOG_TIME_SKEW_MS ? 'behind' : undefined;
    if (direction === this.#skewDirection) return;
    this.#skewDirection = direction;
    if (direction === undefined) return emitEvent(this.leader.effects, { event: 'log time right again' });
    const by = Math.round(Math.abs(ahead));
    const seconds = Math.round(by / 1000);
    const reason =
      direction === 'ahead'
        ? `log time is ${seconds} s ahead of the clocks, or appears so because messages are delayed: if a clock was wrong earlier, absolute deadlines expire early until the clocks catch up, in about ${8 * seconds} s`
        : `log time is ${seconds} s behind the clocks, as happens if clocks are set forward, or nodes are paused or stall: deadlines expire late until it has caught up, in about ${8 * seconds} s; if the clocks are correct and you cannot wait, ${legacyText.RESYNC_ADVICE}`;
    if (direction === 'ahead') emitEvent(this.leader.effects, { event: 'log time ahead', by, reason });
    else emitEvent(this.leader.effects, { event: 'log time behind', by, reason });
    logEvent(this.leader.context.logger, `log time ${direction}`, reason);
  }

  onLogTimeTickTimer(): void {
    const time = this.#ticks.onTimer();
    if (time === undefined) return;
    this.endQuiescence();
    this.#proposeTick(time);
  }

  /**
   * Steps log time forward to the nodes' wall clocks, which an operator has confirmed as correct. Polls the clocks again, since machines
   * may have been suspended after their last report. The step is committed to the log, so that later leaders continue from there.
   */
  onResyncLogTime(): void {
    this.endQuiescence();
    if (this.isResyncing) return;
    this.#askedAt = this.leader.context.now();
    this.peers.nodeInfo.pollClocks();
  }

  #advanceResync(): void {
    if (this.#askedAt !== undefined) this.#stepForward(this.peers.clocks.timeSince(this.#askedAt));
    if (this.#pendingStep === undefined || this.phase2.commit < this.#pendingStep.end) return;
    const { by } = this.#pendingStep;
    this.#pendingStep = undefined;
    emitEvent(this.leader.effects, { event: 'clocks believed', by });
  }

  #stepForward(wall: number | undefined): void {
    if (wall === undefined) return;
    this.#askedAt = undefined;
    const by = this.#clock.stepForward(wall, this.leader.context.now());
    // The tick records the step in the log, and lets the deadlines that it has passed take effect.
    if (by > 0) this.#proposeTick(this.#ticks.onTimer() ?? this.stamp());
    this.#pendingStep = { by, end: by > 0 ? this.phase2.next : 0 };
  }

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
