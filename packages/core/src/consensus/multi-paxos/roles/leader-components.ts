import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import { DiskBackpressure } from '../features/disks/disk-backpressure.js';
import { DivergenceDetector } from '../features/divergence/divergence-detector.js';
import { MARK_REQUEST } from '../features/divergence/divergence-handler.js';
import { SkipMarkWriter } from '../features/skip-marks/skip-mark-writer.js';
import type { ActiveLeader } from '../leader/active-leader.js';
import type { BallotAllocator } from '../leader/election/ballot-allocator.js';
import type { Follower } from '../leader/election/follower.js';
import type { LeaderPreference } from '../leader/election/leader-preference.js';
import type { LeadershipRequester } from '../leader/election/leadership-requester.js';
import { LeadershipTransferForRepair } from '../leader/election/leadership-transfer-for-repair.js';
import { QuiescenceHandler } from '../leader/election/quiescence-handler.js';
import { exposeLeaderGauges } from '../leader/gauges.js';
import type { LeaderHooks } from '../leader/leader.js';
import { Leader } from '../leader/leader.js';
import { ReconfigurationHandler } from '../leader/members/reconfiguration-handler.js';
import type { LeaderPartClass } from '../leader/parts.js';
import { LearnerReportHandler } from '../leader/peers/learner-report-handler.js';
import { PeerTracker } from '../leader/peers/peer-tracker.js';
import type { Phase1 } from '../leader/phase-1/phase-1.js';
import type { DecisionAnnouncer } from '../leader/phase-2/decision-announcer.js';
import type { LinearizableReads } from '../leader/reads/linearizable-reads.js';
import type { RequestHandler } from '../leader/request-forwarder.js';
import type { LeaderStrategies } from '../leader/strategies.js';
import { VersionHandler } from '../leader/versions/version-handler.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';

/** The features that an active leader has, in the order in which it calls them. */
const LEADER_PARTS: readonly LeaderPartClass[] = [DiskBackpressure, SkipMarkWriter];

/** Creates the components of a leader role, which `LEADER_ROUTES` names. The getters return the ones that exist only in some states. */
export class LeaderComponents {
  readonly leader: Leader;
  readonly ballotAllocator: BallotAllocator;
  readonly preference: LeaderPreference;
  readonly leadershipRequester: LeadershipRequester;
  readonly reconfiguration: ReconfigurationHandler;
  readonly quiescence: QuiescenceHandler;
  readonly versions: VersionHandler;
  readonly learnerReports: LearnerReportHandler;
  readonly leadershipTransferForRepair: LeadershipTransferForRepair;
  readonly divergenceDetector: DivergenceDetector;

  constructor(
    context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    membershipView: MembershipView,
    options: MultiPaxosOptions,
    strategies: LeaderStrategies,
    private readonly hooks: LeaderHooks,
  ) {
    const peers = new PeerTracker(context, effects, membershipView, options);
    const leader = (this.leader = new Leader(context, effects, options, peers, strategies, LEADER_PARTS, hooks));
    this.ballotAllocator = leader.ballots;
    this.preference = leader.preference;
    this.leadershipRequester = leader.requester;
    this.quiescence = new QuiescenceHandler(context, effects, leader);
    this.reconfiguration = new ReconfigurationHandler(context, effects, leader, peers, hooks);
    this.versions = new VersionHandler(context, effects, options, leader, peers, hooks);
    this.learnerReports = new LearnerReportHandler(context, leader, peers);
    this.leadershipTransferForRepair = new LeadershipTransferForRepair(hooks);
    this.divergenceDetector = new DivergenceDetector(context, effects, hooks.membershipView(), () => hooks.cancelBatch(MARK_REQUEST));
    exposeLeaderGauges(context, leader, peers);
    exposeGauges(context.gauges, { fullDisks: () => this.disks?.nodes ?? [] });
  }

  get follower(): Follower | undefined {
    return this.leader.follower;
  }

  get phase1(): Phase1 | undefined {
    return this.leader.phase1;
  }

  get activeLeader(): ActiveLeader | undefined {
    return this.leader.activeLeader;
  }

  get activeLeaderOrForwarder(): RequestHandler {
    return this.leader.activeLeader ?? this.leader.forwarding;
  }

  get decisions(): DecisionAnnouncer | undefined {
    return this.leader.activeLeader?.decisions;
  }

  get reads(): LinearizableReads | undefined {
    return this.leader.activeLeader?.reads;
  }

  get disks(): DiskBackpressure | undefined {
    return this.hooks.componentOf(DiskBackpressure);
  }

  get skipMarks(): SkipMarkWriter | undefined {
    return this.hooks.componentOf(SkipMarkWriter);
  }
}
