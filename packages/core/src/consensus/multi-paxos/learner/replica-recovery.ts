import type { LogRecovered } from '../messages.js';
import type { LearnerCore } from './learner-core.js';

/** Handles the events by which a restarted or stalled replica resumes: the recovered log, its repair, and its health record. */
export class ReplicaRecovery {
  /** False while the learner recovers. A repair that it resumes then keeps the snapshot fragments on disk. */
  #hasStarted = false;

  constructor(private readonly learner: LearnerCore) {}

  /** Continues a repair that a restart has interrupted. */
  start(): void {
    this.learner.supervisor.start();
    this.#hasStarted = true;
  }

  /** Handles the local acceptor's report of the log that it recovered at startup. */
  onLogRecovered({ marked, end }: LogRecovered): void {
    const { applyLoop, guard, versionAnnouncer } = this.learner;
    for (const [slot, by] of marked) applyLoop.throws.onSkipMark(slot, by);
    guard.onLogRecovered(end);
    this.learner.confirmer.onLogRecovered(end);
    versionAnnouncer.found(end);
  }

  /** Starts to replace the state with a peer's. `isWrong` is true if the state is damaged or has diverged. */
  startRepair(isWrong: boolean): void {
    const { catchUp, catchUpServer, repair, reports } = this.learner;
    if (isWrong) catchUpServer.abortTransfers();
    if (isWrong && this.#hasStarted) catchUp.abandonSnapshot();
    repair.start(isWrong && this.#hasStarted);
    reports.repairing();
  }

  /** Continues from the replica's own state, after a repair was abandoned. */
  resumeServing(): void {
    const { catchUp, reports, healthContext, snapshots } = this.learner;
    reports.repaired(snapshots.next);
    reports.resumeAcceptor();
    catchUp.requestSoon();
    healthContext.wake();
  }

  /** Called when an attempt to save the state has succeeded or failed. */
  onSaveEnded(): void {
    const { checkpoints, repair, saver, healthContext, supervisor } = this.learner;
    // After a restart without the record of the repair, this keeps catch-up from replacing the state.
    if (saver.isBlocked && healthContext.replica.digestLog.isStateHashCanonical) healthContext.replica.health.report({ kind: 'split' });
    supervisor.recordRepair();
    checkpoints.writeIfDue();
    repair.poll();
    supervisor.stopIfFailed();
  }

  onRepairRetryTimer(): void {
    this.learner.repair.poll();
    this.learner.applyLoop.throws.failIfAllPeersThrow();
  }

  onHealthRecordDurable(): void {
    const { record, guard, supervisor } = this.learner;
    record.onDurable();
    const mayProceed = guard.onRecordDurable();
    supervisor.stopIfFailed();
    if (mayProceed) this.learner.hooks.proceed();
  }
}
