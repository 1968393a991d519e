import type { Routes } from '../../../actor/routes.js';
import type { LearnerMessage } from '../messages.js';
import type { LearnerComponents } from './learner-components.js';

/** The handler of each message of the learner role. No learner sends `wentAstray` any more, so only the facade has it. */
export const LEARNER_ROUTES: Routes<LearnerComponents, Exclude<LearnerMessage, { readonly kind: 'wentAstray' }>> = {
  // Chosen entries and their execution
  decided: 'learner.onDecided',
  chosen: 'learner.onChosen',
  proceed: ['learner.onContinueExecution', 'quarantine.onContinueExecution'],
  batchTimer: 'batcher.onBatchTimer',
  query: 'queryAdmission.onQuery',

  // Catching up
  leaderChose: 'learner.onOtherLeaderCommit',
  catchUpTimer: 'learner.onCatchUpTimer',
  caughtUp: 'learner.onCatchUpResponse',
  snapshotOffer: 'installer.onSnapshotOffer',
  snapshotFragment: ['stateComparator.onSnapshotFragment', 'installer.onSnapshotFragment'],
  snapshotSize: ['catchUp.onSnapshotSize', 'verification.onSnapshotSize'],
  fragmentKept: 'catchUp.onFragmentDurable',

  // Serving peers that catch up
  catchUp: 'catchUpAdmission.onCatchUpRequest',
  snapshotRequest: 'catchUpAdmission.onSnapshotRequest',
  snapshotAhead: 'catchUpAdmission.onSnapshotWindow',
  stateToCompare: 'catchUpAdmission.onComparisonStateRequest',
  sendAhead: 'donor.onSendAhead',

  // Writing snapshots
  saveBelow: 'checkpoints.onSaveSnapshotRequest',
  checkpointed: ['checkpoints.onCheckpointed', 'verification.onCheckpointed'],
  digestsDiscarded: 'checkpoints.onDigestsDiscarded',
  saveState: 'checkpoints.onSaveState',
  votedEnd: 'checkpoints.onVotedEndAtShutdown',
  stopTimer: 'checkpoints.onShutdownTimer',

  // Reports, members and versions
  found: 'housekeeping.onLogRecovered',
  admitted: 'housekeeping.onAdmitted',
  reportTimer: 'housekeeping.onReportTimer',
  howFar: 'housekeeping.onProgressRequest',
  locate: 'housekeeping.onLearnerStateRequest',
  members: 'housekeeping.onMembers',
  versionTimer: 'housekeeping.onVersionTimer',
  initialStateTimer: 'initialState.onInitialStateTimer',

  // Batches that throw, and repairs
  throwsAt: 'recovery.onThrowReport',
  hasExecuted: 'recovery.onBatchExecuted',
  throwsTimer: 'recovery.onThrowReportTimer',
  repairTimer: 'recovery.onRepairTimer',
  progressRecorded: 'recovery.onHealthRecordDurable',

  // Divergence
  contradicted: 'auditor.onDigestMismatch',
  auditTimer: 'auditor.onAuditTimer',
  stateDigest: 'auditor.onStateDigest',
  contentDigest: 'auditor.onContentDigest',
  comparisonTimer: 'divergence.onComparisonTimer',
  scanTimer: 'hasher.onScanTimer',
  doubtTimer: 'stateComparator.onLegacyComparisonTimer',

  // Quarantine
  askStance: 'quarantine.onBatchStatusRequest',
  stanceIs: 'quarantine.onBatchStatusResponse',
  skipBatch: 'quarantine.onSkipBatch',
  quarantineTimer: 'quarantine.onQuarantineTimer',

  // Write verification
  checksumReport: 'verification.onChecksumReport',
  checksumRequest: 'verification.onChecksumRequest',
  checksumsDurable: 'verification.onChecksumsDurable',
  verificationTimer: 'verification.onVerificationTimer',
};
