import type { LogRecovered } from '../messages.js';
import type { ApplyLoop } from './apply-loop.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';
import type { CatchUpServer } from './catch-up/catch-up-server.js';
import type { WriteConfirmer } from './confirmation/write-confirmer.js';
import type { CrashGuard } from './health/crash-guard.js';
import type { HealthContext } from './health/health-context.js';
import type { HealthRecord } from './health/health-record.js';
import type { HealthSupervisor } from './health/health-supervisor.js';
import type { ReplicaRepair } from './health/replica-repair.js';
import type { StateSaver } from './health/state-saver.js';
import type { LearnerHooks } from './learner-hooks.js';
import type { ProgressReporter } from './progress-reporter.js';
import type { CheckpointScheduler } from './snapshots/checkpoint-scheduler.js';
import type { SnapshotWriter } from './snapshots/snapshot-writer.js';
import type { VersionAnnouncer } from './versions/version-announcer.js';

interface ReplicaRecoveryParts {
  readonly guard: Pick<CrashGuard, 'onLogRecovered' | 'onRecordDurable'>;
  readonly catchUp: Pick<CatchUpClient, 'abandonSnapshot' | 'requestSoon'>;
  readonly reports: Pick<ProgressReporter, 'repaired' | 'repairing' | 'resumeAcceptor'>;
  readonly snapshots: Pick<SnapshotWriter, 'next'>;
  readonly applyLoop: Pick<ApplyLoop, 'throws'>;
  readonly catchUpServer: Pick<CatchUpServer, 'abortTransfers'>;
  readonly saver: Pick<StateSaver, 'isBlocked'>;
  readonly repair: Pick<ReplicaRepair, 'poll' | 'start'>;
  readonly supervisor: Pick<HealthSupervisor, 'recordRepair' | 'start' | 'stopIfFailed'>;
  readonly versionAnnouncer: Pick<VersionAnnouncer, 'found'>;
  readonly confirmer: Pick<WriteConfirmer, 'onLogRecovered'>;
  readonly record: Pick<HealthRecord, 'onDurable'>;
  readonly checkpoints: Pick<CheckpointScheduler, 'writeIfDue'>;
  readonly hooks: Pick<LearnerHooks, 'proceed'>;
}

/** Handles the events by which a restarted or stalled replica resumes: the recovered log, its repair, and its health record. */
export class ReplicaRecovery {
  /** False while the learner recovers. A repair that it resumes then keeps the snapshot fragments on disk. */
  #hasStarted = false;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: ReplicaRecoveryParts,
  ) {}

  /** Continues a repair that a restart has interrupted. */
  start(): void {
    this.parts.supervisor.start();
    this.#hasStarted = true;
  }

  /** Handles the local acceptor's report of the log that it recovered at startup. */
  onLogRecovered({ marked, end }: LogRecovered): void {
    const { applyLoop, guard, versionAnnouncer } = this.parts;
    for (const [slot, by] of marked) applyLoop.throws.onSkipMark(slot, by);
    guard.onLogRecovered(end);
    this.parts.confirmer.onLogRecovered(end);
    versionAnnouncer.found(end);
  }

  /** Starts to replace the state with a peer's. `isWrong` is true if the state is damaged or has diverged. */
  startRepair(isWrong: boolean): void {
    const { catchUp, catchUpServer, repair, reports } = this.parts;
    if (isWrong) catchUpServer.abortTransfers();
    if (isWrong && this.#hasStarted) catchUp.abandonSnapshot();
    repair.start(isWrong && this.#hasStarted);
    reports.repairing();
  }

  /** Continues from the replica's own state, after a repair was abandoned. */
  resumeServing(): void {
    const { healthContext } = this;
    const { catchUp, reports, snapshots } = this.parts;
    reports.repaired(snapshots.next);
    reports.resumeAcceptor();
    catchUp.requestSoon();
    healthContext.wake();
  }

  /** Called when an attempt to save the state has succeeded or failed. */
  onSaveEnded(): void {
    const { healthContext } = this;
    const { checkpoints, repair, saver, supervisor } = this.parts;
    // After a restart without the record of the repair, this keeps catch-up from replacing the state.
    if (saver.isBlocked && healthContext.replica.digestLog.isStateHashCanonical) healthContext.replica.health.report({ kind: 'split' });
    supervisor.recordRepair();
    checkpoints.writeIfDue();
    repair.poll();
    supervisor.stopIfFailed();
  }

  onRepairRetryTimer(): void {
    this.parts.repair.poll();
    this.parts.applyLoop.throws.failIfAllPeersThrow();
  }

  onHealthRecordDurable(): void {
    const { record, guard, supervisor } = this.parts;
    record.onDurable();
    const mayProceed = guard.onRecordDurable();
    supervisor.stopIfFailed();
    if (mayProceed) this.parts.hooks.proceed();
  }
}
