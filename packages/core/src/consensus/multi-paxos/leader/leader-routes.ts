import type { Routes } from '../../../actor/routes.js';
import { Kind } from '../messages/kinds.js';
import type { LeaderMessage } from '../messages.js';
import type { LeaderComponents } from './leader-components.js';

/**
 * The handler of each message in the leader's mailbox. Paxos itself comes first. Each route becomes a method of
 * [`Leader`](./leader.ts), which [`react`](../../../actor/react.ts) turns into an RxJS actor.
 */
export const LEADER_ROUTES: Routes<LeaderComponents, LeaderMessage> = {
  // Pre-vote and phase 1
  [Kind.electionTimer]: (role) => role.leader.onElectionTimer(),
  [Kind.preVoteResponse]: (role, message, from) => {
    role.reconfiguration.onPreVoteResponse(message, from);
    role.leader.dataLosses.onPreVoteResponse(message, from);
    role.leader.onPreVoteResponse(message, from);
  },
  [Kind.promise]: (role, message, from) => role.leader.onPromise(message, from),
  [Kind.prepareRetryTimer]: (role) => role.leader.phase1?.onPrepareRetryTimer(),
  [Kind.nack]: (role, message) => role.leader.onNack(message),

  // Phase 2
  [Kind.request]: (role, message) => (role.leader.activeLeader ?? role.leader.forwarding).onRequest(message),
  [Kind.flushProposals]: (role) => role.leader.activeLeader?.onFlushProposals(),
  [Kind.draftResponse]: (role, message, from) => role.leader.activeLeader?.onDraftResponse(message, from),
  [Kind.accepted]: (role, message, from) => role.leader.activeLeader?.onAccepted(message, from),
  [Kind.announceCommit]: (role) => role.leader.activeLeader?.decisions.onAnnounceCommit(),
  [Kind.commitAnnouncementTimer]: (role) => role.leader.activeLeader?.decisions.onCommitAnnouncementTimer(),

  // Heartbeats
  [Kind.heartbeatTimer]: (role) => {
    role.leader.onHeartbeatTimer();
    role.reconfiguration.onHeartbeatTimer();
  },
  [Kind.heartbeatAck]: (role, message, from) => role.leader.activeLeader?.onHeartbeatAck(message, from),
  [Kind.leaderHeartbeat]: (role, message) => role.leader.onLeaderHeartbeat(message),

  // Leadership transfer and the preferred leader
  [Kind.transferLeadership]: (role, message) => role.leader.onTransferLeadership(message),
  [Kind.timeoutNow]: (role, message) => role.leader.onTimeoutNow(message),
  [Kind.leadershipRequestTimer]: (role) => role.leader.requester.onLeadershipRequestTimer(),
  [Kind.leadershipRequest]: (role, message, from) => role.leader.onLeadershipRequest(message, from),
  [Kind.dataLossTimer]: (role) => role.leader.dataLosses.onDataLossTimer(),
  [Kind.suspendPreference]: (role, message) => role.leader.preference.onSuspendPreference(message),

  // Flow control
  [Kind.executionReport]: (role, message) => role.learnerReports.onExecutionReport(message),
  [Kind.slowDraftReport]: (role, message) => role.learnerReports.onSlowDraftReport(message),
  [Kind.throttleForSnapshotTransfer]: (role, message) => role.leader.activeLeader?.onThrottleForSnapshotTransfer(message),
  [Kind.spareAcceptorFlushTimer]: (role) => role.leader.activeLeader?.onSpareAcceptorFlushTimer(),
  [Kind.followerPermitsLag]: (role, message, from) => role.leader.activeLeader?.onFollowerPermitsLag(message, from),
  [Kind.followerMustKeepUp]: (role, message, from) => role.leader.activeLeader?.decisions.onFollowerMustKeepUp(message, from),

  // The durable record of this node's ballots
  [Kind.dataDirectoryRecorded]: (role, message, from) => {
    role.leader.ballots.rounds.onDataDirectoryRecorded(message, from);
    role.leader.dataLosses.onDataDirectoryRecorded();
  },
  [Kind.recordDataDirectoryRetryTimer]: (role) => role.leader.ballots.onRecordDataDirectoryRetryTimer(),
  [Kind.checkpointDurable]: (role) => role.leader.ballots.rounds.onCheckpointDurable(),

  // Idle groups and lost connections
  [Kind.endQuiescence]: (role) => role.leader.onEndQuiescence(),
  [Kind.nodeHeartbeatTimeout]: (role, message) => role.leader.onNodeHeartbeatTimeout(message),
  [Kind.nodeReturned]: (role, message) => role.leader.activeLeader?.heartbeats.onNodeReturned(message),
  [Kind.connectionLost]: (role, message) => role.leader.follower?.onConnectionLost(message),

  // Reads and leases
  [Kind.readIndexRequest]: (role, message) => (role.leader.activeLeader ?? role.leader.forwarding).onReadIndexRequest(message),
  [Kind.leaseGranted]: (role, message, from) => role.leader.activeLeader?.reads.onLeaseGranted(message, from),

  // The learners' reports
  [Kind.progressReport]: (role, message, from) => {
    role.divergenceDetector.onProgressReport(message, from);
    role.leader.activeLeader?.heartbeats.onProgressReport(message, from);
    role.learnerReports.onProgressReport(message, from);
  },
  [Kind.learnerState]: (role, message) => {
    role.learnerReports.onLearnerState(message);
    role.leadershipTransferForRepair.onLearnerState(message);
  },

  // The deadlines of requests
  [Kind.leaderTimeInOffice]: (role, message) => role.leader.onLeaderTimeInOffice(message),

  // Log time
  [Kind.logTimeEstimateReport]: (role, message, from) => role.leader.phase1?.onLogTimeEstimateReport(message, from),
  [Kind.resyncLogTime]: (role) => role.leader.activeLeader?.logTime.onResyncLogTime(),
  [Kind.logTimeTickTimer]: (role) => role.leader.activeLeader?.logTime.onLogTimeTickTimer(),
  [Kind.nextDeadlineReport]: (role, message) => role.learnerReports.onNextDeadlineReport(message),

  // Formats and versions
  [Kind.nodeInfoResponse]: (role, message, from) => {
    role.versions.onNodeInfoResponse(message, from);
    role.reconfiguration.onNodeInfoResponse(message, from);
    role.leader.dataLosses.onNodeInfoResponse(from);
  },
  [Kind.versionSupported]: (role, message, from) => role.versions.onVersionSupported(message, from),
  [Kind.initialStateRequest]: (role, message, from) => role.versions.onInitialStateRequest(message, from),
  [Kind.switchFormat]: (role, message) => role.versions.onSwitchFormat(message),

  // Members
  [Kind.membershipUpdate]: (role, message, from) => role.reconfiguration.onMembershipUpdate(message, from),
  [Kind.nonMemberAvailable]: (role, message, from) => role.reconfiguration.onNonMemberAvailable(message, from),
  [Kind.changeMembers]: (role, message) => role.reconfiguration.onChangeMembers(message),
  [Kind.groupMigrationResponse]: (role, message) => role.reconfiguration.onGroupMigrationResponse(message),

  // Features
  [Kind.diskFull]: (role, message, from) => role.disks?.onDiskFull(message, from),
  [Kind.skipThrowingCommandsRequest]: (role, message, from) => role.skipMarks?.onSkipThrowingCommandsRequest(message, from),
  [Kind.writeSkipMark]: (role, message) => role.skipMarks?.onWriteSkipMark(message),
  [Kind.noopFillRequest]: (role, message) => role.skipMarks?.onNoopFillRequest(message),
  [Kind.suspectedLearnerResumed]: (role, message, from) => role.divergenceDetector.onSuspectedLearnerResumed(message, from),
  [Kind.localReplicaRepaired]: (role) => {
    role.leadershipTransferForRepair.onLocalReplicaRepaired();
    role.divergenceDetector.onLocalReplicaRepaired();
  },

  // Kinds that only keep their numbers on the wire
  [Kind.legacyAcceptRejected]: () => {},
  [Kind.logTime]: () => {},
  [Kind.votedTimeResponse]: () => {},
};
