import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Entry } from '../../../replication/log/entry.js';
import { impliesCapability } from '../../../replication/peer-capabilities.js';
import type { Replica } from '../../../replication/replica.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { EntryReceiver } from '../learner/entry-receiver.js';
import type {
  BatchExecuted,
  CatchUpRequest,
  CatchUpResponse,
  Chosen,
  ComparisonStateRequest,
  Decided,
  FragmentDurable,
  LogRecovered,
  Members,
  MultiPaxosMessage,
  OtherLeaderCommit,
  ProgressRequest,
  Query,
  Reply,
  SaveSnapshotRequest,
  SnapshotFragment,
  SnapshotOffer,
  SnapshotRequest,
  SnapshotSize,
  SnapshotWindow,
  ThrowReport,
  VotedEndAtShutdown,
} from '../messages.js';
import { SnapshotInstaller } from '../replica/catch-up/snapshot-installer.js';
import { CheckpointScheduler } from '../replica/snapshots/checkpoint-scheduler.js';
import type { MembershipView } from '../shared/membership-view.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../shared/report-intervals.js';
import type { Placement } from '../shared/role-placement.js';
import { LearnerComponents, type LearnerOptions } from './learner-components.js';

/** Interval in ms at which a dormant learner releases the snapshots that it served before. */
const DORMANT_CLEANUP_INTERVAL_MS = 60_000;

/**
 * The Multi-Paxos learner: executes the contiguous decided prefix of the log in order (`ApplyLoop`) and snapshots the state. It learns
 * entries from a leader, the local acceptor or another learner, all of which send only chosen entries. (Paxos Made Simple §2.3) The
 * exported `Learner` adds the optional features (`roles.ts`).
 */
export class LogLearner {
  protected readonly parts: LearnerComponents;
  protected readonly checkpoints: CheckpointScheduler;
  readonly #installer: SnapshotInstaller;
  readonly #entries: EntryReceiver;
  /** False while the learner recovers. A repair that it resumes then keeps the snapshot fragments on disk. */
  #hasStarted = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    placement: Placement,
    options: LearnerOptions,
    protected readonly replica: Replica,
  ) {
    this.parts = new LearnerComponents(context, effects, placement, options, replica, {
      slotExecuted: (entry) => this.afterSlot(entry),
      sendResults: (proposer, reply) => this.sendResults(proposer, reply),
      isReadable: (index) => this.isReadable(index),
      repairStarted: (isWrong) => this.onRepairStart(isWrong),
      featureRecords: () => this.featureRecords,
    });
    this.checkpoints = new CheckpointScheduler(this.parts, () => this.isDisputed);
    this.#installer = new SnapshotInstaller(this.parts, { installed: () => this.afterInstall(), proceed: () => this.proceed() });
    this.#entries = new EntryReceiver(this.parts, { publishExecuted: () => this.#publishExecuted(), proceed: () => this.proceed() });
  }

  start(): void {
    this.parts.supervisor.start();
    this.#hasStarted = true;
    this.parts.reports.start();
    const { next } = this.replica;
    if (this.context.tracing && next > 0)
      this.effects.trace({ event: 'snapshotted', next, state: this.replica.metadata } satisfies ConsensusEvent);
    this.parts.reports.reportSnapshot(next);
    this.effects.startTimer('report', this.parts.shared.retryMs, { kind: 'reportTimer' });
    this.parts.demand.start();
    this.versionTimer();
    this.#installer.resume();
  }

  protected get roster(): MembershipView {
    return this.parts.roster;
  }

  /** @deprecated Use `parts.donor`. */
  protected get donor(): LearnerComponents['donor'] {
    return this.parts.donor;
  }

  /** @deprecated Use `parts.repair`. */
  protected get repair(): LearnerComponents['repair'] {
    return this.parts.repair;
  }

  /** @deprecated Use `parts.applyLoop`. */
  protected get execution(): LearnerComponents['applyLoop'] {
    return this.parts.applyLoop;
  }

  /** @deprecated Use `parts.replay`. */
  protected get replay(): LearnerComponents['replay'] {
    return this.parts.replay;
  }

  /** @deprecated Use `parts.guard`. */
  protected get guard(): LearnerComponents['guard'] {
    return this.parts.guard;
  }

  /** @deprecated Use `checkpoints.isInstallUnsaved`. */
  protected get isInstallUnsaved(): boolean {
    return this.checkpoints.isInstallUnsaved;
  }

  /** Sends the results of a batch, once the replica's health allows it. */
  protected sendResults(proposer: Address, reply: Reply): void {
    this.parts.supervisor.sendOrWithholdReply(proposer, reply);
  }

  /** Returns false if a linearizable query must wait although the slots below its read index are executed. */
  protected isReadable(index: number): boolean {
    return this.replica.health.isVerified(index);
  }

  /** Called after each executed slot. */
  protected afterSlot(_entry?: Entry): void {}

  /** Called after a snapshot from another learner has replaced the state. */
  protected afterInstall(): void {
    this.checkpoints.installed();
  }

  /** Called after a run of entries has been executed, before waiting queries are answered. */
  protected afterExecution(): void {}

  /** True while the state may turn out to be wrong, so that no snapshot of it may be written. */
  protected get isDisputed(): boolean {
    return false;
  }

  /** The auxiliary storage records of the optional features. */
  protected get featureRecords(): readonly Uint8Array[] {
    return [];
  }

  /**
   * Called when this replica starts to replace its state with a copy from another node. `isWrong` is true if the state is damaged or has
   * diverged.
   */
  protected onRepairStart(isWrong = true): void {
    if (isWrong) this.parts.donor.abortTransfers();
    if (isWrong && this.#hasStarted) this.parts.catchUp.abandonSnapshot();
    // After a restart, the state is only the last checkpoint of the one that diverged.
    this.parts.repair.start(isWrong && this.#hasStarted);
    this.parts.reports.repairing();
  }

  // ── learning ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles chosen entries sent by the leader. */
  decided(message: Decided, leader?: Address): void {
    this.#entries.fromLeader(message, leader);
  }

  /** Handles the local acceptor's report of the log that it recovered at startup. */
  found(found: LogRecovered): void {
    for (const [slot, by] of found.marked) this.parts.applyLoop.throws.onSkipMark(slot, by);
    this.parts.guard.onLogRecovered(found.end);
    this.parts.versionAnnouncer.found(found.end);
  }

  /**
   * Handles the local acceptor's notification that it may vote. That proves that this node's data is a member's, so its snapshots are
   * included in progress reports from now on.
   */
  admitted(): void {
    this.parts.reports.admitted();
    this.parts.reports.broadcastProgress(this.parts.snapshots.next);
  }

  /** Handles chosen entries from the local acceptor. */
  chosen(message: Chosen): void {
    this.#entries.fromAcceptor(message);
  }

  batchTimer(): void {
    this.#entries.batcher.onTimer();
  }

  /** Handles a commit index that the local leader role received from another leader. */
  leaderChose({ commit }: OtherLeaderCommit): void {
    this.#entries.batcher.flush();
    this.parts.catchUp.learnLeaderCommit(commit);
    this.parts.catchUp.requestSoon();
  }

  /** Handles a catch-up response from a learner or an acceptor. */
  caughtUp(response: CatchUpResponse, peer: Address): void {
    this.#entries.fromCatchUp(response, peer);
  }

  snapshotOffer({ next }: SnapshotOffer, peer: Address): void {
    this.#installer.onOffer(next, peer);
  }

  snapshotFragment(fragment: SnapshotFragment, peer: Address): void {
    this.#installer.onFragment(fragment, peer);
  }

  snapshotSize(message: SnapshotSize, peer: Address): void {
    this.parts.catchUp.snapshotSize(message, peer);
  }

  fragmentKept(confirmation: FragmentDurable): void {
    this.parts.catchUp.onFragmentDurable(confirmation);
  }

  repairTimer(): void {
    this.parts.repair.poll();
    this.parts.applyLoop.throws.failIfAllPeersThrow();
  }

  catchUpTimer(): void {
    this.#entries.batcher.flush();
    this.parts.catchUp.onTimer();
  }

  /** Number of slots that are known to be chosen but not yet executed. */
  get behind(): number {
    return this.parts.catchUp.behind;
  }

  initialStateTimer(): void {
    this.parts.initialState.onTimer();
  }

  versionTimer(): void {
    this.parts.announceVersion();
  }

  // ── state machine exceptions ───────────────────────────────────────────────────────────────────────────────────────

  throwsAt(message: ThrowReport, { node }: Address): void {
    this.parts.applyLoop.throws.onThrowReport(message, node);
  }

  hasExecuted(message: BatchExecuted, { node }: Address): void {
    this.parts.applyLoop.throws.onPeerExecuted(message, node);
  }

  throwsTimer(): void {
    this.parts.applyLoop.throws.resend();
  }

  // ── queries and reports ────────────────────────────────────────────────────────────────────────────────────────────

  query(query: Query, sender?: Address): void {
    // A dormant replica never advances, so it answers only at a read index that a leader has just confirmed.
    if (this.parts.demand.isDormant && sender?.role !== 'leader') return this.parts.demand.redirectProposer(query.origin);
    this.#entries.batcher.markAwaited();
    this.parts.repair.checkDamage();
    // If the query must wait, catch up to its read index, unless that came from a quorum read: such an index reflects only votes, which may
    // not be chosen, so it is no commit index.
    if (this.parts.queries.answerOrQueue(query) || query.told !== undefined) return;
    this.parts.catchUp.learnCommit(query.index);
    this.parts.catchUp.requestSoon();
  }

  /**
   * Handles a membership update, which may be ahead of this learner's log. Until the learner reaches it in the log, the update determines
   * which nodes it fetches from and reports to.
   */
  members({ membership }: Members, { node }: Address): void {
    const isFromLeader = node !== this.context.self.node;
    this.parts.demand.adoptMembership(membership, isFromLeader);
    if (isFromLeader) this.parts.reports.broadcastProgress(this.parts.snapshots.next);
  }

  saveState(): void {
    this.#entries.batcher.markAwaited();
    this.checkpoints.stop();
  }

  /** Handles the local acceptor's report of where its votes end, during shutdown. */
  votedEnd({ end }: VotedEndAtShutdown): void {
    this.parts.finalSnapshot.onVotedEnd(end);
    this.checkpoints.writeIfDue();
  }

  /** Handles the confirmation that a write of the health record is durable. */
  progressRecorded(): void {
    this.parts.record.onDurable();
    const mayProceed = this.parts.guard.onRecordDurable();
    this.parts.supervisor.stopIfFailed();
    if (mayProceed) this.proceed();
  }

  /** @deprecated Use `progressRecorded`, which confirms the record of a repair too. */
  repairRecorded(): void {
    this.progressRecorded();
  }

  /** @deprecated Use `progressRecorded`, which confirms the record of cancelled commands too. */
  wentAstray(_?: unknown): void {
    this.progressRecorded();
  }

  digestsDiscarded(): void {
    this.parts.replay.onDigestsDiscarded();
    this.parts.supervisor.stopIfFailed();
    this.checkpoints.writeIfDue();
  }

  stopTimer(): void {
    this.parts.finalSnapshot.checkProgress();
    this.checkpoints.writeIfDue();
  }

  saveBelow({ below }: SaveSnapshotRequest, leader: Address): void {
    this.#entries.batcher.flush();
    this.parts.demand.assumeMember();
    this.parts.snapshots.request(below);
    this.checkpoints.writeIfDue();
    this.parts.reports.replyToFormerLeader(leader, this.parts.snapshots.next);
  }

  locate(): void {
    this.parts.reports.reportState();
  }

  howFar(_: ProgressRequest, leader: Address): void {
    this.#entries.batcher.flush();
    this.parts.reports.sendProgress(leader, this.parts.snapshots.next);
  }

  reportTimer(): void {
    if (this.parts.demand.isDormant) {
      this.parts.donor.releaseIdle();
      return this.effects.startTimer('report', DORMANT_CLEANUP_INTERVAL_MS, { kind: 'reportTimer' });
    }
    this.parts.demand.renew();
    this.parts.reports.broadcastProgress(this.parts.snapshots.next);
    // Check periodically whether a snapshot is due: low disk space can make one due even though no command was executed.
    this.checkpoints.writeIfDue();
    this.parts.donor.releaseIdle();
    // The digests that verify a replay after a restart normally share a disk write with votes. A node without an acceptor casts no votes,
    // so write them now.
    if (!this.parts.hasAcceptor) this.parts.replay.sync();
    // A learner without a local acceptor is sent each decision only once, so it polls in case one was lost.
    if (!this.#isFedByAcceptor) this.parts.catchUp.requestFromNextPeer();
    this.effects.startTimer('report', this.parts.reports.intervalMs, { kind: 'reportTimer' });
  }

  checkpointed(): void {
    this.checkpoints.written();
  }

  // ── serving entries and snapshots to peers ─────────────────────────────────────────────────────────────────────────

  catchUp(request: CatchUpRequest, sender: Address): void {
    const { health } = this.replica;
    if (health.isTrusted || !health.needsSnapshot) this.parts.donor.catchUp(request, sender);
  }

  snapshotRequest(request: SnapshotRequest, sender: Address): void {
    // Serve no snapshot of a state that may be wrong. The check is needed here because a learner under repair requests a snapshot without
    // waiting for an offer.
    // Older formats also compare states through this request.
    const { health, repair, format } = this.replica;
    // Spec rule "copy: the donor's state is trusted"
    const isSuspect =
      this.parts.repair.checkDamage() || (!health.isTrusted && (repair !== undefined || impliesCapability(format, 'stateComparison')));
    if (!isSuspect) this.parts.donor.send(request, sender);
  }

  /** Handles the flow-control window of a learner that is fetching this one's snapshot. */
  snapshotAhead(window: SnapshotWindow, sender: Address): void {
    this.parts.donor.updateSendWindow(window, sender);
  }

  /** Sends the next snapshot fragment that a receiver's window allows. */
  sendAhead(): void {
    this.parts.donor.sendAhead();
  }

  stateToCompare(request: ComparisonStateRequest, sender: Address): void {
    if (!this.parts.repair.checkDamage()) this.parts.donor.send(request, sender, () => this.replica.snapshotOfLiveState());
  }

  // ── executing ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Executes buffered entries, publishes their effects, and checks for lag, version switches and due snapshots. */
  proceed(): void {
    this.parts.applyLoop.proceed();
    this.parts.catchUp.executed();
    this.parts.initialState.executed();
    this.parts.switchSnapshots.executed();
    this.#publishExecuted();
    this.parts.donor.throttleLeaders(this.parts.roster);
    if (this.parts.reports.isOverdue) this.effects.startTimer('report', PROGRESS_REPORT_INTERVAL_MS, { kind: 'reportTimer' });
    this.checkpoints.writeIfDue();
  }

  /** Records the executed slots for a restart, and handles the queries and reports that were waiting for them. */
  #publishExecuted(): void {
    this.parts.replay.flush();
    this.parts.guard.flush();
    this.afterExecution();
    this.parts.queries.answerQueued();
    this.parts.reports.reportChanges();
  }

  /**
   * True if this node's acceptor can be relied on to deliver chosen entries. False during a membership change, because an acceptor that was
   * just added may not be receiving any yet.
   */
  get #isFedByAcceptor(): boolean {
    return this.parts.hasAcceptor && this.parts.roster.membership.settled.era === this.parts.roster.membership.newest.era;
  }
}
