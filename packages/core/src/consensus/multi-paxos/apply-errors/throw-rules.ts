import type { ThrowingBatch, ThrowPoll } from './throw-poll.js';

/** How a log format handles a batch that was rolled back. */
export interface ThrowRules {
  /** Ends the log message about a skipped command. */
  readonly advice: string;
  /** The learners from which a replica that cannot follow the verdict may be repaired. */
  readonly donors: readonly string[];
  /** The first slot that this learner may report as executed. */
  readonly firstReportableSlot: number;
  pollFor(batch: ThrowingBatch): ThrowPoll;
}
