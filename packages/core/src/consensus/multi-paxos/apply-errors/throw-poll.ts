import type { CommandFailure } from '../../../replication/apply-errors.js';
import type { Finding } from '../../../replication/health/health-transition.js';
import type { HealthContext } from '../health/health-context.js';
import type { ThrowReport } from '../messages.js';

/** Time in ms for which a learner that did not answer one poll is not waited for in the next ones, unless it is down for longer. */
const ABSENT_FOR_MS = 5000;

/** A batch that was rolled back on this replica, because commands of it threw. */
export interface ThrowingBatch extends Finding {
  readonly threw: readonly [CommandFailure, ...CommandFailure[]];
  /** Describes the first command that threw, and its position. */
  readonly where: string;
}

/** Polls the other learners about a batch that throws on this one, until the log holds a verdict. Subclasses decide which to request. */
export abstract class ThrowPoll {
  protected readonly commands: readonly number[];
  /** The learners that have responded at least once. */
  protected readonly answered: Set<string>;
  readonly #since: number;

  constructor(
    protected readonly shared: HealthContext,
    readonly batch: ThrowingBatch,
    /** True if this node may have executed the batch before its last restart. */
    protected readonly mayHaveExecuted: boolean,
  ) {
    this.commands = batch.threw.map(({ command }) => command);
    this.answered = new Set([shared.self]);
    this.#since = shared.context.now();
  }

  abstract start(): void;
  /** Handles another learner's report that the batch throws there too. */
  abstract onThrowReport(report: ThrowReport, node: string): void;
  /** Handles another learner's report that it has executed the batch. `hasReplied` is true if it sent the results to the callers. */
  abstract hasExecuted(node: string, hasReplied: boolean): void;
  /**
   * Reports the batch again, since peers may not have reached it yet, or the leader may have changed. Earlier agreement from peers is
   * discarded: those that still throw repeat it, and the others may have since executed the batch with a fixed program.
   */
  abstract resend(): void;

  protected report(nodes?: readonly string[]): void {
    this.shared.sendToLearners({ kind: 'throwsAt', slot: this.batch.slot, commands: this.commands, found: this.mayHaveExecuted }, nodes);
  }

  /** Asks the leader to log a verdict: that these `commands` are skipped or, if there are none, that the batch stands. */
  protected request(commands: readonly number[]): void {
    this.shared.sendToLeaders({ kind: commands.length === 0 ? 'cancelBatch' : 'passOver', slot: this.batch.slot, commands });
  }

  /**
   * Returns the learners that have not responded, once there is no reason to wait for them. Returns undefined while one of them may still
   * report that it executed the batch. A learner that is down thus delays one batch, and not each.
   */
  protected unresponsiveLearners(): readonly string[] | undefined {
    const { context, retryMs, timedOutAt } = this.shared;
    const silent = this.shared.peers.filter((node) => !this.answered.has(node));
    const now = context.now();
    if (now - this.#since >= retryMs) for (const node of silent) timedOutAt.set(node, now);
    const isAbsent = (node: string): boolean => {
      const at = timedOutAt.get(node);
      return at !== undefined && (now - at < ABSENT_FOR_MS || (context.pulseOf?.(node)?.at ?? now) < at);
    };
    return silent.every(isAbsent) ? silent : undefined;
  }
}
