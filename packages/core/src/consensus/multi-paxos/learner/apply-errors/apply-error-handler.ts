import type { Address } from '../../../../actor/address.js';
import {
  type CommandFailure,
  describeCommandPosition,
  executedAloneError,
  nameOfThrown,
  reportCommandFailures,
  threwAloneError,
} from '../../../../replication/apply-errors.js';
import type { Entry } from '../../../../replication/log/entry.js';
import type { LookAhead, SkippedCommands } from '../../../../replication/log/skipped-commands.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { PeerExecutedBatch, ThrowReport } from '../../messages.js';
import type { CrashGuard } from '../health/crash-guard.js';
import type { HealthContext } from '../health/health-context.js';
import { divergedCommandsIn } from '../health/health-record.js';
import { MajorityPoll, type ThrowingBatch } from './majority-poll.js';

/** The rules of a log format for batches that throw, where they differ from the current ones. */
export interface ThrowRules {
  /** Returns the poll about a batch that throws, or undefined if the current rules apply. */
  pollOn(healthContext: HealthContext, batch: ThrowingBatch, guard: CrashGuard): MajorityPoll | undefined;
  /** Returns false if the report that `slot` was executed would stop its receiver, and rests only on a snapshot. */
  mayReportExecuted(replica: Replica, slot: number): boolean;
}

/**
 * Applies the log's verdicts on batches. A verdict is a later log entry (a mark) that cancels commands of a batch, or lets the batch stand.
 * The outcome is therefore the same for every replica, now or after a restart, with this program or a fixed one. A learner on which a batch
 * was rolled back pauses before it, and polls the others to request a verdict. (`RULES.md` §4.7)
 */
export class ApplyErrorHandler {
  readonly #replica: Replica;
  /** Maps the slot of each batch that may have a verdict to the last slot that may hold it. */
  readonly #markSlots = new Map<number, number>();
  /** The search for the verdict on the next batch. It ends at slot `upTo`, which is infinite if the batch threw here and has a `poll`. */
  #paused: { readonly ahead: LookAhead; readonly upTo: number; readonly poll: MajorityPoll | undefined } | undefined;
  /** Present while this replica needs another's state, because it cannot execute the next batch as the log has decided. */
  #donorPoll: MajorityPoll | undefined;
  /** The last batch for which a verdict was found. A replica that has executed all slots below `agreedFrom` is known to agree with it. */
  #verdict: { readonly slot: number; readonly skipped: ReadonlySet<number> | undefined; readonly agreedFrom: number } | undefined;
  /** By slot, the commands that this node executed before its last restart, although the other replicas skipped them. */
  readonly #divergedCommands = new Map<number, ReadonlySet<number>>();

  /** `log.repliesFor` returns true if this learner replies to the callers of a slot. Throws `StorageError` and `MalformedError`. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly guard: CrashGuard,
    private readonly log: { entryAt(slot: number): Entry | undefined; repliesFor(slot: number): boolean },
    private readonly rules?: ThrowRules,
  ) {
    this.#replica = healthContext.replica;
    for (const { slot, commands } of divergedCommandsIn(healthContext.context.recovered.records)) {
      if (slot < this.#replica.next) throw executedAloneError({ slot, commands }, 'its data');
      this.#divergedCommands.set(slot, new Set(commands));
    }
  }

  /** True if execution is paused until a verdict is found in a later slot. */
  get awaitsMark(): boolean {
    return this.#paused !== undefined;
  }

  /** Records that slot `by` holds a verdict on the batch in `slot`. It may still turn out to be abandoned by a leader change. */
  onSkipMark(slot: number, by: number): void {
    if (slot >= this.#replica.next) this.#markSlots.set(slot, Math.max(by, this.#markSlots.get(slot) ?? 0));
  }

  /** Ends any pause, because a snapshot from another learner has replaced the state. */
  onSnapshotInstalled(): void {
    this.#donorPoll = undefined;
    for (const slot of this.#markSlots.keys()) if (slot < this.#replica.next) this.#markSlots.delete(slot);
    this.#unpause();
  }

  /** Returns the positions of the commands to skip in the next batch, or 'wait' if it cannot be executed yet. */
  commandsToSkip(): ReadonlySet<number> | undefined | 'wait' {
    const { next: slot, health } = this.#replica;
    // The batch may be tried again after its verdict was found, as when the state machine lacked a resource.
    if (this.#verdict?.slot === slot) return this.#verdict.skipped;
    const markSlot = this.#markSlots.get(slot);
    if (this.#paused === undefined && markSlot !== undefined) this.#pause(markSlot);
    if (this.#paused === undefined) return this.#divergedCommands.get(slot);
    const { ahead, upTo, poll } = this.#paused;
    const commands = ahead.scan(this.log.entryAt);
    if (commands === undefined && ahead.next <= upTo) {
      // Another suspicion may have replaced this one, and ended since.
      if (poll !== undefined && health.isServing) health.report({ kind: 'suspected', ...poll.batch });
      return 'wait';
    }
    this.#markSlots.delete(slot);
    const skipped = commands?.length ? new Set(commands) : undefined;
    if (commands !== undefined) this.#verdict = { slot, skipped, agreedFrom: (skipped === undefined ? slot : ahead.next) + 1 };
    // A replica copies the effect of a batch only once the log has decided that it stands.
    // Spec rule "repair: the log has upheld the batch"
    if (commands?.length === 0 && poll !== undefined) this.#repair(poll);
    this.#unpause();
    if (skipped === undefined) return undefined;
    health.report({ kind: 'cleared', cause: 'crashed' });
    if (poll !== undefined)
      reportCommandFailures(this.healthContext.context, this.healthContext.effects, slot, poll.batch.threw, poll.advice);
    return skipped;
  }

  /** Handles the rollback of the next batch, `entry`, which was executed without the commands in `skipped`. */
  onBatchThrew(entry: Entry, failures: readonly CommandFailure[], skipped: ReadonlySet<number> | undefined): void {
    const { next: slot, health } = this.#replica;
    const threw = failures as ThrowingBatch['threw'];
    const where = describeCommandPosition(slot, threw[0].command, threw[0].what);
    const reason = `the state machine threw at ${where}: ${nameOfThrown(threw[0].cause)}`;
    const size = this.#replica.countCommands(entry.payload);
    const batch: ThrowingBatch = { cause: 'threw', slot, reason, threw, where, size, answeringNode: this.#answeringNodeOf(entry) };
    const hasDigest = this.guard.replay.at(slot) !== undefined;
    const poll = this.rules?.pollOn(this.healthContext, batch, this.guard) ?? new MajorityPoll(this.healthContext, batch, hasDigest);
    if (skipped !== undefined || this.#verdict?.slot === slot) return this.#repair(poll);
    this.#pause(Number.POSITIVE_INFINITY, poll);
    health.report({ kind: 'suspected', ...batch });
    poll.send();
  }

  /** Returns the batch's own node if the entry names it as the one that replies, or if it can be a leader's partner. */
  #answeringNodeOf({ origin, learner }: Entry): string | undefined {
    const { acceptors, quorum } = this.healthContext.membershipView;
    const mayBePartner = acceptors.includes(origin) && acceptors.some((leader) => quorum.isPhase2(new Set([leader, origin])));
    return learner === origin || mayBePartner ? origin : undefined;
  }

  /** Reports that this replica cannot execute the next batch as the log has decided, so that it needs the state of one that can. */
  #repair(poll: MajorityPoll): void {
    const { slot, where, threw } = poll.batch;
    this.#donorPoll = poll;
    poll.clear();
    const donors = poll.mayRepair ? this.healthContext.peers : [];
    const next = this.#verdict?.slot === slot ? this.#verdict.agreedFrom : slot + 1;
    this.#replica.health.report({ kind: 'confirmed', ...poll.batch, donors, next, error: threwAloneError(where, threw[0].cause) });
  }

  /** Timer handler during a repair: stops the node if no replica can execute the next batch. */
  failIfAllPeersThrow(): void {
    this.#donorPoll?.failIfAllPeersThrow();
  }

  /** Repeats the request for a verdict. */
  onThrowReportTimer(): void {
    if (this.#paused === undefined) return;
    const { upTo, poll } = this.#paused;
    this.healthContext.effects.startTimer('throws', this.healthContext.retryMs, { kind: Kind.throwReportTimer });
    if (poll !== undefined) return poll.send();
    // This node voted for a verdict in slot `upTo`. That entry may have been abandoned, and an idle log would never reach the slot.
    this.healthContext.sendToLeaders({ kind: Kind.noopFillRequest, slot: upTo });
  }

  /** Handles another learner's report that a batch throws there. */
  onThrowReport(report: ThrowReport, { node }: Pick<Address, 'node'>): void {
    const { slot } = report;
    const { next, passed, health } = this.#replica;
    // Only a learner that may have executed the batch, or knows its verdict, shows that no snapshot will come from it.
    if (slot === next && report.found) this.#donorPoll?.set(node, report);
    if (slot === next) this.#paused?.poll?.onThrowReport(report, node);
    else if (slot < next && !passed.has(slot) && health.isTrusted && this.rules?.mayReportExecuted(this.#replica, slot) !== false)
      this.healthContext.sendToLearners({ kind: Kind.peerExecutedBatch, slot, answered: this.log.repliesFor(slot) }, [node]);
  }

  onPeerExecutedBatch({ slot, answered }: PeerExecutedBatch, { node }: Pick<Address, 'node'>): void {
    if (slot === this.#replica.next) this.#paused?.poll?.onExecuted(node, answered);
  }

  /**
   * Checks a verdict that cancels commands against the state. Returns false if the state contains their effects, whether this learner
   * executed them or the node whose snapshot it installed. The replica then fails.
   */
  agreesWithMark(mark: SkippedCommands): boolean {
    const { slot, commands } = mark;
    // Spec rule "advance: its state agrees with the verdict"
    if (this.#replica.passed.has(slot)) return true;
    const entry = this.log.entryAt(slot);
    const error = executedAloneError(mark, 'memory', entry && this.#replica.describe(entry.payload, commands[0]));
    const reason = `this node has executed commands of slot ${slot} that the log cancels`;
    this.guard.record.writeDiverged(mark);
    this.#replica.health.report({ kind: 'fatal', cause: 'executed alone', slot, reason, error });
    return false;
  }

  #pause(upTo: number, poll?: MajorityPoll): void {
    this.#paused = { upTo, poll, ahead: this.#replica.lookAhead() };
    this.healthContext.effects.startTimer('throws', this.healthContext.retryMs, { kind: Kind.throwReportTimer });
  }

  #unpause(): void {
    this.#paused = undefined;
    this.healthContext.effects.stopTimer('throws');
    this.#replica.health.report({ kind: 'cleared', cause: 'threw' });
  }
}
