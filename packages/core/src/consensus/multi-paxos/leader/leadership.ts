import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { OLDEST_LIVE_FORMAT } from '../../../replication/log/entry.js';
import { emitEvent, logEvent } from '../../../status/events.js';
import type { NodeHeartbeatTimeout, TransferLeadership } from '../../../wiring/protocol.js';
import { type Ballot, compareBallots, eraOf, formatBallot, NO_BALLOT, sameBallot } from '../../ballot.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type {
  LeaderHeartbeat,
  LeadershipRequest,
  LeaderTimeInOffice,
  MultiPaxosMessage,
  Nack,
  PreVoteResponse,
  Promise1b,
  TimeoutNow,
  WriteSkipMark,
} from '../messages.js';
import { LinkDelays } from '../shared/link-delays.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { isKnownDown } from '../shared/peer-liveness.js';
import { ProposalDeadlines } from '../shared/proposal-deadlines.js';
import { quorumAllowanceMs, syncAllowanceMs } from '../shared/sync-allowance.js';
import { ActiveLeader } from './active-leader.js';
import { BallotAllocator } from './election/ballot-allocator.js';
import { Candidate } from './election/candidate.js';
import { DataLossTracker } from './election/data-loss-tracker.js';
import { ElectionTimer } from './election/election-timer.js';
import { Follower } from './election/follower.js';
import { LeaderPreference } from './election/leader-preference.js';
import { LeadershipRequester } from './election/leadership-requester.js';
import { LeadershipTransfer } from './election/leadership-transfer.js';
import { PreVoteRound } from './election/pre-vote-round.js';
import type { LeaderFeature, LeaderFeatureClass } from './leader-feature.js';
import type { PeerTracker } from './peer-tracker.js';
import { Phase1, type Phase1Result } from './phase-1/phase-1.js';
import { RequestForwarder } from './request-forwarder.js';
import { DEFAULT_STRATEGIES, type LeaderStrategies, type ResolvedStrategies } from './strategies.js';

/** The leader's calls to its own role, [`Leader`](./leader.ts), which a subclass can intercept. */
export interface LeaderHooks {
  transferLeadership(request: TransferLeadership): void;
  writeSkipMark(request: WriteSkipMark): void;
  membershipView(): MembershipView;
  leadingBallot(): Ballot | undefined;
  componentOf<Feature extends LeaderFeature>(kind: LeaderFeatureClass<Feature>): Feature | undefined;
}

export type State = Follower | Candidate | ActiveLeader;

/**
 * The Multi-Paxos leader: monitors the active leader, campaigns with a new ballot when that falls silent, and then leads until a higher
 * ballot appears. The node is a follower (`Follower`), a candidate (`Candidate`) or the leader (`ActiveLeader`), and all transitions are in
 * this class. (Paxos Made Moderately Complex §2.2 and §3; `RULES.md` §4.4 and §9)
 *
 * ```
 * Follower ─── the leader is silent, or transfers to this node ──▶ Candidate ── a quorum has promised ─▶ ActiveLeader
 *     ▲                                                               │                                     │
 *     └────────── another leads, or a higher ballot was promised ─────┴─────────────────────────────────────┘
 * ```
 *
 * This class holds the elections and phase 1, and [`ActiveLeader`](./active-leader.ts) holds phase 2. Both are components of
 * [`Leader`](./leader.ts). [`react`](../../../actor/react.ts) turns that role into an
 * RxJS actor, and [`LEADER_ROUTES`](./leader-routes.ts) passes each message in its mailbox to a component.
 */
export class Leadership {
  readonly ballots: BallotAllocator;
  readonly forwarding: RequestForwarder;
  readonly dataLosses: DataLossTracker;
  readonly preference: LeaderPreference;
  readonly requester: LeadershipRequester;
  readonly leadershipTransfer: LeadershipTransfer;
  #state: State;

  // The fields below are kept when this node changes between follower, candidate and active leader.
  readonly #strategies: ResolvedStrategies;
  readonly #timer: ElectionTimer;
  /** The highest commit index that this node knows. Not updated while it leads. */
  #commit = 0;
  /** The ballots and times in office that other leaders have reported. */
  readonly #proposalDeadlines: ProposalDeadlines;
  /** The last leader that was announced to the proposers, used to count leader changes. */
  #announced: string | undefined;
  /** True while the election timer is stopped, because this node is not a member. */
  #isDormant = false;
  /** True if the last result of phase 1 was discarded, because its log time was outdated. */
  #isRepeatingPhase1 = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly options: MultiPaxosOptions,
    private readonly peers: PeerTracker,
    private readonly overrides: LeaderStrategies,
    private readonly features: readonly LeaderFeatureClass[],
    hooks: Pick<LeaderHooks, 'membershipView'>,
  ) {
    const { membershipView, learners } = peers;
    const { group } = context.self;
    // An active leader counts as up to date, or a strategy that ranks by progress would move leadership with each report.
    const executed = (node: string): number =>
      (node === context.self.node ? this.activeLeader?.commit : undefined) ?? learners.executedBy(node);
    this.#strategies = { ...DEFAULT_STRATEGIES, ...overrides };
    this.ballots = new BallotAllocator(context, effects, membershipView, options, () => hooks.membershipView().needs(context.self.node));
    const listed = (nodes?: readonly string[]) => overrides.election?.({ group, nodes: nodes ?? membershipView.mayLead, executed });
    this.dataLosses = new DataLossTracker(context, effects, membershipView, this.ballots.rounds, listed);
    this.preference = new LeaderPreference(context, membershipView, listed, this.dataLosses.hasLostData);
    const timeout = this.#strategies.backOff(options.election, context.random);
    this.#timer = new ElectionTimer(context, effects, options, this.preference.order, timeout);
    this.requester = new LeadershipRequester(context, effects, this, peers, this.preference);
    this.leadershipTransfer = new LeadershipTransfer(context, effects, peers, this.preference, (reason) => this.stepDown(reason));
    this.#state = this.#newFollower();
    this.#proposalDeadlines = new ProposalDeadlines(options);
    this.forwarding = new RequestForwarder(context, effects, this, membershipView);
  }

  start(): void {
    this.#isDormant = !this.#isNeeded;
    if (this.#isDormant) return;
    this.ballots.rounds.start();
    this.#timer.startAtBoot();
  }

  get #isNeeded(): boolean {
    return this.peers.membershipView.needs(this.context.self.node);
  }

  get state(): State {
    return this.#state;
  }

  get activeLeader(): ActiveLeader | undefined {
    return this.#state instanceof ActiveLeader ? this.#state : undefined;
  }

  get #candidate(): Candidate | undefined {
    return this.#state instanceof Candidate ? this.#state : undefined;
  }

  /** The follower state, which a candidate also has. Undefined while this node leads. */
  get follower(): Follower | undefined {
    return this.#state instanceof Follower ? this.#state : this.#candidate?.follower;
  }

  /**
   * The ballot of the newest leader that reported its clock, and a lower bound on the time since its election. Used to check request
   * deadlines.
   */
  get leaderClock(): Omit<LeaderTimeInOffice, 'kind'> | undefined {
    return this.#proposalDeadlines.timeInOfficeAt(this.context.now());
  }

  onLeaderTimeInOffice(leaderClock: LeaderTimeInOffice): void {
    this.#proposalDeadlines.recordLeaderClock(leaderClock, this.context.now());
  }

  get freshLeader(): string | undefined {
    return this.follower?.freshLeader;
  }

  /** This node's own ballot, while it leads or campaigns. */
  get #ballot(): Ballot | undefined {
    return this.#state instanceof Follower ? undefined : this.#state.ballot;
  }

  /** The highest commit index that this node knows. */
  get commit(): number {
    return this.activeLeader?.commit ?? this.#commit;
  }

  recordCommit(commit: number): void {
    this.#commit = Math.max(this.#commit, commit);
  }

  // ── Follower ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Records a ballot seen in a message, and steps down if it is above this leader's. Returns false if no correct node can have sent it. */
  observeBallot(ballot: Ballot): boolean {
    if (!this.ballots.observe(ballot)) return false;
    const { activeLeader } = this;
    if (activeLeader !== undefined && compareBallots(this.ballots.highest, activeLeader.ballot) > 0)
      this.stepDown(`preempted by ${formatBallot(ballot)}`, ballot.node);
    return true;
  }

  onLeaderHeartbeat({ ballot, commit, quiesces, delayMs = 0 }: LeaderHeartbeat): void {
    this.context.shared?.(LinkDelays).setIncoming(ballot.node, delayMs, this.context.now());
    if (!this.observeBallot(ballot)) return;
    const { follower } = this;
    // Ignore the heartbeat only if its ballot is below this node's own, or below that of the node it follows. Any other ballot that this
    // node has seen or tried may never have won an election.
    if (follower === undefined || compareBallots(ballot, this.#ballot ?? follower.ballot ?? NO_BALLOT) < 0) return;
    this.recordCommit(commit);
    if (follower.onLeaderHeartbeat(ballot)) {
      this.#tracePreempted(ballot);
      this.effects.stopTimer('scout');
      this.#state = follower;
      this.#announceLeader(ballot);
    }
    this.forwarding.drainToLeader();
    this.requester.scheduleCheck();
    if (quiesces) follower.onLeaderQuiesced();
  }

  /** Handles an acceptor's refusal because of a higher ballot, whose owner then gets time to take office. */
  onNack({ ballot, promised }: Nack): void {
    const ownBallot = this.#ballot;
    this.observeBallot(promised);
    if (ownBallot === undefined || !sameBallot(ballot, ownBallot) || compareBallots(promised, ownBallot) <= 0) return;
    this.#timer.increaseTimeout();
    this.#tracePreempted(promised);
    this.stepDown(`preempted by ${formatBallot(promised)}`, promised.node);
    this.follower?.yieldTo(promised);
  }

  /** Ends quiescence, because another role doubts that there is a leader. */
  onEndQuiescence(): void {
    (this.activeLeader ?? this.follower)?.endQuiescence();
  }

  /** Ends quiescence if the silent node is the leader, or if the leader has no quorum without it. */
  onNodeHeartbeatTimeout({ node, at }: NodeHeartbeatTimeout): void {
    const { activeLeader, follower } = this;
    if (activeLeader !== undefined) activeLeader.heartbeats.endQuiescenceIfQuorumLost();
    // Wake the quiesced leader: if only its node heartbeats are late, it responds before any node campaigns.
    else if (follower?.nodeSilent(node, at)) this.effects.send(this.context.address('leader', node), { kind: Kind.endQuiescence });
  }

  #newFollower(): Follower {
    return new Follower(this.context, this.#timer, this.options);
  }

  #tracePreempted(by: Ballot): void {
    const ballot = this.#ballot;
    if (this.context.tracing && ballot !== undefined) this.effects.trace({ event: 'preempted', ballot, by } satisfies ConsensusEvent);
  }

  /**
   * Notifies this node's proposer of the leader. If this node is the leader, also notifies the proposers on nodes without a leader role,
   * which would not learn of it otherwise.
   */
  #announceLeader(ballot: Ballot): void {
    const leader = ballot.node;
    if (leader !== this.#announced) this.context.meter?.count('leader.changes');
    this.#announced = leader;
    this.requester.setLeader(leader);
    const { proposers, leaders } = this.peers.membershipView;
    const own = this.context.self.node;
    for (const node of proposers)
      if (node === own || (leader === own && !leaders.includes(node)))
        this.effects.send(this.context.address('proposer', node), { kind: Kind.leaderRedirect, node: leader });
    if (leader === own) return;
    emitEvent(this.effects, { event: 'following', leader, ballot: formatBallot(ballot) });
  }

  // ── Candidate ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Campaigns if the followed leader has been silent for too long. Called by the election timer. */
  onElectionTimer(): void {
    const { follower } = this;
    if (follower === undefined) return;
    this.#timer.onExpired(this.commit);
    if (this.#isPhase1AwaitingDisks || this.phase1?.isAwaitingChunk) return this.#timer.restart();
    if (!follower.onElectionTimeout() || this.#timer.shouldPostpone()) return;
    this.requester.setLeader(undefined);
    this.#isDormant = !this.#isNeeded;
    if (this.#isDormant) return this.#timer.stop();
    const { learners, nodeInfo } = this.peers;
    if (this.mayCampaign && !learners.isCatchingUp(this.#timer.timeoutMs)) {
      // If this node still holds a ballot, its phase 1 did not finish within the election timeout, so allow the next attempt more time.
      if (this.#ballot !== undefined) this.#timer.increaseTimeout();
      this.#preVote(follower, this.options.election.min);
      nodeInfo.pollStaleNodes();
    } else if (this.#candidate?.preVote !== undefined && learners.localState.hasLargeResponses) {
      // The replies to an earlier pre-vote may be queued behind the learner's entries, and must not start phase 1.
      this.#state = follower;
    }
    // A node that `election` does not list sends no pre-vote, which would wake an idle leader.
    if (this.peers.changes.mayLead && !this.#isPreferred) {
      this.#timer.wakePreferred();
      learners.markCutOff();
    }
    // Request the local learner's position now. It arrives before the acceptors' pre-vote replies, in time for phase 1.
    learners.requestLocalState();
  }

  /** True while slow syncs explain why phase 1 has not finished. Another ballot would need the same syncs again. */
  get #isPhase1AwaitingDisks(): boolean {
    const { phase1 } = this;
    if (phase1 === undefined) return false;
    const allowanceMs = this.#electionAllowanceMs;
    return allowanceMs > 0 && phase1.elapsedMs < this.#timer.timeoutMs + allowanceMs;
  }

  /** The time in ms that slow disks may add to an election: this node's for its ballot, and then the quorum's for the promises. */
  get #electionAllowanceMs(): number {
    const { context, options } = this;
    const allowanceMsOf = (node: string): number => syncAllowanceMs(context, node, options.election.max);
    const electorate = this.peers.membershipView.electorate(this.ballots.era);
    const isPhase1 = (nodes: ReadonlySet<string>): boolean =>
      electorate.isPhase1(new Set([...nodes].flatMap((node) => electorate.keysOf(node))));
    const voters = electorate.nodes.filter((node) => !isKnownDown(context, node));
    return allowanceMsOf(context.self.node) + quorumAllowanceMs(voters, allowanceMsOf, isPhase1);
  }

  /** Accepts a leadership transfer from the leader of `ballot`: campaigns without waiting for an election timeout. */
  onTimeoutNow({ ballot }: TimeoutNow): void {
    const { follower } = this;
    if (follower === undefined || this.#ballot !== undefined || compareBallots(ballot, this.ballots.highest) < 0 || !this.mayCampaign)
      return;
    this.peers.learners.requestLocalState();
    // Run a pre-vote even for a transfer: if this node's data is a stale copy, the replies reveal which ballots it has already used.
    this.#preVote(follower, 0);
  }

  get mayCampaign(): boolean {
    return this.ballots.rounds.canAllocate && this.peers.changes.mayLead && this.#isPreferred && !this.#wouldStrandLegacyNode;
  }

  /** True if this node's barrier may switch a legacy log to a format that another node cannot read. (`RULES.md` §16) */
  get #wouldStrandLegacyNode(): boolean {
    return this.peers.learners.format < OLDEST_LIVE_FORMAT && this.peers.nodeInfo.hasLegacyNode;
  }

  get #isPreferred(): boolean {
    const preferred = this.preference.order();
    return preferred.length === 0 || preferred.includes(this.context.self.node);
  }

  #preVote(follower: Follower, silence: number): void {
    const round = this.#candidate?.preVote ?? new PreVoteRound(this.context, this.effects, this.peers.membershipView, this.ballots);
    this.#state = new Candidate(follower, { name: 'pre-vote', round });
    round.requestVotes(this.#timer.timeoutMs + this.#electionAllowanceMs, silence, this.#firstNeededSlot);
  }

  /** The slot at which a phase 1 of this node would start now. */
  get #firstNeededSlot(): number {
    return this.peers.learners.executed;
  }

  get phase1(): Phase1 | undefined {
    return this.#candidate?.phase1;
  }

  isPreVoting(nonce: number): boolean {
    return this.#candidate?.preVote?.hasNonce(nonce) ?? false;
  }

  /** Counts an acceptor's reply to a pre-vote, and starts phase 1 once a quorum supports this node. */
  onPreVoteResponse({ nonce, silent, promised, by }: PreVoteResponse, { node }: Address): void {
    const preVote = this.#candidate?.preVote;
    if (!preVote?.hasNonce(nonce)) return;
    if (!silent) this.peers.learners.markCutOff();
    if (this.observeBallot(promised) && preVote.onReply(voterKey(node, by), silent)) this.#startPhase1();
  }

  /** Starts phase 1 with a new ballot. `era` is the number of the earliest configuration that the ballot may belong to. */
  #startPhase1(era?: number): void {
    const { context, effects, options, follower } = this;
    const { membershipView } = this.peers;
    const ballot = follower && this.ballots.allocate(era);
    if (!ballot) return;
    const from = this.#firstNeededSlot;
    if (context.tracing) effects.trace({ event: 'stand', ballot, from } satisfies ConsensusEvent);
    context.meter?.count('ballots');
    const phase1 = new Phase1(context, effects, membershipView, options, ballot, from, this.#strategies.picks);
    this.#state = new Candidate(follower, { name: 'phase 1', phase1 });
    phase1.sendPrepares();
    this.peers.learners.onPhase1Progress();
    this.#timer.restart();
  }

  onPromise(message: Promise1b, { node }: Address): void {
    const { phase1 } = this;
    if (phase1 === undefined || !sameBallot(message.ballot, phase1.ballot)) return;
    // Phase 1 is making progress, so postpone the next campaign.
    this.#timer.restart();
    this.peers.learners.onPhase1Progress();
    const result = phase1.onPromise(voterKey(node, message.by), message);
    if (result === undefined) return;
    // The nodes may have reported their formats only after the pre-vote.
    if (this.#wouldStrandLegacyNode) return void this.stepDown('another node reads only legacy logs');
    // Repeat phase 1 only once, because the next may be as slow.
    this.#isRepeatingPhase1 = !this.#isRepeatingPhase1 && phase1.mayBeOutdated(result);
    if (this.#isRepeatingPhase1) return this.#startPhase1(eraOf(message.ballot));
    // Slow syncs have their own allowance, which ends with them.
    this.#timer.recordPhase1Duration(Math.max(0, phase1.elapsedMs - this.#electionAllowanceMs));
    this.#becomeLeader(message.ballot, result);
  }

  // ── ActiveLeader ───────────────────────────────────────────────────────────────────────────────────────────────────

  #becomeLeader(ballot: Ballot, phase1: Phase1Result): void {
    const { context, effects, options } = this;
    const { membershipView, truncation, changes } = this.peers;
    effects.stopTimer('scout');
    this.#timer.stop();
    emitEvent(effects, { event: 'leading', ballot: formatBallot(ballot), from: phase1.first });
    logEvent(context.logger, 'leading', 'leading', { group: context.self.group, ballot: formatBallot(ballot) });
    this.preference.warnIfUnlisted();
    const placement = changes.withAllLearners(membershipView.of(eraOf(ballot)));
    if (context.tracing) {
      const { first: from, votes, end, by } = phase1;
      const found = { from, end, adopted: votes.size, gaps: end - from - votes.size };
      const known = { acceptors: placement.acceptors, settled: membershipView.membership.settled.era };
      effects.trace({ event: 'lead', ballot, ...found, by: [...by], ...known } satisfies ConsensusEvent);
    }
    truncation.setLearners(placement.snapshots);
    const { version } = membershipView.configuration(eraOf(ballot));
    // Only an `ActiveLeader` proposes, and it is created only here, after phase 1 has succeeded.
    // Spec rule "propose: it leads"
    const election = { ballot, placement, version, phase1 };
    const activeLeader = new ActiveLeader(context, effects, options, this.peers, election, this.#strategies, this.features);
    activeLeader.start(phase1);
    this.#state = activeLeader;
    this.#announceLeader(ballot);
    this.forwarding.drainToLeader(activeLeader);
  }

  /**
   * Stops leading or campaigning, and returns the new follower state. Open proposals stay undecided here; their proposers resend them to
   * the next leader.
   */
  stepDown(reason: string, preemptedBy?: string): Follower {
    const { activeLeader } = this;
    this.effects.stopTimer('scout');
    if (activeLeader !== undefined) {
      this.recordCommit(activeLeader.commit);
      const by = preemptedBy === undefined ? {} : { preemptedBy };
      emitEvent(this.effects, { event: 'stepped down', ballot: formatBallot(activeLeader.ballot), reason, ...by });
      logEvent(this.context.logger, 'stepped down', 'stepped down', { group: this.context.self.group, reason });
      // Idle followers trust this node's heartbeats, which continue. One that cannot reach the successor would never miss its leader.
      if (activeLeader.heartbeats.hasInvitedFollowers)
        for (const node of this.peers.membershipView.leaders)
          if (node !== this.context.self.node) this.effects.send(this.context.address('leader', node), { kind: Kind.endQuiescence });
      activeLeader.onStepDown();
    }
    const follower = this.follower ?? this.#newFollower();
    this.#state = follower;
    this.#timer.restart();
    return follower;
  }

  /** Steps down if this node's ballot belongs to a configuration that has been fully replaced, in which no acceptor votes any more. */
  onMembershipUpdate(): void {
    if (this.#isDormant && this.#isNeeded) {
      this.#isDormant = false;
      this.#timer.startAtBoot();
    }
    const ballot = this.#ballot;
    // Never lead or campaign in a configuration that a completed reconfiguration has replaced.
    // Spec rule "lead: in no era that it knows to be over"
    if (ballot !== undefined && eraOf(ballot) < this.peers.membershipView.membership.settled.era) this.stepDown('its era has ended');
  }

  /** Sends heartbeats, and checks whether this node should keep leading. Called by the heartbeat timer. */
  onHeartbeatTimer(): void {
    const { activeLeader } = this;
    if (activeLeader === undefined) return;
    // The election timeout lets the holders of leases notice the suspend before log time steps over it.
    // Spec rule "suspend: the leader repeats phase 1 before its next command"
    if (activeLeader.logTime.hasMissedSuspend) return void this.stepDown('its machine was suspended');
    const { learners, changes } = this.peers;
    const delayMs = this.#timer.linkAllowanceMs(this.context.shared?.(LinkDelays).outgoingMs(this.context.now()) ?? 0);
    const silent = activeLeader.onHeartbeatTimer(this.#timer.timeoutMs + delayMs, this.overrides.phase2 === undefined);
    if (silent !== undefined) {
      // Increase the election timeout before stepping down, because the silent acceptors may only be slow.
      this.#timer.increaseTimeout();
      this.stepDown(silent === 'quorum' ? 'no quorum answers' : 'the disk of this node does not answer');
    } else {
      const stallReason = learners.stallReason(activeLeader);
      if (stallReason !== undefined) this.stepDown(stallReason);
      else if (changes.isRetired) this.leadershipTransfer.transferAfterRemoval(activeLeader);
      else if (this.leadershipTransfer.transferForSwitch(activeLeader)) return;
      else if (changes.advance(activeLeader, this.preference))
        this.campaignAgain('the roles of the members have changed', activeLeader.era);
      else if (activeLeader.isQuiesced) this.leadershipTransfer.transferToPreferred(activeLeader);
      else this.leadershipTransfer.pollCandidates(activeLeader);
      if (this.activeLeader !== undefined) this.leadershipTransfer.transferIfDrained(this.activeLeader);
    }
  }

  /** A report may allow more truncation or a leadership transfer, even while this leader is idle and sends no heartbeats. */
  onLearnerProgress(): void {
    const { activeLeader } = this;
    activeLeader?.heartbeats.endQuiescenceIfTruncatable();
    if (activeLeader !== undefined) this.leadershipTransfer.completeIfReady(activeLeader);
    // Postpone transfers while this node lags: elections for a thousand groups can wait until it has caught up.
    if (activeLeader?.isQuiesced && (this.context.lag?.() ?? 0) < this.options.heartbeat)
      this.leadershipTransfer.transferToPreferred(activeLeader);
  }

  /** Transfers leadership once a successor is ready, by default to the node that has executed the most. */
  onTransferLeadership(request: TransferLeadership): void {
    if (request.otherwise === 'leave') this.requester.onNodeStopping();
    this.preference.isSelfDrained = request.isDrained ?? this.preference.isSelfDrained;
    if (request.isDrained === false) return this.requester.scheduleCheck();
    this.leadershipTransfer.startTransfer(this.activeLeader, request);
  }

  onLeadershipRequest(request: LeadershipRequest, { node: sender }: Address): void {
    const { activeLeader } = this;
    if (activeLeader === undefined || this.peers.membershipView.pendingChange !== undefined) return;
    if (sender === request.node) {
      if (this.preference.grants(request, activeLeader)) this.leadershipTransfer.startPreferredTransfer(activeLeader, request.node);
    } else if (this.preference.grantsAcrossCut(request, activeLeader)) {
      this.leadershipTransfer.transferAcrossCut(activeLeader, request.node, sender);
      // No heartbeat of the successor will arrive, so leave it time for the relay, the pre-vote and phase 1.
      this.#timer.expireIn(3 * this.#timer.timeoutMs);
    }
  }

  // ── re-election: to another ballot of this node ────────────────────────────────────────────────────────────────────

  /** If this node leads, steps down and immediately campaigns with a higher ballot, by default in the same configuration (`era`). */
  campaignAgain(reason: string, era = this.activeLeader?.era): void {
    const { activeLeader } = this;
    if (activeLeader === undefined || era === undefined) return;
    const waiting = activeLeader.takeQueuedRequests();
    const reads = activeLeader.takeWaitingReads();
    this.#state = new Candidate(this.stepDown(reason), { name: 'awaiting learner', era });
    // Ask the local learner for its position before campaigning. It has been sent all chosen entries, and phase 1 must start at its next
    // slot.
    if (!this.peers.learners.requestLocalState()) this.resumeCampaign();
    // Keep the waiting requests, because their proposers stay with this leader and would not resend them soon.
    for (const request of waiting) this.forwarding.onRequest(request);
    for (const read of reads) this.forwarding.onReadIndexRequest(read);
  }

  /** Starts phase 1 if the campaign was waiting for the local learner's state, which is now known. */
  resumeCampaign(): void {
    const stage = this.#candidate?.stage;
    if (stage?.name === 'awaiting learner') this.#startPhase1(stage.era);
  }
}
