import type { Routes } from '../../../actor/routes.js';
import { Kind } from '../messages/kinds.js';
import type { LeaderMessage } from '../messages.js';
import type { LeaderComponents } from './leader-components.js';

/** The handler of each message of the leader role. */
export const LEADER_ROUTES: Routes<LeaderComponents, LeaderMessage> = {
  // Election: pre-vote and phase 1
  [Kind.leaderHeartbeat]: 'leader.onLeaderHeartbeat',
  [Kind.electionTimer]: 'leader.onElectionTimer',
  [Kind.preVoteResponse]: ['reconfiguration.onPreVoteResponse', 'leader.onPreVoteResponse'],
  [Kind.prepareRetryTimer]: 'phase1.onPrepareRetryTimer',
  [Kind.promise]: 'leader.onPromise',
  [Kind.nack]: 'leader.onNack',
  [Kind.legacyAcceptRejected]: 'leader.onLegacyAcceptRejected',
  [Kind.heartbeatTimer]: 'leader.onHeartbeatTimer',
  [Kind.transferLeadership]: 'leader.onTransferLeadership',
  [Kind.timeoutNow]: 'leader.onTimeoutNow',

  // The preferred leader
  [Kind.leadershipRequestTimer]: 'leadershipRequester.onLeadershipRequestTimer',
  [Kind.leadershipRequest]: 'leader.onLeadershipRequest',
  [Kind.suspendPreference]: 'preference.onSuspendPreference',

  // Phase 2
  [Kind.request]: 'activeLeaderOrForwarder.onRequest',
  [Kind.flushProposals]: 'activeLeader.onFlushProposals',
  [Kind.accepted]: 'activeLeader.onAccepted',
  [Kind.heartbeatAck]: 'activeLeader.onHeartbeatAck',
  [Kind.commitAnnouncementTimer]: 'decisions.onCommitAnnouncementTimer',
  [Kind.announceCommit]: 'decisions.onAnnounceCommit',
  [Kind.throttleForSnapshotTransfer]: 'activeLeader.onThrottleForSnapshotTransfer',
  [Kind.spareAcceptorFlushTimer]: 'activeLeader.onSpareAcceptorFlushTimer',
  [Kind.followerPermitsLag]: 'activeLeader.onFollowerPermitsLag',
  [Kind.followerMustKeepUp]: 'decisions.onFollowerMustKeepUp',

  // The durable record of this node's ballots
  [Kind.dataDirectoryRecorded]: 'ballotAllocator.onDataDirectoryRecorded',
  [Kind.recordDataDirectoryRetryTimer]: 'ballotAllocator.onRecordDataDirectoryRetryTimer',
  [Kind.checkpointDurable]: 'ballotAllocator.onCheckpointDurable',

  // Idle groups and lost connections
  [Kind.endQuiescence]: 'quiescence.onEndQuiescence',
  [Kind.nodeHeartbeatTimeout]: 'quiescence.onNodeHeartbeatTimeout',
  [Kind.connectionLost]: 'follower.onConnectionLost',

  // Reads and leases
  [Kind.readIndexRequest]: 'activeLeaderOrForwarder.onReadIndexRequest',
  [Kind.leaseGranted]: 'reads.onLeaseGranted',

  // The learners' reports
  [Kind.progressReport]: ['divergenceDetector.onProgressReport', 'learnerReports.onProgressReport'],
  [Kind.learnerState]: ['learnerReports.onLearnerState', 'leadershipTransferForRepair.onLearnerState'],
  [Kind.localLearnerRequestsReproposal]: 'leader.onLocalLearnerRequestsReproposal',

  // The deadlines of requests
  [Kind.leaderTimeInOffice]: 'leader.onLeaderTimeInOffice',

  // Log time
  [Kind.logTimeEstimateReport]: 'phase1.onLogTimeEstimateReport',
  [Kind.resyncLogTime]: 'activeLeader.onResyncLogTime',
  [Kind.logTimeTickTimer]: 'activeLeader.onLogTimeTickTimer',
  [Kind.nextDeadlineReport]: 'learnerReports.onNextDeadlineReport',

  // Formats and versions
  [Kind.nodeInfoResponse]: 'versions.onNodeInfoResponse',
  [Kind.versionSupported]: 'versions.onVersionSupported',
  [Kind.initialStateRequest]: 'versions.onInitialStateRequest',
  [Kind.switchFormat]: 'versions.onSwitchFormat',

  // Members
  [Kind.membershipUpdate]: 'reconfiguration.onMembershipUpdate',
  [Kind.nonMemberAvailable]: 'reconfiguration.onNonMemberAvailable',
  [Kind.changeMembers]: 'reconfiguration.onChangeMembers',
  [Kind.groupMigrationResponse]: 'reconfiguration.onGroupMigrationResponse',

  // Features
  [Kind.diskFull]: 'disks.onDiskFull',
  [Kind.skipThrowingCommandsRequest]: 'skipMarks.onSkipThrowingCommandsRequest',
  [Kind.writeSkipMark]: 'skipMarks.onWriteSkipMark',
  [Kind.noopFillRequest]: 'skipMarks.onNoopFillRequest',
  [Kind.suspectedLearnerResumed]: 'divergenceDetector.onSuspectedLearnerResumed',
  [Kind.localReplicaRepaired]: ['leadershipTransferForRepair.onLocalReplicaRepaired', 'divergenceDetector.onLocalReplicaRepaired'],

  // Sent only for older releases, which do not depend on a reply
  [Kind.logTime]: [],
  [Kind.votedTimeResponse]: [],
};
