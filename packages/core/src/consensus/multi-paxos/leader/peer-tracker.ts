import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import type { MultiPaxosMessage } from '../messages.js';
import { logShareBytes } from '../shared/log-memory.js';
import type { MembershipView } from '../shared/membership-view.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { ExecutionPacer } from './admission/execution-pacer.js';
import { ExecutorSelector } from './drafts/executor-selector.js';
import { LogTruncationPolicy } from './log-truncation-policy.js';
import { ReconfigurationCoordinator } from './members/reconfiguration-coordinator.js';
import { LearnerTracker } from './peers/learner-tracker.js';
import { NodeInfoPoller } from './peers/node-info-poller.js';
import { PeerTable } from './peers/peer-table.js';
import { ClusterClock } from './time/cluster-clock.js';
import { VersionTracker } from './versions/version-tracker.js';

/**
 * The leader role's trackers of other nodes: learner progress, snapshots, log formats, clocks, state machine versions and membership
 * changes. They run whether or not this node leads.
 */
export class PeerTracker {
  readonly learners: LearnerTracker;
  readonly execution = new ExecutionPacer();
  readonly executors: ExecutorSelector;
  readonly truncation: LogTruncationPolicy;
  readonly nodeInfo: NodeInfoPoller;
  readonly clocks: ClusterClock;
  readonly versions: VersionTracker;
  readonly changes: ReconfigurationCoordinator;

  constructor(
    context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    readonly membershipView: MembershipView,
    options: MultiPaxosOptions,
  ) {
    const { learners, needed } = membershipView.snapshots;
    const peers = new PeerTable();
    this.learners = new LearnerTracker(context, effects, membershipView, peers);
    this.executors = new ExecutorSelector(context, options);
    this.truncation = new LogTruncationPolicy(
      learners,
      needed,
      options.tail,
      options.logBytes,
      logShareBytes(context, options.snapshot.bytes) / 2,
    );
    this.nodeInfo = new NodeInfoPoller(context, effects, membershipView, peers);
    this.clocks = new ClusterClock(context, effects, membershipView, peers);
    this.versions = new VersionTracker(context, membershipView, peers);
    this.changes = new ReconfigurationCoordinator(context, effects, membershipView, this.learners, this.nodeInfo, options, peers);
  }

  /** The voters that run with other data than the membership lists, if the rest are not a quorum of both phases. Otherwise undefined. */
  get irreplaceableVoters(): readonly string[] | undefined {
    const { membership, acceptors, quorum } = this.membershipView;
    const emptied = membersWithRole(membership.newest, 'acceptor')
      .filter(({ node, data }) => (this.changes.joiningNodes.generationOf(node) ?? data) !== data)
      .map(({ node }) => node);
    if (emptied.length === 0) return undefined;
    const rest = new Set(acceptors.filter((node) => !emptied.includes(node)));
    return quorum.isPhase1(rest) && quorum.isPhase2(rest) ? undefined : emptied;
  }
}
