import type { Routes } from '../../../actor/routes.js';
import { Kind } from '../messages/kinds.js';
import type { LearnerMessage } from '../messages.js';
import type { LearnerComponents } from './learner-components.js';

/**
 * The handler of each message in the learner's mailbox. Paxos itself comes first. Each route becomes a method of
 * [`Learner`](./learner.ts), which [`react`](../../../actor/react.ts) turns into an RxJS actor.
 */
export const LEARNER_ROUTES: Routes<LearnerComponents, LearnerMessage> = {
  // Chosen entries and their execution
  [Kind.decided]: (role, message, from) => role.receiver.onDecided(message, from),
  [Kind.chosen]: (role, message) => role.receiver.onChosen(message),
  [Kind.continueExecution]: (role) => {
    role.checks.onContinueExecution();
    role.quarantine.onContinueExecution();
  },
  [Kind.resumeExecution]: (role) => role.checks.onResumeExecution(),
  [Kind.deferredExecutionTimer]: (role) => role.batcher.onDeferredExecutionTimer(),
  [Kind.draftRequest]: (role, message, from) => role.draftServer.onDraftRequest(message, from),
  [Kind.query]: (role, message, from) => role.queryHandler.onQuery(message, from),
  [Kind.querySliceTimer]: (role) => role.queries.onQuerySliceTimer(),

  // Catching up
  [Kind.newLeaderCommitIndex]: (role, message) => role.receiver.onNewLeaderCommitIndex(message),
  [Kind.commitIndexProbeTimer]: (role) => role.commitProbe.onCommitIndexProbeTimer(),
  [Kind.catchUpTimer]: (role) => role.receiver.onCatchUpTimer(),
  [Kind.catchUpResponse]: (role, message, from) => {
    if (!role.commitProbe.onCatchUpResponse(message, from)) role.receiver.onCatchUpResponse(message, from);
  },
  [Kind.snapshotOffer]: (role, message, from) => role.installer.onSnapshotOffer(message, from),
  [Kind.snapshotFragment]: (role, message, from) => role.installer.onSnapshotFragment(message, from),
  [Kind.snapshotSizeOrGone]: (role, message, from) => role.catchUp.onSnapshotSizeOrGone(message, from),
  [Kind.fragmentDurable]: (role, message) => role.catchUp.fetcher.onFragmentDurable(message),

  // Serving peers that catch up
  [Kind.catchUpRequest]: (role, message, from) => {
    if (!role.commitProbe.onCatchUpRequest(message, from)) role.catchUpServer.onCatchUpRequest(message, from);
  },
  [Kind.snapshotRequest]: (role, message, from) => role.catchUpServer.onSnapshotRequest(message, from),
  [Kind.snapshotWindow]: (role, message, from) => role.catchUpServer.onSnapshotWindow(message, from),
  [Kind.sendNextFragment]: (role) => role.catchUpServer.onSendNextFragment(),

  // Writing snapshots
  [Kind.reconfigurationSnapshotRequest]: (role, message, from) => role.checkpoints.onReconfigurationSnapshotRequest(message, from),
  [Kind.checkpointDurable]: (role) => role.checkpoints.onCheckpointDurable(),
  [Kind.divergedDigestsDiscarded]: (role) => role.checkpoints.onDivergedDigestsDiscarded(),
  [Kind.nodeStopping]: (role) => role.checkpoints.onNodeStopping(),
  [Kind.votedEndAtShutdown]: (role, message) => role.checkpoints.onVotedEndAtShutdown(message),
  [Kind.finalSnapshotProgressTimer]: (role) => role.checkpoints.onFinalSnapshotProgressTimer(),

  // The size of the data
  [Kind.measureData]: (role) => role.dataSize.onMeasureData(),
  [Kind.measureStepTimer]: (role) => role.dataSize.onMeasureStepTimer(),

  // Reports, members and versions
  [Kind.acceptorAdmitted]: (role) => role.statusReports.onAcceptorAdmitted(),
  [Kind.progressReportTimer]: (role) => role.statusReports.onProgressReportTimer(),
  [Kind.progressReportRequest]: (role, message, from) => role.statusReports.onProgressReportRequest(message, from),
  [Kind.learnerStateRequest]: (role, message) => role.statusReports.onLearnerStateRequest(message),
  [Kind.membershipUpdate]: (role, message, from) => role.receiver.onMembershipUpdate(message, from),
  [Kind.versionAnnouncementTimer]: (role) => role.statusReports.onVersionAnnouncementTimer(),
  [Kind.initialStateRetryTimer]: (role) => role.initialState.onInitialStateRetryTimer(),

  // Restarts, batches that throw, and repairs
  [Kind.logRecovered]: (role, message) => role.replicaRecovery.onLogRecovered(message),
  [Kind.throwReport]: (role, message, from) => role.applyLoop.throws.onThrowReport(message, from),
  [Kind.peerExecutedBatch]: (role, message, from) => role.applyLoop.throws.onPeerExecutedBatch(message, from),
  [Kind.throwReportTimer]: (role) => role.applyLoop.throws.onThrowReportTimer(),
  [Kind.crashedCommandsReport]: (role, message) => role.crashes.onCrashedCommandsReport(message),
  [Kind.crashedCommandsTimer]: (role) => role.crashes.onCrashedCommandsTimer(),
  [Kind.repairRetryTimer]: (role) => role.replicaRecovery.onRepairRetryTimer(),
  [Kind.saveStepTimer]: (role) => role.saver.onSaveStepTimer(),
  [Kind.saveRetryTimer]: (role) => role.saver.onSaveRetryTimer(),
  [Kind.healthRecordDurable]: (role) => role.replicaRecovery.onHealthRecordDurable(),

  // Divergence
  [Kind.digestMismatch]: (role, message) => role.auditor.onDigestMismatch(message),
  [Kind.auditTimer]: (role) => role.auditor.onAuditTimer(),
  [Kind.stateDigest]: (role, message, from) => role.auditor.onStateDigest(message, from),
  [Kind.comparisonRetryTimer]: (role) => role.divergence.onComparisonRetryTimer(),
  [Kind.hashStepTimer]: (role) => role.hasher.onHashStepTimer(),
  [Kind.repairOthers]: (role, message) => role.manualRepair.onRepairOthers(message),
  [Kind.copyRequest]: (role, message, from) => role.manualRepair.onCopyRequest(message, from),
  [Kind.copyResponse]: (role, message, from) => role.manualRepair.onCopyResponse(message, from),
  [Kind.copyRequestTimer]: (role) => role.manualRepair.onCopyRequestTimer(),

  // Quarantine
  [Kind.batchStatusRequest]: (role, message, from) => role.quarantine.onBatchStatusRequest(message, from),
  [Kind.batchStatusResponse]: (role, message, from) => role.quarantine.onBatchStatusResponse(message, from),
  [Kind.skipBatch]: (role, message) => role.quarantine.onSkipBatch(message),
  [Kind.quarantinePollTimer]: (role) => role.quarantine.onQuarantinePollTimer(),

  // Confirmation of writes
  [Kind.confirmationReport]: (role, message, from) => role.confirmer.onConfirmationReport(message, from),
  [Kind.confirmationTimer]: (role) => role.confirmer.onConfirmationTimer(),
};
