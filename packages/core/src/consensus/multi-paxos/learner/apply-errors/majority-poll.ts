import { type CommandFailure, replayFailedError, threwEverywhereError } from '../../../../replication/apply-errors.js';
import type { Finding } from '../../../../status/replica-health.js';
import { Kind } from '../../messages/kinds.js';
import type { ThrowReport } from '../../messages.js';
import { availableMajority, vote } from '../../shared/learner-majority.js';
import { lastHeartbeatOf } from '../../shared/peer-liveness.js';
import type { HealthContext } from '../health/health-context.js';
import { Poll } from '../health/poll.js';

/** Time in ms for which a learner that did not answer one poll is not waited for in the next ones, unless it is down for longer. */
const ABSENT_FOR_MS = 5000;
/** Time in ms for which a replica that throws despite a verdict waits for a snapshot, before it asks whether all others throw too. */
const DONOR_TIMEOUT_MS = 10_000;

/** A batch that was rolled back on this replica, because commands of it threw. */
export interface ThrowingBatch extends Finding {
  readonly threw: readonly [CommandFailure, ...CommandFailure[]];
  /** Describes the first command that threw, and its position. */
  readonly where: string;
  readonly size: number;
  /** The batch's own node, if it may answer its callers without waiting for another replica. (`RULES.md` §4.15) */
  readonly answeringNode?: string | undefined;
}

/**
 * Decides on a batch whose error may be local to this replica. If any replica has executed the batch, it stands. If a majority throws, its
 * commands are skipped. Otherwise this replica waits. (`RULES.md` §4.7)
 */
export class MajorityPoll extends Poll<Pick<ThrowReport, 'found'> & Partial<ThrowReport>> {
  /** Ends the log message about a skipped command. */
  readonly advice: string = 'This error pauses the group until the replicas agree on it. To reject a command, return a result';
  /** True if a replica that cannot follow the verdict copies another's state, instead of stopping. */
  readonly mayRepair: boolean = true;
  protected readonly ownReport: ThrowReport;
  #isExecuted = false;
  #hasRequested = false;

  /** `found` is true if this node may have executed the batch before its last restart. */
  constructor(
    healthContext: HealthContext,
    readonly batch: ThrowingBatch,
    found: boolean,
  ) {
    super(healthContext);
    this.ownReport = { kind: Kind.throwReport, slot: batch.slot, commands: batch.threw.map(({ command }) => command), found };
    this.set(healthContext.self, this.ownReport);
  }

  /** Sends this learner's report. Repeat it periodically, since peers may not have reached the batch, or the leader may have changed. */
  send(): void {
    // The peers that still throw repeat their reports. The others may have executed the batch with a fixed program since.
    for (const [node, { found }] of this) if (node !== this.healthContext.self) this.set(node, { found });
    this.#hasRequested = false;
    this.healthContext.sendToLearners(this.ownReport);
    this.#decide();
  }

  onThrowReport(report: ThrowReport, node: string): void {
    // The sender may have reached the batch after this learner's report, and so have ignored it.
    if (!this.has(node)) this.healthContext.sendToLearners(this.ownReport, [node]);
    this.set(node, report);
    this.#decide();
  }

  /** Handles another learner's report that it has executed the batch. */
  onExecuted(_node: string, _hasReplied: boolean): void {
    this.#hasRequested &&= this.#isExecuted;
    this.#isExecuted = true;
    this.#decide();
  }

  /** Call periodically if the batch throws despite its verdict. Stops the node if all peers throw too, because no snapshot will come. */
  failIfAllPeersThrow(): void {
    if (this.ageMs >= DONOR_TIMEOUT_MS && this.healthContext.replica.health.isTrusted) {
      this.healthContext.sendToLearners({ ...this.ownReport, found: true });
      if (this.#doAllThrow) this.fail(threwEverywhereError);
    }
    // A peer may be restarted with a fixed program, so its report counts only once.
    this.clear();
  }

  get #doAllThrow(): boolean {
    return this.healthContext.peers.every((node) => this.get(node)?.commands !== undefined);
  }

  #decide(): void {
    const commands = this.#hasRequested ? undefined : this.#verdict();
    if (commands === undefined) return;
    this.#hasRequested = true;
    this.healthContext.sendToLeaders({
      kind: commands.length === 0 ? Kind.writeSkipMark : Kind.skipThrowingCommandsRequest,
      slot: this.batch.slot,
      commands,
    });
  }

  /** Returns the commands to skip, which are none if the batch stands. */
  #verdict(): readonly number[] | undefined {
    // Spec rule "uphold: a replica has executed the batch"
    if (this.#isExecuted) return [];
    const { voters, groups } = vote(this.healthContext.membershipView, (node) => this.get(node)?.commands?.join());
    const absent = this.unresponsiveLearners();
    if (this.ownReport.found && this.#doAllThrow) this.fail(replayFailedError);
    // Callers may have the results of a batch that a replica has executed at any time.
    // Spec rule "cancel: no replica that responds has executed the batch"
    if (absent === undefined || [...this.values()].some(({ found }) => found)) return undefined;
    // Spec rule "cancel: the batch's own node has thrown, if it may answer"
    if (absent.some((node) => node === this.batch.answeringNode)) return undefined;
    const quorum = Math.max(1, availableMajority(this.healthContext.membershipView, absent));
    // Spec rule "cancel: a majority has thrown"
    if (voters.length < quorum) return undefined;
    const [agreeing] = groups.find(({ length }) => length >= quorum) ?? [];
    // If the replicas throw at different commands, only skipping all of them is certain to succeed everywhere.
    return agreeing === undefined ? Array.from({ length: this.batch.size }, (_, command) => command) : this.get(agreeing)?.commands;
  }

  protected fail(errorOf: (where: string, cause: unknown) => Error): void {
    this.healthContext.replica.health.report({ kind: 'fatal', ...this.batch, error: errorOf(this.batch.where, this.batch.threw[0].cause) });
  }

  /**
   * Returns the learners that have not responded, once there is no reason to wait for them. Returns undefined while one of them may still
   * report that it executed the batch. A learner that is down thus delays one batch, and not each.
   */
  protected unresponsiveLearners(): readonly string[] | undefined {
    const { context, retryMs, timedOutAt } = this.healthContext;
    const silent = this.peersWith(undefined);
    const now = context.now();
    if (this.ageMs >= retryMs) for (const node of silent) timedOutAt.set(node, now);
    const isAbsent = (node: string): boolean => {
      const at = timedOutAt.get(node);
      return at !== undefined && (now - at < ABSENT_FOR_MS || (lastHeartbeatOf(context, node)?.at ?? now) < at);
    };
    return silent.every(isAbsent) ? silent : undefined;
  }
}
