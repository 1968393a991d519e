import type { TransferLeadership } from '../../../../wiring/protocol.js';
import type { ActiveLeader } from '../active-leader.js';

/** Max lag in ms of the target of a leadership transfer. The group is unavailable for this long while the new leader catches up. */
const MAX_SUCCESSOR_LAG_MS = 500;
/** Time in ms after which a node that has not answered a progress request is assumed to run a version that only reports periodically. */
const PROGRESS_REPLY_TIMEOUT_MS = 250;

/** A learner's last progress report: all slots below `applied` are executed. `at` is in ms on the `ActorContext.now` clock. */
export interface LastReport {
  readonly applied: number;
  readonly at: number;
}

/**
 * A pending leadership transfer, which waits until a successor has nearly caught up. Uses the learners' reports to decide which node has.
 */
export class PendingTransfer {
  readonly #since: number;
  /** A node that has executed all slots below this one counts as caught up. */
  #goal: number;
  #nextGoal: { readonly commit: number; readonly at: number };

  constructor(
    readonly leading: Pick<ActiveLeader, 'commit'>,
    readonly asked: TransferLeadership,
    now: number,
  ) {
    this.#since = now;
    this.#goal = leading.commit;
    this.#nextGoal = { commit: leading.commit, at: now };
  }

  isOver(now: number): boolean {
    return now - this.#since >= this.asked.within;
  }

  /** Advances the goal, so that it is always a recent commit index. */
  moveOn(now: number): void {
    if (now - this.#nextGoal.at < MAX_SUCCESSOR_LAG_MS) return;
    this.#goal = this.#nextGoal.commit;
    this.#nextGoal = { commit: this.leading.commit, at: now };
  }

  /**
   * Returns true if a node has nearly caught up. Prefers a report sent after the transfer started, because an earlier one may come from a
   * previous incarnation.
   */
  isNear(report: LastReport | undefined, now: number): boolean {
    if (report === undefined || report.applied < this.#goal) return false;
    return report.at >= this.#since || now - this.#since >= PROGRESS_REPLY_TIMEOUT_MS;
  }
}
