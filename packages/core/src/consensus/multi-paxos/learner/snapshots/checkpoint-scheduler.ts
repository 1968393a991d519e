import type { Address } from '../../../../actor/address.js';
import type { ReplicaPermissions } from '../../../../replication/health/replica-permissions.js';
import type { ReconfigurationSnapshotRequest, VotedEndAtShutdown } from '../../messages.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { ChangeLogSaver } from '../change-feed/change-log-saver.js';
import type { WriteConfirmer } from '../confirmation/write-confirmer.js';
import type { CrashedCommands } from '../drafts/crashed-commands.js';
import type { ExecutionBatcher } from '../execution-batcher.js';
import type { CrashGuard } from '../health/crash-guard.js';
import type { HealthContext } from '../health/health-context.js';
import type { HealthRecord } from '../health/health-record.js';
import type { HealthSupervisor } from '../health/health-supervisor.js';
import type { ReplicaRepair } from '../health/replica-repair.js';
import type { ProgressReporter } from '../progress-reporter.js';
import type { ReplayCheck } from '../replay/replay-check.js';
import type { ReplicaRetentionPolicy } from '../replica-retention-policy.js';
import type { ShutdownSnapshot } from './shutdown-snapshot.js';
import type { SnapshotWriter } from './snapshot-writer.js';

interface CheckpointSchedulerParts {
  readonly retention: Pick<ReplicaRetentionPolicy, 'assumeMember'>;
  readonly replay: Pick<ReplayCheck, 'compact' | 'end' | 'onDivergedDigestsDiscarded' | 'sync'>;
  readonly guard: Pick<CrashGuard, 'onOrderlyStop'>;
  readonly catchUp: Pick<CatchUpClient, 'behind' | 'commit' | 'fetcher' | 'onStateSaved'>;
  readonly reports: Pick<ProgressReporter, 'broadcastProgress' | 'replyToFormerLeader' | 'reportSnapshot'>;
  readonly snapshots: Pick<
    SnapshotWriter,
    'hasSavedInstalled' | 'isDiskSpaceLow' | 'next' | 'onDurable' | 'onStateInstalled' | 'request' | 'writeIfDue'
  >;
  readonly finalSnapshot: Pick<ShutdownSnapshot, 'begin' | 'checkProgress' | 'hasBegun' | 'isFrozen' | 'onVotedEnd' | 'startIfDrained'>;
  readonly changeLogSaver: Pick<ChangeLogSaver, 'hasRecords' | 'takeRecords'>;
  readonly repair: Pick<ReplicaRepair, 'checkDamage'>;
  readonly supervisor: Pick<HealthSupervisor, 'recordRepair' | 'stopIfFailed'>;
  readonly confirmer: Pick<WriteConfirmer, 'onStateSaved' | 'rewriteIdleRecord'>;
  readonly crashes: Pick<CrashedCommands, 'compact'>;
  readonly record: Pick<HealthRecord, 'write'>;
  readonly batcher: Pick<ExecutionBatcher, 'flush' | 'markAwaited'>;
  readonly permissions: Pick<ReplicaPermissions, 'holds' | 'may'>;
  /** The auxiliary storage records that must be kept when `clearAside` deletes the rest. */
  readonly retained: Iterable<Uint8Array>;
}

/** Starts a learner's snapshots when its permissions allow, and releases the records that a durable snapshot makes unnecessary. */
export class CheckpointScheduler {
  /** The first slot not covered by the last snapshot installed from another node. */
  #installedEnd = 0;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: CheckpointSchedulerParts,
  ) {}

  /** True while a state that was installed from another node is not in a durable snapshot. */
  get isInstallUnsaved(): boolean {
    return this.parts.snapshots.next < this.#installedEnd;
  }

  installed(): void {
    this.#installedEnd = this.healthContext.replica.next;
    this.parts.snapshots.onStateInstalled();
  }

  writeIfDue(): void {
    const { replica } = this.healthContext;
    const { repair, permissions, snapshots, finalSnapshot, catchUp } = this.parts;
    // Check for damage first: a query may have found the state corrupted, and a snapshot of a corrupted state would fail.
    repair.checkDamage();
    if (finalSnapshot.hasBegun) this.#advanceStop();
    if (!replica.health.isServing && permissions.holds('unsavable')) snapshots.request(replica.next);
    if (permissions.may('snapshot')) snapshots.writeIfDue(catchUp.behind > 0);
  }

  #advanceStop(): void {
    const { replica } = this.healthContext;
    const { permissions, snapshots, finalSnapshot } = this.parts;
    const isUsable = replica.health.isTrusted && !permissions.holds('lostState');
    finalSnapshot.startIfDrained(isUsable, permissions.holds('disputed') && !this.isInstallUnsaved);
    if (finalSnapshot.isFrozen && isUsable && snapshots.next === replica.next) this.#saveChangeLog();
  }

  /** Keeps the commands that the final snapshot covers available to change feeds. */
  #saveChangeLog(): void {
    const { effects, replica } = this.healthContext;
    const { changeLogSaver, snapshots, catchUp, record, retained } = this.parts;
    const records = snapshots.isDiskSpaceLow ? [] : changeLogSaver.takeRecords(replica.next);
    if (records.length > 0 && changeLogSaver.hasRecords && !catchUp.fetcher.hasFragmentsOnDisk) effects.clearAside(retained);
    for (const each of records) record.write(each);
  }

  /** The leader needs the snapshot to truncate the log of the former acceptors, and so to finish a membership change. */
  onReconfigurationSnapshotRequest({ below }: ReconfigurationSnapshotRequest, leader: Address): void {
    const { batcher, retention, snapshots, reports } = this.parts;
    batcher.flush();
    retention.assumeMember();
    snapshots.request(below);
    this.writeIfDue();
    reports.replyToFormerLeader(leader, snapshots.next);
  }

  onDivergedDigestsDiscarded(): void {
    this.parts.replay.onDivergedDigestsDiscarded();
    this.parts.supervisor.stopIfFailed();
    this.writeIfDue();
  }

  onNodeStopping(): void {
    this.parts.batcher.markAwaited();
    this.stop();
  }

  /** Starts the final snapshot of a stopping node. */
  stop(): void {
    const { healthContext } = this;
    const { replay, guard, finalSnapshot, catchUp } = this.parts;
    // Write the replay digests now, because the process may be killed before the final snapshot is durable.
    replay.sync();
    guard.onOrderlyStop();
    finalSnapshot.begin(Math.max(catchUp.commit, replay.end), healthContext.hasAcceptor);
    this.writeIfDue();
  }

  onVotedEndAtShutdown({ end }: VotedEndAtShutdown): void {
    this.parts.finalSnapshot.onVotedEnd(end);
    this.writeIfDue();
  }

  onFinalSnapshotProgressTimer(): void {
    this.parts.finalSnapshot.checkProgress();
    this.writeIfDue();
  }

  onCheckpointDurable(): void {
    const { effects, replica } = this.healthContext;
    const { replay, snapshots, catchUp, reports, retained, supervisor } = this.parts;
    snapshots.onDurable();
    supervisor.recordRepair();
    if (snapshots.hasSavedInstalled) {
      replica.health.report({ kind: 'saved' });
      this.parts.confirmer.onStateSaved();
    }
    // Delete the replay digests that the snapshot covers, unless fragments of an incoming snapshot are on disk. Both share the auxiliary
    // storage, so the digests are then deleted later, with the fragments.
    const hasRewritten = [this.parts.crashes.compact(), this.parts.confirmer.rewriteIdleRecord()].includes(true);
    if ((replay.compact(snapshots.next) || hasRewritten) && !catchUp.fetcher.hasFragmentsOnDisk) effects.clearAside(retained);
    if (!this.isInstallUnsaved) catchUp.onStateSaved();
    reports.reportSnapshot(snapshots.next);
    reports.broadcastProgress(snapshots.next);
    this.writeIfDue();
    supervisor.stopIfFailed();
  }
}
