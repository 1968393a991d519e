import type { Routes } from '../../../actor/routes.js';
import { Kind } from '../messages/kinds.js';
import type { LeaderMessage } from '../messages.js';
import type { LeaderComponents } from './leader-components.js';

/** The handler of each message of the leader role. */
export const LEADER_ROUTES: Routes<LeaderComponents, LeaderMessage> = {
  // Election: pre-vote and phase 1
  [Kind.leaderHeartbeat]: 'leader.onLeaderHeartbeat',
  [Kind.electionTimer]: 'leader.onElectionTimer',
  [Kind.preVoteResponse]: ['members.onPreVoteResponse', 'leader.onPreVoteResponse'],
  [Kind.prepareRetryTimer]: 'phase1.onPrepareRetryTimer',
  [Kind.promise]: 'leader.onPromise',
  [Kind.nack]: 'leader.onNack',
  [Kind.acceptorLogTruncated]: 'leader.onAcceptorLogTruncated',
  [Kind.heartbeatTimer]: 'leader.onHeartbeatTimer',
  [Kind.transferLeadership]: 'leader.onTransferLeadership',
  [Kind.campaignNow]: 'leader.onCampaignNow',

  // Phase 2
  [Kind.request]: 'activeLeaderOrForwarder.onRequest',
  [Kind.flushProposals]: 'activeLeader.onFlushProposals',
  [Kind.accepted]: 'activeLeader.onAccepted',
  [Kind.heartbeatAck]: 'activeLeader.onHeartbeatAck',
  [Kind.commitAnnouncementTimer]: 'decisions.onCommitAnnouncementTimer',
  [Kind.announceCommit]: 'decisions.onAnnounceCommit',
  [Kind.throttleRequest]: 'activeLeader.onThrottleRequest',
  [Kind.spareAcceptorTimer]: 'activeLeader.onSpareAcceptorTimer',
  [Kind.lagPermit]: 'activeLeader.onLagPermit',
  [Kind.replicaAwaited]: 'activeLeader.onReplicaAwaited',

  // The durable record of this node's ballots
  [Kind.dataDirectoryRecorded]: 'ballots.onDataDirectoryRecorded',
  [Kind.enrolTimer]: 'ballots.onEnrolTimer',
  [Kind.checkpointed]: 'ballots.onCheckpointed',

  // Idle groups and lost nodes
  [Kind.endQuiescence]: 'leader.onEndQuiescence',
  [Kind.nodeSilent]: 'leader.onNodeSilent',
  [Kind.nodeLost]: 'follower.onNodeLost',

  // Reads and leases
  [Kind.readIndexRequest]: 'activeLeaderOrForwarder.onReadIndexRequest',
  [Kind.leaseGranted]: 'reads.onLeaseGranted',

  // The learners' reports
  [Kind.progress]: ['divergence.onProgress', 'learnerReports.onProgress'],
  [Kind.learnerState]: ['learnerReports.onLearnerState', 'repairTransfer.onLearnerState'],
  [Kind.snapshotRefused]: 'leader.onSnapshotRefused',

  // Log time
  [Kind.leaderClock]: 'leader.onLeaderClock',
  [Kind.logTimeEstimateReport]: 'phase1.onLogTimeEstimateReport',
  [Kind.resyncLogTime]: 'activeLeader.onResyncLogTime',
  [Kind.tickTimer]: 'activeLeader.onTickTimer',
  [Kind.tickRequest]: 'learnerReports.onTickRequest',

  // Formats and versions
  [Kind.nodeInfoResponse]: 'versions.onNodeInfoResponse',
  [Kind.versionSupported]: 'versions.onVersionSupported',
  [Kind.needsInitialState]: 'versions.onNeedsInitialState',
  [Kind.switchFormat]: 'versions.onSwitchFormat',

  // Members
  [Kind.members]: 'members.onMembers',
  [Kind.joinAnnouncement]: 'members.onJoinAnnouncement',
  [Kind.changeMembers]: 'members.onChangeMembers',
  [Kind.migrateStateResponse]: 'members.onMigrateStateResponse',

  // Features
  [Kind.diskFull]: 'disks.onDiskFull',
  [Kind.skipCommandsRequest]: 'skipMarks.onSkipCommandsRequest',
  [Kind.writeSkipMark]: 'skipMarks.onWriteSkipMark',
  [Kind.extendLog]: 'skipMarks.onExtendLog',
  [Kind.learnerContinues]: 'divergence.onLearnerContinues',
  [Kind.replicaRepaired]: ['repairTransfer.onReplicaRepaired', 'divergence.onReplicaRepaired'],

  // Sent only for older releases, which do not depend on a reply
  [Kind.logTime]: [],
  [Kind.votedTimeResponse]: [],
};
