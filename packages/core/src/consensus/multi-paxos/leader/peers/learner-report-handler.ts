import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { ExecutionReport, LearnerState, NextDeadlineReport, ProgressReport, SlowDraftReport } from '../../messages.js';
import type { Leadership } from '../leadership.js';
import type { PeerTracker } from '../peer-tracker.js';

/** Handles the learners' reports of how far they have executed. Truncation, the log's format, ticks and campaigns depend on them. */
export class LearnerReportHandler {
  /** The highest executed position of any learner that has sent a `NextDeadlineReport`. */
  #furthestTickRequest = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly leader: Leadership,
    private readonly peers: PeerTracker,
  ) {}

  onProgressReport(message: ProgressReport, { node }: Address): void {
    const { changes, learners, truncation } = this.peers;
    const report = changes.withoutUntrustedSnapshot(node, message);
    const { commit, activeLeader } = this.leader;
    learners.onProgressReport(node, report, commit, truncation.isBelowTail(report.applied));
    if (activeLeader !== undefined && report.applied < commit) changes.notifyLaggingNode(node);
    activeLeader?.decisions.onProgressReport(report, node);
    activeLeader?.switchFormatTo(learners.format);
    truncation.snapshotted(node, report.snapshot);
    this.leader.onLearnerProgress();
  }

  onExecutionReport(report: ExecutionReport): void {
    const { activeLeader } = this.leader;
    this.peers.execution.onReport(report, activeLeader?.phase2.next ?? 0, this.context.now());
    activeLeader?.backlog.scheduleFlush();
  }

  onSlowDraftReport({ ms }: SlowDraftReport): void {
    this.peers.executors.onSlowStep(ms);
  }

  onLearnerState(state: LearnerState): void {
    const { learners } = this.peers;
    const { activeLeader } = this.leader;
    learners.onLocalState(state);
    activeLeader?.switchFormatTo(learners.format);
    this.leader.recordCommit(state.next);
    activeLeader?.logTime.setDeadline(state.deadline);
    this.leader.resumeCampaign();
  }

  /**
   * Schedules a tick (an entry that only advances log time) for the state machine's next deadline, as reported by a remote learner. Only a
   * leader without its own learner does this, and it uses the report of the learner that has executed the most.
   */
  onNextDeadlineReport({ applied, deadline }: NextDeadlineReport): void {
    if (this.peers.membershipView.runsRole(this.context.self.node, 'learner') || applied < this.#furthestTickRequest) return;
    this.#furthestTickRequest = applied;
    this.leader.activeLeader?.logTime.setDeadline(deadline);
  }
}
