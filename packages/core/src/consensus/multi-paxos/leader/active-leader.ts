import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType, emptyEntry, VERSIONS_FORMAT } from '../../../replication/log/entry.js';
import { type Ballot, eraOf, sameBallot } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type {
  Accepted,
  FollowerMustKeepUp,
  FollowerPermitsLag,
  HeartbeatAck,
  MultiPaxosMessage,
  ReadIndexRequest,
  Request,
  ThrottleForSnapshotTransfer,
} from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';
import { CheckQuorum, type UnresponsiveDependency } from './election/check-quorum.js';
import { Quiescence } from './election/quiescence.js';
import type { LogTruncationPolicy } from './log-truncation-policy.js';
import { ReconfigurationFinalizer } from './members/reconfiguration-finalizer.js';
import { ReconfigurationReporter } from './members/reconfiguration-reporter.js';
import type { LeaderContext, LeaderPart, LeaderPartClass } from './parts.js';
import type { PeerTracker } from './peers/peer-tracker.js';
import { entriesToRepropose, type Phase1Result } from './phase-1/phase-1.js';
import { Backlog } from './phase-2/backlog.js';
import { BarrierEntryProposer } from './phase-2/barrier-entry-proposer.js';
import { DecisionAnnouncer } from './phase-2/decision-announcer.js';
import type { Phase2Context } from './phase-2/phase-2-context.js';
import type { Phase2 } from './phase-2/proposals.js';
import { LinearizableReads } from './reads/linearizable-reads.js';
import { guardAsPart, type LeaderStrategies } from './strategies.js';
import { LeaderDeadlineEnforcer } from './time/leader-deadline-enforcer.js';
import { LeaderLogTime } from './time/leader-log-time.js';
import { timeAfter } from './time/log-time-after-recovery.js';
import { LogTimeResync } from './time/log-time-resync.js';
import { TickScheduler } from './time/tick-scheduler.js';

const EMPTY_BYTES = new Uint8Array(0);

/** The ballot, role assignment and membership version under which a node has won phase 1 and now leads. */
interface ElectionResult {
  readonly ballot: Ballot;
  readonly placement: Placement;
  /** Version of the membership configuration that this leader was elected under. */
  readonly version: number;
}

/**
 * The state of a node while it leads: runs phase 2 for new commands, confirms reads, timestamps entries, and checks that a quorum still
 * responds. It is created after phase 1, and ends permanently at the first higher ballot. A message that concerns only one of its
 * components is sent to that component directly.
 */
export class ActiveLeader implements LeaderContext {
  readonly phase = 'active';
  readonly ballot: Ballot;
  /** Version of the membership configuration that this leader was elected under. */
  readonly version: number;
  /** The first slot that this leader proposes in. All lower slots were executed by learners, and are not proposed again. */
  readonly first: number;
  /** When this leader took office. */
  readonly since: number;
  readonly backlog: Backlog;
  readonly phase2: Phase2;
  readonly decisions: DecisionAnnouncer;
  readonly barrier: BarrierEntryProposer;
  readonly reads: LinearizableReads;
  readonly logTime: LeaderLogTime;
  readonly ticks: TickScheduler;
  readonly #logTimeResync: LogTimeResync;
  /**
   * The leader's optional components, such as disk backpressure, followed by the `guard` strategy that the group was configured with. Each
   * may refuse a request.
   */
  readonly #parts: readonly LeaderPart[];
  readonly reconfigurationFinalizer: ReconfigurationFinalizer;
  readonly placement: Placement;
  readonly #checkQuorum: CheckQuorum;
  readonly #age: LeaderDeadlineEnforcer;
  readonly #quiescence: Quiescence;
  readonly #reconfigurationReporter: ReconfigurationReporter;
  /** The truncation point last sent to the acceptors. */
  #sentTruncation = 0;

  constructor(
    readonly context: ActorContext,
    readonly effects: Effects<MultiPaxosMessage>,
    readonly options: MultiPaxosOptions,
    private readonly peerTracker: PeerTracker,
    { ballot, placement, version }: ElectionResult,
    phase1: Phase1Result,
    { phase2, confirmation, guard, initialState }: Required<LeaderStrategies>,
    parts: readonly LeaderPartClass[] = [],
  ) {
    const { truncation, nodeInfo, clocks } = peerTracker;
    const learner = peerTracker.learners.localState;
    const now = context.now();
    this.ballot = ballot;
    this.version = version;
    this.first = phase1.first;
    this.since = now;
    this.placement = placement;
    const found = [...phase1.votes.values()];
    const leader: Phase2Context = {
      ...{ context, effects, placement, options, truncation, ballot, first: phase1.first },
      chosen: (first, entries, answer) => this.decisions.chosen(first, entries, answer),
      request: (request) => this.onRequest(request),
      stamp: () => this.logTime.stamp(),
      tick: (time) => this.#tickEntry(time),
      format: () => this.barrier.format,
    };
    this.backlog = new Backlog(context.self, effects, options.window);
    this.phase2 = phase2(leader);
    this.decisions = new DecisionAnnouncer(leader, this.phase2, this.backlog);
    this.reconfigurationFinalizer = new ReconfigurationFinalizer(leader);
    this.barrier = new BarrierEntryProposer(leader, this.phase2, nodeInfo, this.backlog, learner, found, initialState);
    this.#age = new LeaderDeadlineEnforcer(leader, this.barrier);
    this.reads = new LinearizableReads(leader, this.phase2, this.decisions, confirmation);
    this.#checkQuorum = new CheckQuorum(context.self.node, placement, now);
    this.#parts = [...parts.map((Part) => new Part(this)), guardAsPart(guard(leader))];
    this.#quiescence = new Quiescence(context, placement, options);
    this.#reconfigurationReporter = new ReconfigurationReporter(context, effects);
    const last = timeAfter(learner, phase1);
    this.logTime = new LeaderLogTime(context, effects, clocks, last, phase1.time ?? clocks.time);
    this.ticks = new TickScheduler(effects, () => this.logTime.stamp());
    this.#logTimeResync = new LogTimeResync(context, effects, peerTracker, this.logTime, this.phase2, () => this.#proposeTimeEntry());
    // Allow truncation only below the commit index, and only once this leader's first entry (barrier) is chosen, which shows that it knows
    // all earlier decisions.
    // Spec rule "forget: the leader knows all that was chosen before it led"
    // Spec rule "forget: the leader knows that all below is chosen"
    truncation.limitTo(() => (this.barrier.isChosen ? this.commit : 0));
    this.#heartbeatLeaders();
    for (const node of placement.proposers) this.#age.sendClockTo(node);
    this.barrier.proposeAfter(entriesToRepropose(phase1, leader.stamp()), phase1.end);
    this.#heartbeatAcceptors();
    this.barrier.chooseFormat(peerTracker.versions);
    this.ticks.setDeadline(learner.deadline);
    this.#startHeartbeatTimer();
  }

  /** The era of this leader's ballot: the number of the configuration whose acceptors count. */
  get era(): number {
    return eraOf(this.ballot);
  }

  get commit(): number {
    return this.phase2.commit;
  }

  /** True while the group is idle and this leader has stopped sending heartbeats (quiescence). */
  get isQuiesced(): boolean {
    return this.#quiescence.isQuiesced;
  }

  /** True if this leader may answer reads under its lease, for the node's status. Undefined if leases are disabled. */
  get lease(): boolean | undefined {
    return this.reads.lease && !this.isQuiesced;
  }

  // ── commands ───────────────────────────────────────────────────────────────────────────────────────────────────────

  onRequest(request: Request): void {
    this.endQuiescence();
    if (!this.#age.isForThisLeader(request)) return;
    const { session, seq, origin } = request;
    if (seq > 0 && this.phase2.isOpen(session, seq)) return;
    const isFull = this.backlog.isFull || this.peerTracker.truncation.bytes > this.options.logBytes;
    if (isFull || !this.#parts.every((part) => part.acceptsRequest?.(request) ?? true) || !this.backlog.queueRequest(request))
      this.effects.send(this.context.address('proposer', origin), { kind: Kind.busy, session, seq });
  }

  /** Removes and returns the requests to hand over to the next leader: the queued ones, and proposed ones that its phase 1 may not find. */
  takeQueuedRequests(): readonly Request[] {
    return [...this.backlog.takeRequests(), ...(this.phase2.undecided ?? [])];
  }

  /** Proposes the queued requests together in one Accept, and starts the queued reads as one batch. */
  onFlushProposals(): void {
    this.backlog.onFlushStarted();
    if (!this.barrier.isWaiting) {
      const entries: Entry[] = [];
      for (const request of this.backlog.takeFitting(this.phase2, this.context.now()))
        if (this.#age.isInTime(request)) entries.push(this.#entryOf(request));
      if (entries.length > 0) this.phase2.propose(entries);
    }
    // Serve reads only once this leader's first entry (barrier) is chosen, so that they see everything that earlier leaders committed.
    // Spec rule "read: it knows all that was chosen before it led"
    // Spec rule "readByLease: it knows all that was chosen before it led"
    if (this.barrier.isChosen) this.reads.begin(this.backlog.takeReads());
  }

  #entryOf({ session, seq, floor, origin, learner, payload, ballot, until: last }: Request): Entry {
    const { firstBallot } = this.barrier;
    const time = this.logTime.stamp();
    const isOutcomeQuery = seq > 0 && payload.length === 0;
    const until = firstBallot === undefined ? undefined : isOutcomeQuery ? 0 : ballot === undefined ? last : undefined;
    const type = seq === 0 ? EntryType.Open : EntryType.Batch;
    // Omit the commands of an expired batch. After its deadline, a batch is proposed only to determine its outcome.
    // Spec rule "propose: nothing that was given up"
    const commands = until !== undefined && until < time ? EMPTY_BYTES : payload;
    return { type, time, session, seq, floor, origin, learner, payload: commands, firstBallot, until };
  }

  /** Counts an acceptor's vote (phase 2b), but only at this leader's ballot. */
  onAccepted({ ballot, first, count }: Accepted, { node }: Address): void {
    if (!sameBallot(ballot, this.ballot)) return;
    this.#checkQuorum.markSeen(node, this.context.now());
    this.phase2.accepted(node, first, count);
  }

  onThrottleForSnapshotTransfer({ bytes }: ThrottleForSnapshotTransfer): void {
    this.backlog.throttle.setLimit(bytes, this.context.now());
  }

  // The optional methods of `Phase2`, a public interface, do not have the signatures of handlers.

  onSpareAcceptorFlushTimer(): void {
    this.phase2.spareTimer?.();
  }

  onFollowerPermitsLag(_: FollowerPermitsLag, { node }: Address): void {
    this.phase2.onLagPermit?.(node);
  }

  onFollowerMustKeepUp(_: FollowerMustKeepUp, { node }: Address): void {
    this.phase2.onReplicaAwaited?.(node);
  }

  // ── features ───────────────────────────────────────────────────────────────────────────────────────────────────────

  get membershipView(): MembershipView {
    return this.peerTracker.membershipView;
  }

  get truncation(): LogTruncationPolicy {
    return this.peerTracker.truncation;
  }

  write(entry: (time: number, firstBallot: string | undefined) => Entry): number | undefined {
    if (this.barrier.isWaiting) return undefined;
    this.endQuiescence();
    const slot = this.phase2.next;
    this.phase2.propose([entry(this.logTime.stamp(), this.barrier.firstBallot)]);
    return slot;
  }

  /** Returns this leader's component of the given class, if it has one. */
  componentOf<Part extends LeaderPart>(kind: LeaderPartClass<Part>): Part | undefined {
    return this.#parts.find((part) => part instanceof kind) as Part | undefined;
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Returns true if the node's acceptor has replied at or after `since`. */
  hasReplied(node: string, since: number): boolean {
    return this.#checkQuorum.repliedSince(since).has(node);
  }

  /**
   * Returns the nodes that have not confirmed support for `format`, ignoring the nodes in `excluded`. If there are none, switches the log to
   * that format, unless it is still new and waits for its first entries.
   */
  nodesWithoutFormat(format: number, excluded: readonly string[]): readonly string[] {
    if (this.barrier.format >= format) return [];
    const missing = this.peerTracker.nodeInfo.nodesWithoutFormat(
      this.peerTracker.nodeInfo.nodes.filter((node) => !excluded.includes(node)),
      format,
    );
    if (missing.length === 0 && !this.barrier.isWaiting) this.barrier.switchFormatTo(format);
    return missing;
  }

  // ── reads ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  onReadIndexRequest(read: ReadIndexRequest): void {
    this.endQuiescence();
    this.backlog.queueRead(read);
  }

  onHeartbeatAck({ ballot, round, end }: HeartbeatAck, { node }: Address): void {
    if (!sameBallot(ballot, this.ballot) || !this.reads.onHeartbeatAck(node, round, end)) return;
    this.#quiescence.onHeartbeatAck(node, round);
    this.barrier.onHeartbeatAck(node);
    this.#checkQuorum.markSeen(node, this.context.now());
  }

  // ── formats of the log, and versions of the state machine ──────────────────────────────────────────────────────────

  /**
   * Activates the newest state machine version that all learners support. Waits until all nodes support the log format that can record
   * versions (`VERSIONS_FORMAT`).
   */
  activateVersion(): void {
    const { common } = this.peerTracker.versions;
    if (common === 1 || this.barrier.isWaiting || this.nodesWithoutFormat(VERSIONS_FORMAT, []).length > 0) return;
    this.endQuiescence();
    this.barrier.activateVersion(common);
  }

  /**
   * Raises the log format (the version of the entries' encoding) in which this leader proposes. The log must already have that format, or
   * all nodes must support it.
   */
  switchFormatTo(format: number): void {
    if (format > this.barrier.format) this.endQuiescence();
    this.barrier.switchFormatTo(format);
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Sends the heartbeat, and resends unanswered proposals. If the quorum or the local disk has been silent for `timeoutMs` ms, sends
   * nothing and returns which. `mayQuiesce` is true if this group may stop its heartbeats when idle.
   */
  onHeartbeatTimer(timeoutMs: number, mayQuiesce: boolean): UnresponsiveDependency | undefined {
    const { changes, nodeInfo } = this.peerTracker;
    const waitsFor = changes.waitReason(this);
    this.#reconfigurationReporter.reportIfStalled(waitsFor);
    const now = this.context.now();
    if (this.#quiescence.isQuiesced) this.#leaveQuiescence();
    const silent = this.#checkQuorum.stepDownReason(now, timeoutMs);
    if (silent !== undefined) return silent;
    const alive = this.#checkQuorum.repliedSince(now - timeoutMs);
    for (const part of this.#parts) part.onHeartbeat?.(alive);
    this.barrier.chooseFormat(this.peerTracker.versions);
    nodeInfo.pollStaleNodes();
    if (this.barrier.isChosen) this.#logTimeResync.tick();
    if (!this.#logTimeResync.isBusy) this.logTime.checkSkew();
    const { commit, next } = this.phase2;
    const isDone =
      waitsFor === undefined && !changes.isRetired && !this.#logTimeResync.isBusy && commit === next && this.backlog.requests === 0;
    const isIdle = mayQuiesce && isDone && this.barrier.isChosen && !this.#parts.some((part) => part.isBusy);
    this.#quiescence.quiesceIfIdle(isIdle, next, (node) =>
      this.placement.acceptors.includes(node) ? alive.has(node) : nodeInfo.isResponsive(node),
    );
    if (!this.#quiescence.isQuiesced) this.#heartbeat();
    else if (this.context.tracing) this.effects.trace({ event: 'rest', ballot: this.ballot } satisfies ConsensusEvent);
    this.phase2.beat(now, alive, this.barrier.isChosen);
    // Try again to propose the queued requests, which the rate limit on proposals may have held back.
    if (this.backlog.requests > 0) this.backlog.scheduleFlush();
    this.#startHeartbeatTimer();
    return undefined;
  }

  /**
   * Restarts heartbeats if the leader had stopped them because the group was idle. Called when there is work, or when another node doubts
   * that this one leads.
   */
  endQuiescence(): void {
    const { isQuiesced } = this.#quiescence;
    if (isQuiesced) this.#leaveQuiescence();
    this.#quiescence.recordActivity();
    if (!isQuiesced) return;
    if (this.context.tracing) this.effects.trace({ event: 'wake', ballot: this.ballot } satisfies ConsensusEvent);
    this.#heartbeat();
    this.#startHeartbeatTimer();
  }

  /** Handles a node that has fallen silent. An idle leader restarts its heartbeats if no phase-2 quorum is left alive. */
  nodeSilent(): void {
    if (this.#quiescence.isQuiesced && !this.placement.quorum.isPhase2(this.#quiescence.liveAcceptors)) this.endQuiescence();
  }

  /**
   * Restarts an idle leader's heartbeats if a learner's progress lets the acceptors truncate more of the log, because heartbeats carry the
   * truncation point.
   */
  onLearnerProgress(): void {
    if (this.isQuiesced && this.peerTracker.truncation.below !== this.#sentTruncation) this.endQuiescence();
  }

  /**
   * Ends the idle period without heartbeats (quiescence). No acceptor was asked for a reply during it, so check-quorum counts all whose
   * nodes are up as having just replied.
   */
  #leaveQuiescence(): void {
    const { liveAcceptors } = this.#quiescence;
    const { acceptors, quorum } = this.placement;
    for (const node of quorum.isPhase2(liveAcceptors) ? liveAcceptors : acceptors) this.#checkQuorum.markSeen(node, this.context.now());
    this.#quiescence.resume();
  }

  onLogTimeTickTimer(): void {
    const time = this.ticks.onTimer();
    if (time === undefined) return;
    this.endQuiescence();
    this.phase2.propose([this.#tickEntry(time)]);
  }

  /** Makes log time, the timestamp on new entries, jump forward to the nodes' wall clocks, which an operator has confirmed as correct. */
  onResyncLogTime(): void {
    this.endQuiescence();
    this.#logTimeResync.start();
  }

  /** Proposes a tick, an entry with only a timestamp, so that replicas see the new log time after it jumped forward. */
  #proposeTimeEntry(): void {
    const time = this.ticks.onTimer() ?? this.logTime.stamp();
    this.phase2.propose([this.#tickEntry(time)]);
  }

  /**
   * Creates a tick, an entry that only advances log time. It names this leader's ballot, so that acceptors learn its time, and so that
   * replicas ignore that time if a later leader has superseded the tick.
   */
  #tickEntry(time: number): Entry {
    return { ...emptyEntry(EntryType.Tick, time), firstBallot: this.barrier.firstBallot };
  }

  onStepDown(): void {
    for (const timer of ['commit', 'tick', 'heartbeat']) this.effects.stopTimer(timer);
    this.phase2.end();
    this.reads.end();
  }

  #heartbeat(): void {
    this.#heartbeatAcceptors();
    this.#heartbeatLeaders();
  }

  #heartbeatAcceptors(): void {
    this.#sentTruncation = this.peerTracker.truncation.below;
    this.reads.heartbeat((node, round) => this.#quiescence.announcesIdleTo(node, round));
  }

  #heartbeatLeaders(): void {
    const { commit } = this.phase2;
    const leaderClock = this.#age.clockReportForLeaders();
    for (const node of this.placement.leaders) {
      if (node === this.context.self.node) continue;
      const leader = this.context.address('leader', node);
      if (leaderClock !== undefined) this.effects.send(leader, leaderClock);
      this.effects.send(leader, { kind: Kind.leaderHeartbeat, ballot: this.ballot, commit, rests: this.#quiescence.announcesIdleTo(node) });
    }
  }

  #startHeartbeatTimer(): void {
    this.effects.startTimer('heartbeat', this.#quiescence.heartbeatDelayMs, { kind: Kind.heartbeatTimer });
  }
}
