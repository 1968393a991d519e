import { replayFailedError, threwAloneError } from '../../../../replication/apply-errors.js';
import { isLegacyFormat } from '../../../../replication/format-rules.js';
import { Kind } from '../../messages/kinds.js';
import type { ThrowReport } from '../../messages.js';
import type { ThrowRules } from '../apply-errors/apply-error-handler.js';
import { MajorityPoll, type ThrowingBatch } from '../apply-errors/majority-poll.js';
import type { CrashGuard } from '../health/crash-guard.js';
import type { HealthContext } from '../health/health-context.js';
import { IDLE } from '../health/health-record.js';

/** The advice in the log message about a command that was skipped in a format below 10. */
const UPGRADE_ADVICE = 'The command is from a log format below 10, in which each throw paused the group. Later commands do not';

/**
 * The agreement on every throw in log formats 1 to 9. Once the nodes of a phase-1 quorum of acceptors throw at the same commands, they ask
 * the leader for a skip mark. A node does not count towards that quorum if it:
 *
 * - has executed the batch. If it has replied to the callers, or the remaining nodes are no such quorum, the nodes that throw have
 *   diverged, and stop.
 * - found the batch in its log at startup. An earlier program may have executed it and replied to the caller, and every phase-1 quorum
 *   contains a node that knows the batch. The node does count if it recorded that the batch threw when it was new.
 *
 * If too few nodes count, but none is known to have executed the batch, the batch is quarantined: only an operator knows whether the
 * program has changed.
 */
class ThrowAgreement extends MajorityPoll {
  override readonly advice = UPGRADE_ADVICE;
  override readonly mayRepair = false;
  /** The latest report of each node: true if it throws at the same commands, and so counts towards the quorum needed to skip them. */
  readonly #agrees = new Map<string, boolean>();
  /** True if another node has executed the batch, or throws at different commands of it. */
  #isDisputed = false;

  constructor(
    healthContext: HealthContext,
    batch: ThrowingBatch,
    private readonly guard: CrashGuard,
  ) {
    super(healthContext, batch, batch.slot < recoveredEnd(healthContext, guard) && !threwBefore(guard, batch.slot));
  }

  #start(): void {
    // Record durably that this node has never executed the batch.
    if (!this.ownReport.found && !this.healthContext.isDiskLow()) this.guard.write({ stage: 'threw', slot: this.batch.slot, attempts: 0 });
    this.#count(this.healthContext.self, this.ownReport);
  }

  override onThrowReport(report: ThrowReport, node: string): void {
    const before = this.#mayRequestMark;
    this.#count(node, report);
    if (!before && this.#mayRequestMark) this.#broadcast();
  }

  override onExecuted(node: string, hasReplied: boolean): void {
    this.#isDisputed = true;
    this.set(node, { found: true });
    this.#exclude(node, hasReplied);
  }

  override send(): void {
    if (!this.#agrees.has(this.healthContext.self)) this.#start();
    for (const [node, agrees] of this.#agrees) if (agrees && node !== this.healthContext.self) this.#agrees.delete(node);
    this.#broadcast();
  }

  #broadcast(): void {
    if (!this.healthContext.replica.health.isTrusted) return;
    const { slot, commands } = this.ownReport;
    this.healthContext.sendToLearners(this.ownReport);
    if (this.#mayRequestMark) this.healthContext.sendToLeaders({ kind: Kind.skipThrowingCommandsRequest, slot, commands });
  }

  #count(node: string, { commands, found }: ThrowReport): void {
    this.set(node, { found });
    const isSame = this.ownReport.commands.join() === commands.join();
    if (!isSame) this.#isDisputed = true;
    if (isSame && !found) this.#agrees.set(node, true);
    else this.#exclude(node, false);
  }

  /**
   * Records that `node` does not count towards the quorum. If the remaining nodes are no quorum, or callers already received the batch's
   * results, it stops this node or quarantines the batch.
   */
  #exclude(node: string, hasReplied: boolean): void {
    const { membershipView } = this.healthContext;
    this.#agrees.set(node, false);
    if (!hasReplied && membershipView.quorum.isPhase1(new Set(membershipView.acceptors.filter((each) => this.#agrees.get(each) !== false))))
      return;
    // A stored digest shows that this node has executed the batch before.
    if (!this.#isDisputed && this.batch.slot >= this.guard.replay.end) return this.guard.quarantine(this.batch);
    // Callers may already have the batch's results. Withdraw the record that the batch threw here before stopping, so that after a restart
    // this node does not count towards the quorum for skipping it.
    const { stage, slot } = this.guard.record.attempt;
    if (stage === 'threw' && slot === this.batch.slot) this.guard.write(IDLE);
    this.fail(this.ownReport.found ? replayFailedError : threwAloneError);
  }

  /** True if enough nodes throw, and any reachable node that executed the batch has had time to report it. */
  get #mayRequestMark(): boolean {
    const { acceptors, quorum } = this.healthContext.membershipView;
    return this.unresponsiveLearners() !== undefined && quorum.isPhase1(new Set(acceptors.filter((node) => this.#agrees.get(node))));
  }
}

/** Returns true if the batch in `slot` threw when the previous run reached it, so that this node has never executed it. */
const threwBefore = ({ recovered, replay }: CrashGuard, slot: number): boolean =>
  recovered.stage === 'threw' && recovered.slot === slot && slot >= replay.end;

/** Returns the end of the log that this node found at startup. Infinite until the local acceptor reports it, since peers may be ready sooner. */
const recoveredEnd = ({ membershipView, self }: HealthContext, { votedEnd }: CrashGuard): number =>
  votedEnd ?? (membershipView.runsRole(self, 'acceptor') ? Number.POSITIVE_INFINITY : 0);

/** The rules for batches that throw in log formats 1 to 9. They change nothing in later formats. */
export const LEGACY_THROW_RULES: ThrowRules = {
  pollOn: (healthContext, batch, guard) =>
    isLegacyFormat(healthContext.replica.format) ? new ThrowAgreement(healthContext, batch, guard) : undefined,
  mayReportExecuted: ({ format, health }, slot) => !isLegacyFormat(format) || slot >= health.current.loadedEnd,
};
