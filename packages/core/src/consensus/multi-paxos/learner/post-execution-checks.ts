import { Kind } from '../messages/kinds.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../shared/report-intervals.js';
import type { ApplyLoop } from './apply-loop.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';
import type { CatchUpServer } from './catch-up/catch-up-server.js';
import type { CrashGuard } from './health/crash-guard.js';
import type { HealthContext } from './health/health-context.js';
import type { LearnerHooks } from './learner-hooks.js';
import type { ProgressReporter } from './progress-reporter.js';
import type { QueryExecutor } from './query-executor.js';
import type { ReplayCheck } from './replay/replay-check.js';
import type { CheckpointScheduler } from './snapshots/checkpoint-scheduler.js';
import type { InitialStateClient } from './versions/initial-state-client.js';
import type { SwitchSnapshotTrigger } from './versions/switch-snapshot-trigger.js';

interface PostExecutionChecksParts {
  readonly replay: Pick<ReplayCheck, 'flush'>;
  readonly guard: Pick<CrashGuard, 'flush'>;
  readonly catchUp: Pick<CatchUpClient, 'executed'>;
  readonly reports: Pick<ProgressReporter, 'isOverdue' | 'reportChanges'>;
  readonly queries: Pick<QueryExecutor, 'answerQueued'>;
  readonly applyLoop: Pick<ApplyLoop, 'execution' | 'proceed' | 'resume'>;
  readonly catchUpServer: Pick<CatchUpServer, 'throttleLeaders'>;
  readonly initialState: Pick<InitialStateClient, 'executed'>;
  readonly switchSnapshots: Pick<SwitchSnapshotTrigger, 'executed'>;
  readonly checkpoints: Pick<CheckpointScheduler, 'writeIfDue'>;
  readonly hooks: Pick<LearnerHooks, 'afterExecution' | 'proceed'>;
}

/** Continues the execution of buffered entries, and notifies the components that wait for executed slots. */
export class PostExecutionChecks {
  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: PostExecutionChecksParts,
  ) {}

  /** Executes buffered entries, publishes their effects, and checks for lag, version switches and due snapshots. */
  onContinueExecution(): void {
    const { effects, membershipView } = this.healthContext;
    const { applyLoop, catchUp, initialState, switchSnapshots, catchUpServer, reports, checkpoints } = this.parts;
    applyLoop.proceed();
    catchUp.executed();
    initialState.executed();
    switchSnapshots.executed();
    this.publishExecuted();
    catchUpServer.throttleLeaders(membershipView);
    if (reports.isOverdue) effects.startTimer('report', PROGRESS_REPORT_INTERVAL_MS, { kind: Kind.progressReportTimer });
    checkpoints.writeIfDue();
  }

  onResumeExecution(): void {
    this.parts.applyLoop.resume();
    this.parts.hooks.proceed();
  }

  /** Records the executed slots for a restart, and handles the queries and reports that were waiting for them. */
  publishExecuted(): void {
    const { applyLoop, replay, guard, queries, reports } = this.parts;
    replay.flush();
    guard.flush();
    this.parts.hooks.afterExecution();
    queries.answerQueued();
    reports.reportChanges();
    applyLoop.execution.report();
  }
}
