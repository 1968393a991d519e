import type { Routes } from '../../../actor/routes.js';
import type { LeaderMessage } from '../messages.js';
import type { LeaderComponents } from './leader-components.js';

/** The handler of each message of the leader role. */
export const LEADER_ROUTES: Routes<LeaderComponents, LeaderMessage> = {
  // Election: pre-vote and phase 1
  leading: 'leader.onLeaderHeartbeat',
  electionTimer: 'leader.onElectionTimer',
  probed: ['members.onPreVoteResponse', 'leader.onPreVoteResponse'],
  scoutTimer: 'phase1.onScoutTimer',
  promise: 'leader.onPromise',
  nack: 'leader.onNack',
  truncated: 'leader.onTruncated',
  heartbeatTimer: 'leader.onHeartbeatTimer',
  handOver: 'leader.onTransferLeadership',
  takeOver: 'leader.onCampaignNow',

  // Phase 2
  request: 'activeLeaderOrForwarder.onRequest',
  flush: 'activeLeader.onFlush',
  accepted: 'activeLeader.onAccepted',
  heard: 'activeLeader.onHeartbeatAck',
  commitTimer: 'decisions.onCommitTimer',
  announceCommit: 'decisions.onAnnounceCommit',
  slower: 'activeLeader.onThrottleRequest',
  spareTimer: 'activeLeader.onSpareTimer',
  lagPermit: 'activeLeader.onLagPermit',
  replicaAwaited: 'activeLeader.onReplicaAwaited',

  // The durable record of this node's ballots
  enrolled: 'ballots.onDataDirectoryRecorded',
  enrolTimer: 'ballots.onEnrolTimer',
  checkpointed: 'ballots.onCheckpointed',

  // Idle groups and lost nodes
  wake: 'leader.onEndQuiescence',
  nodeSilent: 'leader.onNodeSilent',
  nodeLost: 'follower.onNodeLost',

  // Reads and leases
  read: 'activeLeaderOrForwarder.onReadIndexRequest',
  leaseGranted: 'reads.onLeaseGranted',

  // The learners' reports
  progress: ['divergence.onProgress', 'learnerReports.onProgress'],
  learnerState: ['learnerReports.onLearnerState', 'repairTransfer.onLearnerState'],
  snapshotRefused: 'leader.onSnapshotRefused',

  // Log time
  reignIs: 'leader.onLeaderClock',
  timeReckoned: 'phase1.onLogTimeEstimateReport',
  believeClocks: 'activeLeader.onResyncLogTime',
  tickTimer: 'activeLeader.onTickTimer',
  wantsTick: 'learnerReports.onTickRequest',

  // Formats and versions
  tellNode: 'versions.onNodeInfoResponse',
  canExecute: 'versions.onVersionSupported',
  needsInitialState: 'versions.onNeedsInitialState',
  switchFormat: 'versions.onSwitchFormat',

  // Members
  members: 'members.onMembers',
  newcomer: 'members.onJoinAnnouncement',
  changeMembers: 'members.onChangeMembers',
  statesTaken: 'members.onMigrateStateResponse',

  // Features
  noRoom: 'disks.onDiskFull',
  passOver: 'skipMarks.onSkipCommandsRequest',
  cancelBatch: 'skipMarks.onCancelBatch',
  extendLog: 'skipMarks.onExtendLog',
  goesOn: 'divergence.onLearnerContinues',
  repaired: ['repairTransfer.onRepaired', 'divergence.onRepaired'],

  // Sent only for older releases, which do not depend on a reply
  logTime: [],
  timeVoted: [],
};
