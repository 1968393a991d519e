import type { Address } from '../../../actor/address.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type { LearnerStateRequest, ProgressReportRequest } from '../messages.js';
import type { CatchUpClient } from './catch-up/catch-up-client.js';
import type { CatchUpServer } from './catch-up/catch-up-server.js';
import type { SnapshotAdmission } from './catch-up/snapshot-admission.js';
import type { ExecutionBatcher } from './execution-batcher.js';
import type { HealthContext } from './health/health-context.js';
import type { ProgressReporter } from './progress-reporter.js';
import type { ReplayCheck } from './replay/replay-check.js';
import type { ReplicaRetentionPolicy } from './replica-retention-policy.js';
import type { CheckpointScheduler } from './snapshots/checkpoint-scheduler.js';
import type { SnapshotWriter } from './snapshots/snapshot-writer.js';
import type { InitialStateClient } from './versions/initial-state-client.js';
import type { VersionAnnouncer } from './versions/version-announcer.js';

/** Interval in ms at which a dormant learner releases the snapshots that it served before. */
const DORMANT_CLEANUP_INTERVAL_MS = 60_000;

interface StatusReportHandlerParts {
  readonly retention: Pick<ReplicaRetentionPolicy, 'isDormant' | 'renew' | 'start'>;
  readonly replay: Pick<ReplayCheck, 'sync'>;
  readonly catchUp: Pick<CatchUpClient, 'onPhase1Progress' | 'poll'>;
  readonly reports: Pick<
    ProgressReporter,
    'admitted' | 'broadcastProgress' | 'intervalMs' | 'reportSnapshot' | 'reportState' | 'sendProgress' | 'start'
  >;
  readonly snapshots: Pick<SnapshotWriter, 'next'>;
  readonly catchUpServer: Pick<CatchUpServer, 'releaseIdle'>;
  readonly versionAnnouncer: Pick<VersionAnnouncer, 'announce'>;
  readonly initialState: Pick<InitialStateClient, 'executed'>;
  readonly admission: Pick<SnapshotAdmission, 'poll'>;
  readonly batcher: Pick<ExecutionBatcher, 'flush'>;
  readonly checkpoints: Pick<CheckpointScheduler, 'writeIfDue'>;
}

/** Reports a learner's progress, state and version at startup, periodically and on request. Its timer also runs the periodic checks. */
export class StatusReportHandler {
  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: StatusReportHandlerParts,
  ) {}

  /** Reports the recovered state to the other roles, and starts the periodic work. */
  start(): void {
    const { healthContext } = this;
    const { context, effects, replica } = healthContext;
    const { reports, retention } = this.parts;
    reports.start();
    const { next } = replica;
    if (context.tracing && next > 0) effects.trace({ event: 'snapshotted', next, state: replica.metadata } satisfies ConsensusEvent);
    reports.reportSnapshot(next);
    effects.startTimer('report', healthContext.retryMs, { kind: Kind.progressReportTimer });
    retention.start();
  }

  /** The acceptor's right to vote proves that this node's data is a member's, so progress reports now include its snapshots. */
  onAcceptorAdmitted(): void {
    const { reports, snapshots } = this.parts;
    reports.admitted();
    reports.broadcastProgress(snapshots.next);
  }

  onLearnerStateRequest({ isCutOff, isInPhase1 }: LearnerStateRequest): void {
    const { reports, catchUp } = this.parts;
    reports.reportState();
    if (isCutOff) catchUp.poll();
    if (isInPhase1) catchUp.onPhase1Progress();
  }

  onProgressReportRequest(_: ProgressReportRequest, leader: Address): void {
    const { batcher, reports, snapshots } = this.parts;
    batcher.flush();
    reports.sendProgress(leader, snapshots.next);
  }

  onVersionAnnouncementTimer(): void {
    const { retention, versionAnnouncer, initialState } = this.parts;
    if (retention.isDormant) return;
    versionAnnouncer.announce();
    initialState.executed();
  }

  onProgressReportTimer(): void {
    const { effects } = this.healthContext;
    const { retention, catchUpServer, reports, snapshots, checkpoints, replay, catchUp } = this.parts;
    if (retention.isDormant) {
      catchUpServer.releaseIdle();
      return effects.startTimer('report', DORMANT_CLEANUP_INTERVAL_MS, { kind: Kind.progressReportTimer });
    }
    retention.renew();
    reports.broadcastProgress(snapshots.next);
    // Check periodically whether a snapshot is due: low disk space can make one due even though no command was executed.
    checkpoints.writeIfDue();
    catchUpServer.releaseIdle();
    this.parts.admission.poll();
    // The digests that verify a replay after a restart normally share a disk write with votes. A node without an acceptor casts no votes,
    // so write them now.
    if (!this.healthContext.hasAcceptor) replay.sync();
    // A learner without a local acceptor is sent each decision only once, so it polls in case one was lost.
    if (!this.#isFedByAcceptor) catchUp.poll();
    effects.startTimer('report', reports.intervalMs, { kind: Kind.progressReportTimer });
  }

  /**
   * True if this node's acceptor can be relied on to deliver chosen entries. False during a membership change, because an acceptor that was
   * just added may not be receiving any yet.
   */
  get #isFedByAcceptor(): boolean {
    const { settled, newest } = this.healthContext.membershipView.membership;
    return this.healthContext.hasAcceptor && settled.era === newest.era;
  }
}
