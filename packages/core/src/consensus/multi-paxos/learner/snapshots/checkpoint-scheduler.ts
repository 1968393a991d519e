import type { Address } from '../../../../actor/address.js';
import type { ReconfigurationSnapshotRequest, VotedEndAtShutdown } from '../../messages.js';
import type { LearnerCore } from '../learner-core.js';

/** Decides when a learner may write a snapshot of its replica, and releases the records that a durable snapshot makes unnecessary. */
export class CheckpointScheduler {
  /** The first slot not covered by the last snapshot installed from another node. */
  #installedEnd = 0;

  constructor(private readonly learner: LearnerCore) {}

  /** True while a state that was installed from another node is not in a durable snapshot. */
  get isInstallUnsaved(): boolean {
    return this.learner.snapshots.next < this.#installedEnd;
  }

  installed(): void {
    this.#installedEnd = this.learner.replica.next;
    this.learner.snapshots.onStateInstalled();
  }

  writeIfDue(): void {
    const { replica, repair, replay, saver, snapshots, finalSnapshot, catchUp } = this.learner;
    // Check for damage first: a query may have found the state corrupted, and a snapshot of a corrupted state would fail.
    repair.checkDamage();
    // The checkpoint of a lost state may be the last copy of its slots, and becomes usable again if the operator puts the file back.
    if (replica.next < replica.lostNext) return finalSnapshot.startIfDrained(false, false);
    const { isTrusted } = replica.health;
    const isDisputed = this.learner.hooks.isDisputed() && !this.isInstallUnsaved && !finalSnapshot.isFrozen;
    finalSnapshot.startIfDrained(isTrusted, isDisputed);
    if (finalSnapshot.isFrozen && isTrusted && snapshots.next === replica.next) this.#saveChangeLog();
    const keepsOutvoted = saver.isBlocked && saver.isOnlyInMemory;
    if (keepsOutvoted) snapshots.request(replica.next);
    if (((!isTrusted || isDisputed) && !keepsOutvoted) || replay.isDiscarding) return;
    if (!replay.isVerifying || finalSnapshot.isFrozen) snapshots.writeIfDue(catchUp.behind > 0);
  }

  /** Keeps the commands that the final snapshot covers available to change feeds. */
  #saveChangeLog(): void {
    const { effects, replica, changeLogSaver, snapshots, catchUp, record, retained } = this.learner;
    const records = snapshots.isDiskSpaceLow ? [] : changeLogSaver.takeRecords(replica.next);
    if (records.length > 0 && changeLogSaver.hasRecords && !catchUp.fetcher.hasFragmentsOnDisk) effects.clearAside(retained);
    for (const each of records) record.write(each);
  }

  /** The leader needs the snapshot to truncate the log of the former acceptors, and so to finish a membership change. */
  onReconfigurationSnapshotRequest({ below }: ReconfigurationSnapshotRequest, leader: Address): void {
    const { batcher, retention, snapshots, reports } = this.learner;
    batcher.flush();
    retention.assumeMember();
    snapshots.request(below);
    this.writeIfDue();
    reports.replyToFormerLeader(leader, snapshots.next);
  }

  onDivergedDigestsDiscarded(): void {
    this.learner.replay.onDivergedDigestsDiscarded();
    this.learner.supervisor.stopIfFailed();
    this.writeIfDue();
  }

  onNodeStopping(): void {
    this.learner.batcher.markAwaited();
    this.stop();
  }

  /** Starts the final snapshot of a stopping node. */
  stop(): void {
    const { replay, guard, finalSnapshot, catchUp, hasAcceptor } = this.learner;
    // Write the replay digests now, because the process may be killed before the final snapshot is durable.
    replay.sync();
    guard.onOrderlyStop();
    finalSnapshot.begin(Math.max(catchUp.commit, replay.end), hasAcceptor);
    this.writeIfDue();
  }

  onVotedEndAtShutdown({ end }: VotedEndAtShutdown): void {
    this.learner.finalSnapshot.onVotedEnd(end);
    this.writeIfDue();
  }

  onFinalSnapshotProgressTimer(): void {
    this.learner.finalSnapshot.checkProgress();
    this.writeIfDue();
  }

  onCheckpointDurable(): void {
    const { effects, replica, replay, snapshots, catchUp, reports, retained, supervisor } = this.learner;
    snapshots.onDurable();
    supervisor.recordRepair();
    if (snapshots.hasSavedInstalled) {
      replica.health.report({ kind: 'saved' });
      this.learner.confirmer.onStateSaved();
    }
    // Delete the replay digests that the snapshot covers, unless fragments of an incoming snapshot are on disk. Both share the auxiliary
    // storage, so the digests are then deleted later, with the fragments.
    const hasRewritten = this.learner.confirmer.rewriteIdleRecord();
    if ((replay.compact(snapshots.next) || hasRewritten) && !catchUp.fetcher.hasFragmentsOnDisk) effects.clearAside(retained);
    if (!this.isInstallUnsaved) catchUp.onStateSaved();
    reports.reportSnapshot(snapshots.next);
    reports.broadcastProgress(snapshots.next);
    this.writeIfDue();
    supervisor.stopIfFailed();
  }
}
