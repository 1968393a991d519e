import { replayFailedError, threwAloneError } from '../../../replication/apply-errors.js';
import { type ThrowingBatch, ThrowPoll } from '../apply-errors/throw-poll.js';
import type { ThrowRules } from '../apply-errors/throw-rules.js';
import type { HealthContext } from '../health/health-context.js';
import { IDLE } from '../health/health-record.js';
import type { ThrowReport } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';

/** The advice in the log message about a command that was skipped in a format below 10. */
const UPGRADE_ADVICE =
  'In log formats below 10, each throw pauses the group. Call upgrade() on the group once all nodes run this release (docs/upgrade.md)';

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
class ThrowAgreement extends ThrowPoll {
  /** The latest report of each node: true if it throws at the same commands, and so counts towards the quorum needed to skip them. */
  readonly #agrees = new Map<string, boolean>();
  /** True if another node has executed the batch, or throws at different commands of it. */
  #isDisputed = false;

  /** `recoveredEnd` is the end of the log that this node found at startup. */
  constructor(
    shared: HealthContext,
    batch: ThrowingBatch,
    recoveredEnd: number,
    private readonly guard: CrashGuard,
  ) {
    super(shared, batch, batch.slot < recoveredEnd && !threwBefore(guard, batch.slot));
  }

  start(): void {
    // Record durably that this node has never executed the batch.
    if (!this.mayHaveExecuted && !this.shared.isDiskLow()) this.guard.write({ stage: 'threw', slot: this.batch.slot, attempts: 0 });
    this.#count(this.shared.self, this.commands, this.mayHaveExecuted);
    this.#broadcast();
  }

  onThrowReport({ commands, found }: ThrowReport, node: string): void {
    const before = this.#mayRequestMark;
    this.#count(node, commands, found);
    if (!before && this.#mayRequestMark) this.#broadcast();
  }

  hasExecuted(node: string, hasReplied: boolean): void {
    this.#isDisputed = true;
    this.answered.add(node);
    this.#exclude(node, hasReplied);
  }

  resend(): void {
    for (const [node, agrees] of this.#agrees) if (agrees && node !== this.shared.self) this.#agrees.delete(node);
    this.#broadcast();
  }

  #broadcast(): void {
    if (!this.shared.replica.health.isTrusted) return;
    this.report();
    if (this.#mayRequestMark) this.request(this.commands);
  }

  #count(node: string, commands: readonly number[], found: boolean): void {
    this.answered.add(node);
    const isSame = this.commands.join() === commands.join();
    if (!isSame) this.#isDisputed = true;
    if (isSame && !found) this.#agrees.set(node, true);
    else this.#exclude(node, false);
  }

  /**
   * Records that `node` does not count towards the quorum. If the remaining nodes are no quorum, or callers already received the batch's
   * results, it stops this node or quarantines the batch.
   */
  #exclude(node: string, hasReplied: boolean): void {
    const { roster, replica } = this.shared;
    this.#agrees.set(node, false);
    if (!hasReplied && roster.quorum.isPhase1(new Set(roster.acceptors.filter((each) => this.#agrees.get(each) !== false)))) return;
    if (!this.#isDisputed && this.guard.quarantineThrowing(this.commands)) return;
    // Callers may already have the batch's results. Withdraw the record that the batch threw here before stopping, so that after a restart
    // this node does not count towards the quorum for skipping it.
    const { stage, slot } = this.guard.record.attempt;
    if (stage === 'threw' && slot === this.batch.slot) this.guard.write(IDLE);
    const error = (this.mayHaveExecuted ? replayFailedError : threwAloneError)(this.batch.where, this.batch.threw[0].cause);
    replica.health.report({ kind: 'fatal', ...this.batch, error });
  }

  /** True if enough nodes throw, and any reachable node that executed the batch has had time to report it. */
  get #mayRequestMark(): boolean {
    const { acceptors, quorum } = this.shared.roster;
    return this.unresponsiveLearners() !== undefined && quorum.isPhase1(new Set(acceptors.filter((node) => this.#agrees.get(node))));
  }
}

/** Returns true if the batch in `slot` threw when the previous run reached it, so that this node has never executed it. */
const threwBefore = ({ recovered, replay }: CrashGuard, slot: number): boolean =>
  recovered.stage === 'threw' && recovered.slot === slot && slot >= replay.end;

/**
 * Returns the rules for throws in the replica's log format, or undefined if the current ones apply. The log that this node found at startup
 * ends at `recoveredEnd`, and the slots below `installedEnd` came from a snapshot.
 */
export const legacyThrowRules = (
  shared: HealthContext,
  guard: CrashGuard,
  recoveredEnd: number,
  installedEnd: number,
): ThrowRules | undefined =>
  shared.replica.rules.throwsAreResults
    ? undefined
    : {
        advice: UPGRADE_ADVICE,
        donors: [],
        // The report that a batch was executed stops its receiver, so it must not rest on a snapshot.
        firstReportableSlot: installedEnd,
        pollFor: (batch) => new ThrowAgreement(shared, batch, recoveredEnd, guard),
      };
