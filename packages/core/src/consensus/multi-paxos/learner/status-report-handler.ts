import type { Address } from '../../../actor/address.js';
import type { ConsensusEvent } from '../../trace-events.js';
import { Kind } from '../messages/kinds.js';
import type { LearnerStateRequest, ProgressReportRequest } from '../messages.js';
import type { LearnerCore } from './learner-core.js';

/** Interval in ms at which a dormant learner releases the snapshots that it served before. */
const DORMANT_CLEANUP_INTERVAL_MS = 60_000;

/** Reports a learner's progress, state and version at startup, periodically and on request. Its timer also runs the periodic checks. */
export class StatusReportHandler {
  constructor(private readonly learner: LearnerCore) {}

  /** Reports the recovered state to the other roles, and starts the periodic work. */
  start(): void {
    const { context, effects, healthContext, replica, reports, retention } = this.learner;
    reports.start();
    const { next } = replica;
    if (context.tracing && next > 0) effects.trace({ event: 'snapshotted', next, state: replica.metadata } satisfies ConsensusEvent);
    reports.reportSnapshot(next);
    effects.startTimer('report', healthContext.retryMs, { kind: Kind.progressReportTimer });
    retention.start();
  }

  /** The acceptor's right to vote proves that this node's data is a member's, so progress reports now include its snapshots. */
  onAcceptorAdmitted(): void {
    const { reports, snapshots } = this.learner;
    reports.admitted();
    reports.broadcastProgress(snapshots.next);
  }

  onLearnerStateRequest({ isCutOff, isInPhase1 }: LearnerStateRequest): void {
    const { reports, catchUp } = this.learner;
    reports.reportState();
    if (isCutOff) catchUp.poll();
    if (isInPhase1) catchUp.onPhase1Progress();
  }

  onProgressReportRequest(_: ProgressReportRequest, leader: Address): void {
    const { batcher, reports, snapshots } = this.learner;
    batcher.flush();
    reports.sendProgress(leader, snapshots.next);
  }

  onVersionAnnouncementTimer(): void {
    this.learner.announceVersion();
  }

  onProgressReportTimer(): void {
    const { effects, retention, catchUpServer, reports, snapshots, checkpoints, replay, catchUp } = this.learner;
    if (retention.isDormant) {
      catchUpServer.releaseIdle();
      return effects.startTimer('report', DORMANT_CLEANUP_INTERVAL_MS, { kind: Kind.progressReportTimer });
    }
    retention.renew();
    reports.broadcastProgress(snapshots.next);
    // Check periodically whether a snapshot is due: low disk space can make one due even though no command was executed.
    checkpoints.writeIfDue();
    catchUpServer.releaseIdle();
    this.learner.admission.poll();
    // The digests that verify a replay after a restart normally share a disk write with votes. A node without an acceptor casts no votes,
    // so write them now.
    if (!this.learner.hasAcceptor) replay.sync();
    // A learner without a local acceptor is sent each decision only once, so it polls in case one was lost.
    if (!this.#isFedByAcceptor) catchUp.poll();
    effects.startTimer('report', reports.intervalMs, { kind: Kind.progressReportTimer });
  }

  /**
   * True if this node's acceptor can be relied on to deliver chosen entries. False during a membership change, because an acceptor that was
   * just added may not be receiving any yet.
   */
  get #isFedByAcceptor(): boolean {
    const { settled, newest } = this.learner.membershipView.membership;
    return this.learner.hasAcceptor && settled.era === newest.era;
  }
}
