import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { NodeLost, NodeSilent, ResyncLogTime, TransferLeadership } from '../../../wiring/protocol.js';
import type { Ballot } from '../../ballot.js';
import type { DataDirectoryRecorded } from '../../enrolment/messages.js';
import type { MigrateStateResponse } from '../../membership/dependent-groups.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type {
  Accepted,
  CampaignNow,
  ChangeMembers,
  HeartbeatAck,
  JoinAnnouncement,
  LagPermit,
  LeaderClock,
  LeaderHeartbeat as LeadingMessage,
  LearnerState,
  LeaseGranted,
  LogTime,
  LogTimeEstimateReport,
  Members,
  MultiPaxosMessage,
  Nack,
  NeedsInitialState,
  NodeInfoResponse,
  PreVoteResponse,
  Progress,
  Promise1b,
  ReadIndexRequest,
  ReplicaAwaited,
  Request,
  SnapshotRefused,
  SwitchFormat,
  ThrottleRequest,
  TickRequest,
  Truncated,
  VersionSupported,
  VotedTimeResponse,
} from '../messages.js';
import { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { Placement } from '../shared/role-placement.js';
import type { ActiveLeader } from './active-leader.js';
import { exposeLeaderGauges } from './gauges.js';
import { LeaderState } from './leader-state.js';
import type { LeaderPart, LeaderPartClass } from './parts.js';
import { PeerTracker } from './peers/peer-tracker.js';
import type { LeaderStrategies } from './strategies.js';

/**
 * The leader role: monitors the active leader, campaigns when that falls silent, and then leads until a higher ballot appears. (Paxos Made
 * Moderately Complex §2.2 and §3; elections: `RULES.md` §4.4 and §9)
 *
 * This class only dispatches each message to the component concerned. `LeaderState` holds the node's state and its transitions. The
 * exported `Leader` adds the features (`roles.ts`).
 */
export class LogLeader {
  readonly #peerTracker: PeerTracker;
  readonly #state: LeaderState;
  /**
   * The highest executed position of any learner that has sent `TickRequest`. Such requests from learners that are further behind are
   * ignored.
   */
  #furthest = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    placement: Placement,
    private readonly options: MultiPaxosOptions,
    strategies: LeaderStrategies = {},
    parts: readonly LeaderPartClass[] = [],
  ) {
    this.#peerTracker = new PeerTracker(context, effects, MembershipView.of(placement), options);
    this.#state = new LeaderState(context, effects, options, this.#peerTracker, strategies, parts);
    exposeLeaderGauges(context, this.#state, this.#peerTracker);
  }

  start(): void {
    this.#state.start();
  }

  protected get roster(): MembershipView {
    return this.#peerTracker.roster;
  }

  /** Returns the leader's component of this class, while this node leads. */
  protected part<Part extends LeaderPart>(kind: LeaderPartClass<Part>): Part | undefined {
    return this.#activeLeader?.componentOf(kind);
  }

  /** The active leader. Undefined while this node does not lead. */
  get #activeLeader(): ActiveLeader | undefined {
    return this.#state.activeLeader;
  }

  // ── own rounds ─────────────────────────────────────────────────────────────────────────────────────────────────────

  enrolled(answer: DataDirectoryRecorded, acceptor: Address): void {
    this.#state.ballots.rounds.enrolled(answer, acceptor);
  }

  enrolTimer(): void {
    if (this.roster.needs(this.context.self.node)) this.#state.ballots.rounds.enrolTimer();
  }

  checkpointed(): void {
    this.#state.ballots.rounds.checkpointed();
  }

  // ── following ──────────────────────────────────────────────────────────────────────────────────────────────────────

  leading({ ballot, commit, rests }: LeadingMessage): void {
    this.#state.onLeaderHeartbeat(ballot, commit, rests === true);
  }

  /** Ends the idle period without leader heartbeats (quiescence), because another role doubts that there is a leader. */
  wake(): void {
    (this.#activeLeader ?? this.#state.follower)?.endQuiescence();
  }

  nodeSilent({ node, at }: NodeSilent): void {
    if (this.#activeLeader !== undefined) this.#activeLeader.nodeSilent();
    // Wake the quiesced leader: if only its node heartbeats are late, it responds before any node campaigns.
    else if (this.#state.follower?.nodeSilent(node, at)) this.effects.send(this.context.address('leader', node), { kind: 'wake' });
  }

  nodeLost({ node }: NodeLost): void {
    this.#state.follower?.nodeLost(node);
  }

  reignIs(reign: LeaderClock): void {
    this.#state.onLeaderClock(reign);
  }

  /** Ignores a request for the log time, which only leaders of older releases send. They wait only briefly for the reply. */
  logTime(_: LogTime): void {}

  /** Ignores an acceptor's reply to `VotedTimeRequest`, a request that only older releases send. */
  timeVoted(_: VotedTimeResponse): void {}

  // ── campaigning: pre-vote and phase 1 ──────────────────────────────────────────────────────────────────────────────

  electionTimer(): void {
    this.#state.onElectionTimer();
  }

  probed(answer: PreVoteResponse, { node }: Address): void {
    if (!this.#state.onPreVoteReply(answer, node)) {
      if (!this.#peerTracker.changes.hasNonce(answer.nonce)) this.#peerTracker.changes.onProbeReply(answer, node, this.#activeLeader);
      else {
        const { era } = this.#peerTracker.roster.membership.newest;
        if (this.#peerTracker.changes.onReadinessReply(answer, node))
          this.#state.campaignAgain('the acceptors of the new configuration are ready', era);
      }
    }
  }

  scoutTimer(): void {
    this.#state.phase1?.sendPrepares();
  }

  timeReckoned({ time, by, source }: LogTimeEstimateReport, { node }: Address): void {
    this.#state.phase1?.recordTimeEstimate(voterKey(node, by), time, source);
  }

  promise(message: Promise1b, { node }: Address): void {
    this.#state.onPromise(message, node);
  }

  nack(message: Nack): void {
    this.#state.onNack(message);
  }

  // ── leading ────────────────────────────────────────────────────────────────────────────────────────────────────────

  heartbeatTimer(): void {
    this.#state.onHeartbeatTimer();
  }

  handOver(request: TransferLeadership): void {
    this.#state.transferLeadership(request);
  }

  believeClocks(_: ResyncLogTime): void {
    this.#activeLeader?.resyncLogTime();
  }

  takeOver({ ballot }: CampaignNow): void {
    this.#state.acceptTransfer(ballot);
  }

  flush(): void {
    this.#activeLeader?.flush();
  }

  accepted({ ballot, first, count }: Accepted, { node }: Address): void {
    this.#state.activeLeaderAt(ballot)?.accepted(node, first, count);
  }

  heard({ ballot, round, end }: HeartbeatAck, { node }: Address): void {
    this.#state.activeLeaderAt(ballot)?.onHeartbeatAck(node, round, end);
  }

  leaseGranted({ ballot, asked }: LeaseGranted, { node }: Address): void {
    this.#state.activeLeaderAt(ballot)?.reads.leaseGranted(node, asked);
  }

  slower({ bytes }: ThrottleRequest): void {
    this.#activeLeader?.backlog.throttle.setLimit(bytes, this.context.now());
  }

  /**
   * Starts a new phase 1 when an acceptor reports truncated slots. Acceptors of older versions do not vote in such slots, and may have
   * truncated them under a higher ballot, which proves nothing about this leader's proposals there.
   */
  truncated({ ballot, below }: Truncated): void {
    const leading = this.#state.activeLeaderAt(ballot);
    if (leading !== undefined && leading.commit < below) this.standAgain(`an acceptor has truncated its log below slot ${below}`);
  }

  /**
   * Schedules a tick (an entry that only advances log time) for the state machine's next deadline, as reported by a remote learner. Only a
   * leader without its own learner does this, and it uses the report of the learner that has executed the most.
   */
  wantsTick({ applied, deadline }: TickRequest): void {
    if (this.#peerTracker.roster.runsRole(this.context.self.node, 'learner') || applied < this.#furthest) return;
    this.#furthest = applied;
    this.#activeLeader?.ticks.setDeadline(deadline);
  }

  progress(message: Progress, { node }: Address): void {
    const report = this.#peerTracker.changes.withoutUntrustedSnapshot(node, message);
    const { commit } = this.#state;
    this.#peerTracker.learners.onProgress(node, report, commit, this.#peerTracker.truncation.isBelowTail(report.applied));
    if (this.#activeLeader !== undefined && report.applied < commit) this.#peerTracker.changes.notifyLaggingNode(node);
    this.#activeLeader?.switchFormatTo(this.#peerTracker.learners.format);
    this.#peerTracker.truncation.snapshotted(node, report.snapshot);
    this.#state.onLearnerProgress();
  }

  learnerState(state: LearnerState): void {
    this.#peerTracker.learners.onLocalState(state);
    this.#activeLeader?.switchFormatTo(this.#peerTracker.learners.format);
    this.#state.recordCommit(state.next);
    this.#activeLeader?.ticks.setDeadline(state.deadline);
    this.#state.resumeCampaign();
  }

  snapshotRefused({ node, next }: SnapshotRefused): void {
    this.#state.onSnapshotRefused(node, next);
  }

  commitTimer(): void {
    this.#activeLeader?.decisions.onCommitTimer();
  }

  announceCommit(): void {
    this.#activeLeader?.decisions.announce();
  }

  spareTimer(): void {
    this.#activeLeader?.phase2.spareTimer?.();
  }

  lagPermit(_: LagPermit, { node }: Address): void {
    this.#activeLeader?.phase2.onLagPermit?.(node);
  }

  replicaAwaited(_: ReplicaAwaited, { node }: Address): void {
    this.#activeLeader?.phase2.onReplicaAwaited?.(node);
  }

  tickTimer(): void {
    this.#activeLeader?.onTickTimer();
  }

  tellNode(facts: NodeInfoResponse, { node }: Address): void {
    this.#peerTracker.nodeInfo.onNodeInfo(node, facts);
    this.#peerTracker.clocks.onClockReport(node);
    this.#activeLeader?.barrier.chooseFormat(this.#peerTracker.versions);
  }

  canExecute(program: VersionSupported, { node }: Address): void {
    const { versions } = this.#peerTracker;
    versions.record(node, program);
    if (!versions.waitsForOperator) this.#activeLeader?.activateVersion();
  }

  /** Proposes this node's initial state, unless its own learner may have moved on from it. */
  needsInitialState(_: NeedsInitialState, { node }: Address): void {
    const own = this.context.self.node;
    if (node !== own && this.roster.runsRole(own, 'learner')) return;
    this.#activeLeader?.endQuiescence();
    this.#activeLeader?.barrier.proposeInitialState();
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  members({ membership }: Members, { role }: Address): void {
    if (role === 'learner') this.#peerTracker.changes.onMembershipExecuted(membership);
    if (!this.#peerTracker.roster.learn(membership)) return;
    this.#peerTracker.roster.shareMembership(this.context, this.effects);
    this.#state.onMembershipUpdate();
    if (this.#peerTracker.changes.isListed) this.#state.ballots.rounds.enableWithoutEnrolment();
  }

  /**
   * Records how far a group without its own log, such as a register, has moved its state to the new acceptors during a membership change.
   * Such groups inherit this log's membership.
   */
  statesTaken(answer: MigrateStateResponse): void {
    this.#peerTracker.roster.followers?.onMigrationReply(answer);
  }

  newcomer(newcomer: JoinAnnouncement, from: Address): void {
    if (this.roster.needs(from.node)) this.#activeLeader?.endQuiescence();
    this.#peerTracker.changes.onJoinAnnouncement(newcomer, from);
  }

  changeMembers(request: ChangeMembers): void {
    if (this.#activeLeader === undefined) return this.#state.forwarding.changeMembers(request);
    this.#activeLeader.endQuiescence();
    this.#peerTracker.changes.onChangeRequest(request, this.#activeLeader);
  }

  // ── requests from proposers ────────────────────────────────────────────────────────────────────────────────────────

  request(request: Request): void {
    (this.#activeLeader ?? this.#state.forwarding).request(request);
  }

  read(read: ReadIndexRequest): void {
    (this.#activeLeader ?? this.#state.forwarding).read(read);
  }

  /** Handles a request to upgrade the log's format. Replies immediately; the proposer retries until the log has the format. */
  switchFormat(request: SwitchFormat): void {
    if (this.#activeLeader === undefined) return this.#state.forwarding.switchFormat(request);
    const missing = this.#peerTracker.nodeInfo.nodesWithoutFormat(this.#peerTracker.nodeInfo.nodes, this.options.format);
    // A new log must start with its initial state, and not with the barrier of an upgrade.
    if (missing.length === 0 && !this.#activeLeader.barrier.isWaiting) {
      this.#activeLeader.switchFormatTo(this.options.format);
      this.#activeLeader.activateVersion();
    }
    this.effects.send(this.context.address('proposer', request.origin), {
      kind: 'formatIs',
      format: this.#peerTracker.learners.format,
      missing,
    });
  }

  // ── for the roles of protocols that extend this one ────────────────────────────────────────────────────────────────

  /** The ballot that this node leads under. */
  get leads(): Ballot | undefined {
    return this.#activeLeader?.ballot;
  }

  /** The timestamp that this node would give a new entry now (log time), if it leads. */
  get time(): number | undefined {
    return this.#activeLeader?.logTime.stamp();
  }

  /** If this node leads, steps down and immediately campaigns with a higher ballot, by default in the same configuration (`era`). */
  standAgain(reason: string, era?: number): void {
    this.#state.campaignAgain(reason, era);
  }
}
