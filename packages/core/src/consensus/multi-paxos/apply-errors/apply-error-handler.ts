import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import {
  type CommandFailure,
  describeCommandPosition,
  executedAloneError,
  formatThrown,
  reportCommandFailures,
  threwAloneError,
} from '../../../replication/apply-errors.js';
import type { Finding } from '../../../replication/health/health-transition.js';
import type { Entry } from '../../../replication/log/entry.js';
import { type LookAhead, type SkippedCommands, skippedCommandsField } from '../../../replication/log/skipped-commands.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf, unknownRecord } from '../../storage-records.js';
import type { HealthContext } from '../health/health-context.js';
import { legacyThrowRules } from '../legacy/throw-agreement.js';
import type { BatchExecuted, LogRecovered, ThrowReport } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';
import { DonorWait } from './donor-wait.js';
import { MajorityPoll } from './majority-poll.js';
import type { ThrowingBatch, ThrowPoll } from './throw-poll.js';
import type { ThrowRules } from './throw-rules.js';

/** The type tag of the records that list commands which this learner executed and other replicas skipped. */
const DIVERGED_RECORD_TAG = 1;

/** Decodes a learner's records of the commands that it executed and other replicas skipped. Throws `StorageError` and `MalformedError`. */
export const divergedCommandsIn = (records: Iterable<Uint8Array>): readonly SkippedCommands[] =>
  Array.from(records, (record) => {
    const reader = new ByteReader(record);
    const kind = reader.u8();
    if (kind !== DIVERGED_RECORD_TAG) throw unknownRecord(kind);
    return skippedCommandsField.read(reader);
  });

/** A batch before which this learner has paused, until the log holds a verdict on it. */
interface PausedBatch {
  readonly ahead: LookAhead;
  /** The last slot to search for the verdict. Infinite if the batch threw here, so that the learner cannot continue without one. */
  readonly upTo: number;
  /** Absent if the batch was not tried. */
  readonly poll?: ThrowPoll;
}

/** The facts about a learner's log that the handler needs. */
export interface ExecutedLog {
  entryAt(slot: number): Entry | undefined;
  /** Returns true if this learner is responsible for replying to the callers of `slot`. */
  repliesFor(slot: number): boolean;
}

/**
 * Applies the log's verdicts on batches. A verdict is a later log entry (a mark) that cancels commands of a batch, or lets the batch stand.
 * The outcome is therefore the same for every replica, now or after a restart, with this program or a fixed one. A learner on which a batch
 * was rolled back pauses before it, and polls the others to request a verdict. (`RULES.md` §4.7)
 */
export class ApplyErrorHandler {
  readonly #replica: Replica;
  /** The end of the log that this node found at startup. Infinite until the local acceptor reports it, since peers may be ready sooner. */
  #recoveredEnd: number;
  /** Maps the slot of each batch that may have a verdict to the last slot that may hold it. */
  readonly #markSlots = new Map<number, number>();
  #paused: PausedBatch | undefined;
  /** Present while this replica needs another's state, because it cannot execute the next batch as the log has decided. */
  #donorWait: DonorWait | undefined;
  /** The last batch for which a verdict was found. A replica that has executed all slots below `agreedFrom` is known to agree with it. */
  #verdict: { readonly slot: number; readonly skipped: ReadonlySet<number> | undefined; readonly agreedFrom: number } | undefined;
  /** The first slot that this learner has executed itself since it started. The effects of lower slots came from a snapshot. */
  #firstExecutedSlot: number;
  /** By slot, the commands that this node executed before its last restart, although the other replicas skipped them. */
  readonly #divergedCommands = new Map<number, ReadonlySet<number>>();

  /** Throws `StorageError` and `MalformedError`. */
  constructor(
    private readonly shared: HealthContext,
    private readonly guard: CrashGuard,
    private readonly log: ExecutedLog,
  ) {
    const { context, roster, replica } = shared;
    this.#replica = replica;
    this.#firstExecutedSlot = replica.next;
    this.#recoveredEnd = roster.runsRole(context.self.node, 'acceptor') ? Number.POSITIVE_INFINITY : 0;
    for (const { slot, commands } of divergedCommandsIn(context.recovered.records)) {
      if (slot < replica.next) throw executedAloneError({ slot, commands }, 'its data');
      this.#divergedCommands.set(slot, new Set(commands));
    }
  }

  /** Records where the log that the local acceptor recovered at startup ends, and which of its entries are verdicts. */
  onLogRecovered({ end, marked }: LogRecovered): void {
    this.#recoveredEnd = end;
    for (const [slot, by] of marked) this.onSkipMark(slot, by);
  }

  /** Records that slot `by` holds a verdict on the batch in `slot`. It may still turn out to be abandoned by a leader change. */
  onSkipMark(slot: number, by: number): void {
    if (slot >= this.#replica.next) this.#markSlots.set(slot, Math.max(by, this.#markSlots.get(slot) ?? 0));
  }

  /** Ends any pause, because a snapshot from another learner has replaced the state. */
  onSnapshotInstalled(): void {
    this.#firstExecutedSlot = this.#replica.next;
    this.#donorWait = undefined;
    for (const slot of this.#markSlots.keys()) if (slot < this.#replica.next) this.#markSlots.delete(slot);
    this.#unpause();
  }

  /** Returns the positions of the commands to skip in the next batch, or 'wait' if it cannot be executed yet. */
  commandsToSkip(): ReadonlySet<number> | undefined | 'wait' {
    const { next: slot, health } = this.#replica;
    // The batch may be tried again after its verdict was found, as when the state machine lacked a resource.
    if (this.#verdict?.slot === slot) return this.#verdict.skipped;
    if (this.#paused === undefined) {
      const upTo = this.#markSlots.get(slot);
      if (upTo === undefined) return this.#divergedCommands.get(slot);
      this.#pause({ upTo });
    }
    const { ahead, upTo, poll } = this.#paused as PausedBatch;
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
    if (commands?.length === 0 && poll !== undefined) this.#repair(poll.batch);
    this.#unpause();
    if (skipped === undefined) return undefined;
    health.report({ kind: 'cleared', cause: 'crashed' });
    reportCommandFailures(this.shared.context, this.shared.effects, slot, poll?.batch.threw ?? [], this.#rules.advice);
    return skipped;
  }

  /** Handles the rollback of the next batch, which was executed without the commands in `skipped`. */
  onBatchThrew(failures: readonly CommandFailure[], skipped: ReadonlySet<number> | undefined): void {
    const { next: slot, health } = this.#replica;
    const threw = failures as ThrowingBatch['threw'];
    const where = describeCommandPosition(slot, threw[0].command, threw[0].what);
    const reason = `the state machine threw at ${where}: ${formatThrown(threw[0].cause)}`;
    const batch: ThrowingBatch = { cause: 'threw', slot, reason, threw, where };
    if (skipped !== undefined || this.#verdict?.slot === slot) return this.#repair(batch);
    const poll = this.#rules.pollFor(batch);
    this.#pause({ upTo: Number.POSITIVE_INFINITY, poll });
    health.report({ kind: 'suspected', ...batch });
    poll.start();
  }

  /** Reports that this replica cannot execute the next batch as the log has decided, so that it needs the state of one that can. */
  #repair(batch: ThrowingBatch): void {
    const { cause, slot, reason, where, threw } = batch;
    this.#donorWait = new DonorWait(this.shared, batch);
    const { donors } = this.#rules;
    const next = this.#verdict?.slot === slot ? this.#verdict.agreedFrom : slot + 1;
    this.#replica.health.report({ kind: 'confirmed', cause, slot, reason, donors, next, error: threwAloneError(where, threw[0].cause) });
  }

  /** Timer handler during a repair: stops the node if no replica can execute the next batch. */
  checkDonors(): void {
    this.#donorWait?.check();
  }

  /** Timer handler: repeats the request for a verdict. */
  resend(): void {
    if (this.#paused === undefined) return;
    const { upTo, poll } = this.#paused;
    this.shared.effects.startTimer('throws', this.shared.retryMs, { kind: 'throwsTimer' });
    if (poll !== undefined) return poll.resend();
    // This node voted for a verdict in slot `upTo`. That entry may have been abandoned, and an idle log would never reach the slot.
    this.shared.sendToLeaders({ kind: 'extendLog', slot: upTo });
  }

  /** Handles another learner's report that a batch throws there. */
  onThrowReport(report: ThrowReport, node: string): void {
    const { slot } = report;
    const { next, passed, health } = this.#replica;
    if (report.commands.length === 0) return this.#donorWait?.onPeerWaiting(slot, node);
    if (slot === next) return this.#paused?.poll?.onThrowReport(report, node);
    if (slot < next && slot >= this.#rules.firstReportableSlot && !passed.has(slot) && health.isTrusted)
      this.shared.sendToLearners({ kind: 'hasExecuted', slot, answered: this.log.repliesFor(slot) }, [node]);
  }

  hasExecuted({ slot, answered }: BatchExecuted, node: string): void {
    if (slot === this.#replica.next) this.#paused?.poll?.hasExecuted(node, answered);
  }

  /** True if execution is paused until a verdict is found in a later slot. */
  get awaitsMark(): boolean {
    return this.#paused !== undefined;
  }

  /** The commands of the next batch that throw, with their errors. */
  get thrownErrors(): readonly CommandFailure[] {
    return this.#paused?.poll?.batch.threw ?? [];
  }

  /**
   * Checks a verdict that cancels commands against the state. Returns false if the state contains their effects, whether this learner
   * executed them or the node whose snapshot it installed. The learner must then not continue.
   */
  checkMark({ slot, commands }: SkippedCommands): boolean {
    // Spec rule "advance: its state agrees with the verdict"
    if (this.#replica.passed.has(slot)) return true;
    this.#replica.health.report({ kind: 'suspected', ...executedAlone(slot) });
    this.shared.effects.persist(recordOf(DIVERGED_RECORD_TAG, skippedCommandsField, { slot, commands }), {
      kind: 'wentAstray',
      slot,
      commands,
    });
    return false;
  }

  /** Stops the node, because it has executed commands that the other replicas skipped. Called once the record of that is durable. */
  onDivergenceRecorded(skipped: SkippedCommands): void {
    const entry = this.log.entryAt(skipped.slot);
    const error = executedAloneError(skipped, 'memory', entry && this.#replica.describe(entry.payload, skipped.commands[0]));
    this.#replica.health.report({ kind: 'fatal', ...executedAlone(skipped.slot), error });
  }

  get #rules(): ThrowRules {
    const { shared, log } = this;
    const countCommands = (slot: number): number => this.#replica.describeEach((log.entryAt(slot) as Entry).payload).length;
    return (
      legacyThrowRules(shared, this.guard, this.#recoveredEnd, this.#firstExecutedSlot) ?? {
        advice: 'This error pauses the group until the replicas agree on it. To reject a command, return a result',
        donors: shared.peers,
        firstReportableSlot: 0,
        pollFor: (batch) => new MajorityPoll(shared, batch, this.guard.replay.hasDigest(batch.slot), () => countCommands(batch.slot)),
      }
    );
  }

  #pause(batch: Omit<PausedBatch, 'ahead'>): void {
    this.#paused = { ...batch, ahead: this.#replica.lookAhead() };
    this.shared.effects.startTimer('throws', this.shared.retryMs, { kind: 'throwsTimer' });
  }

  #unpause(): void {
    this.#paused = undefined;
    this.shared.effects.stopTimer('throws');
    this.#replica.health.report({ kind: 'cleared', cause: 'threw' });
  }
}

const executedAlone = (slot: number): Finding => ({
  cause: 'executed alone',
  slot,
  reason: `this node has executed commands of slot ${slot} that the log cancels`,
});
