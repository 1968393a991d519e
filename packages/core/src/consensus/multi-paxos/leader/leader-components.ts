import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import type { LeaderGauges } from '../../../status/log-gauges.js';
import { MARK_REQUEST } from '../messages/leader.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { ReplicaProbes } from '../shared/replica-probes.js';
import { DiskBackpressure } from './admission/disk-backpressure.js';
import { DivergenceDetector } from './divergence-detector.js';
import { LeadershipTransferForRepair } from './election/leadership-transfer-for-repair.js';
import { exposeLeaderGauges } from './gauges.js';
import type { LeaderFeatureClass } from './leader-feature.js';
import { type LeaderHooks, Leadership } from './leadership.js';
import { ReconfigurationHandler } from './members/reconfiguration-handler.js';
import { PeerTracker } from './peer-tracker.js';
import { LearnerReportHandler } from './peers/learner-report-handler.js';
import { SkipMarkWriter } from './skip-mark-writer.js';
import type { LeaderStrategies } from './strategies.js';
import { VersionHandler } from './versions/version-handler.js';

/** The features that an active leader has, in the order in which it calls them. */
const LEADER_FEATURES: readonly LeaderFeatureClass[] = [DiskBackpressure, SkipMarkWriter];

/** Creates the components of a leader role, which `LEADER_ROUTES` calls. The getters return the features of an active leader. */
export class LeaderComponents {
  readonly leader: Leadership;
  readonly reconfiguration: ReconfigurationHandler;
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
    const leader = (this.leader = new Leadership(context, effects, options, peers, strategies, LEADER_FEATURES, hooks));
    this.reconfiguration = new ReconfigurationHandler(context, effects, leader, peers, hooks);
    this.versions = new VersionHandler(context, effects, options, leader, peers, hooks);
    this.learnerReports = new LearnerReportHandler(context, leader, peers);
    this.leadershipTransferForRepair = new LeadershipTransferForRepair(context, hooks);
    this.divergenceDetector = new DivergenceDetector(context, effects, hooks.membershipView(), () => hooks.writeSkipMark(MARK_REQUEST));
    exposeLeaderGauges(context, leader, peers, options.format);
    context.shared?.(ReplicaProbes).leaderContact.set(context.self, () => {
      const { activeLeader, follower, commit } = leader;
      const node = activeLeader === undefined ? leader.freshLeader : context.self.node;
      return node === undefined ? undefined : { commit, leader: node, idleMs: (activeLeader?.heartbeats ?? follower)?.idleMs ?? 0 };
    });
    exposeGauges<LeaderGauges>(context.gauges, { fullDisks: () => this.disks?.nodes ?? [] });
  }

  get disks(): DiskBackpressure | undefined {
    return this.hooks.componentOf(DiskBackpressure);
  }

  get skipMarks(): SkipMarkWriter | undefined {
    return this.hooks.componentOf(SkipMarkWriter);
  }
}
