import type { TransferLeadership } from '../../../../wiring/protocol.js';
import type { LastReport } from '../peers/learner-tracker.js';

/** Max lag in ms of the target of a leadership transfer. The group is unavailable for this long while the new leader catches up. */
const MAX_SUCCESSOR_LAG_MS = 500;
/** Time in ms after which a node that has not answered a progress request is assumed to run a version that only reports periodically. */
const PROGRESS_REPLY_TIMEOUT_MS = 250;

/**
 * A pending leadership transfer, which waits until a successor (the transferee) has nearly caught up. Uses the learners' reports to decide
 * which node has.
 */
export class PendingTransfer {
  readonly #since: number;
  /** A recent commit index. A node that has executed all slots below it is caught up enough to take over as leader. */
  #goal: number;
  #nextGoal: { readonly commit: number; readonly at: number };

  constructor(
    readonly leading: { readonly commit: number },
    readonly request: TransferLeadership,
    now: number,
  ) {
    this.#since = now;
    this.#goal = leading.commit;
    this.#nextGoal = { commit: leading.commit, at: now };
  }

  isExpired(now: number): boolean {
    return now - this.#since >= this.request.within;
  }

  /** Moves the slot that a successor must reach up to a recent commit index, at most once per `MAX_SUCCESSOR_LAG_MS`. */
  raiseCatchUpTarget(now: number): void {
    if (now - this.#nextGoal.at < MAX_SUCCESSOR_LAG_MS) return;
    this.#goal = this.#nextGoal.commit;
    this.#nextGoal = { commit: this.leading.commit, at: now };
  }

  /**
   * Returns true if a node has nearly caught up. Prefers a report sent after the transfer started, because the node may have restarted and
   * fallen back since an earlier one.
   */
  isCaughtUp(report: LastReport | undefined, now: number): boolean {
    if (report === undefined || report.applied < this.#goal) return false;
    return report.at >= this.#since || now - this.#since >= PROGRESS_REPLY_TIMEOUT_MS;
  }
}
