import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import type { CommandFailure } from '../../../replication/apply-errors.js';
import {
  describeCommandPosition,
  executedAloneError,
  replayFailedError,
  reportCommandFailures,
  threwAloneError,
} from '../../../replication/apply-errors.js';
import type { Entry } from '../../../replication/log/entry.js';
import { type LookAhead, type SkippedCommands, skippedCommandsField } from '../../../replication/log/skipped-commands.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf, unknownRecord } from '../../storage-records.js';
import type { Roster } from '../members/membership-view.js';
import type { Found, HasExecuted, MultiPaxosMessage, ThrowsAt } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';

/** The methods of `CrashGuard` that remember across a restart that the state machine threw on a batch. */
export type ApplyErrorGuard = Pick<CrashGuard, 'threwBefore' | 'recordThrow' | 'withdrawThrow' | 'isWriting' | 'quarantineThrowing'>;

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

/** A batch on which this learner has paused execution, until the log decides which of its commands to skip. */
interface PausedBatch {
  readonly slot: number;
  /** When the learner paused execution before this batch. */
  readonly since: number;
  readonly ahead: LookAhead;
  /**
   * The last slot to search for a skip mark, the log entry that cancels commands of this batch. If undefined, the learner waits until a
   * mark appears.
   */
  readonly upTo?: number;
  /** The commands at which the state machine throws; undefined if the batch was not tried. */
  readonly threw?: readonly CommandFailure[];
  /**
   * The latest report of each node about this batch: true if it throws at the same commands, and so counts towards the quorum needed to
   * skip them.
   */
  readonly said: Map<string, boolean>;
  /**
   * True if another node has executed the paused batch, or its state machine throws at different commands of that batch than this node's.
   */
  isDisputed: boolean;
}

/**
 * Handles exceptions from the state machine's `apply`. A later log entry (a mark) records which commands of the batch have no effect. The
 * outcome is therefore the same for every replica, now or after a restart, with this program or a fixed one.
 *
 * A learner that throws pauses before the batch and notifies the others. Once it knows that the nodes of a phase-1 quorum of acceptors
 * throw at the same commands, it asks the leader for the mark. A node does not count towards that quorum if it:
 *
 * - has executed the batch. If it has replied to the callers, or the remaining nodes are no such quorum, the nodes that throw have
 *   diverged, and stop.
 * - found the batch in its log at startup. An earlier program may have executed it and replied to the caller, and every phase-1 quorum
 *   contains a node that knows the batch. The node does count if it recorded that the batch threw when it was new.
 *
 * If too few nodes count, but none is known to have executed the batch, the batch is quarantined: only an operator knows whether the
 * program has changed.
 */
export class ApplyErrorHandler {
  /**
   * The end of the log that this node found at startup; an earlier run may have executed the slots below it. Infinite until the local
   * acceptor reports it, since other nodes may be ready sooner.
   */
  #recoveredEnd: number;
  /**
   * Maps the slot of each batch that may have cancelled commands to the later slot with its skip mark, the entry that lists those commands.
   */
  readonly #markSlots = new Map<number, number>();
  #pausedBatch: PausedBatch | undefined;
  #hasDiverged = false;
  /** A deferred fatal error, with which this node stops as soon as its storage records are durable. */
  #failure: Error | undefined;
  /** By slot, the commands that this node executed before its last restart, although the other replicas skipped them. */
  readonly #divergedCommands = new Map<number, ReadonlySet<number>>();
  /** The first slot that this learner has executed itself since it started. The effects of lower slots came from a snapshot. */
  #firstExecutedSlot: number;

  /**
   * Loads the learner's records of commands that it executed and other replicas skipped. `retryMs` is the interval for resending reports
   * that a batch throws. Throws `StorageError` and `MalformedError`.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly retryMs: number,
    private readonly replica: Replica,
    private readonly guard: ApplyErrorGuard,
    /** Returns true if this learner is responsible for replying to the callers of `slot`. */
    private readonly repliesFor: (slot: number) => boolean,
    /** Returns a human-readable description of a command in a recently executed batch. */
    private readonly describe: (slot: number, command: number) => string | undefined,
  ) {
    this.#firstExecutedSlot = replica.next;
    this.#recoveredEnd = roster.runs(context.self.node, 'acceptor') ? Number.POSITIVE_INFINITY : 0;
    for (const { slot, commands } of divergedCommandsIn(context.recovered.records)) {
      if (slot < replica.next) throw executedAloneError({ slot, commands }, 'its data');
      this.#divergedCommands.set(slot, new Set(commands));
    }
  }

  /**
   * Records where the log that the local acceptor recovered at startup ends, and which of its entries cancel commands of earlier batches.
   */
  found({ end, marked }: Found): void {
    this.#recoveredEnd = end;
    for (const [slot, by] of marked) this.mark(slot, by);
  }

  /**
   * Records that slot `by` holds a skip mark, an entry that cancels commands of the batch in `slot`. The mark may still turn out to be
   * abandoned by a leader change.
   */
  mark(slot: number, by: number): void {
    if (slot >= this.replica.next) this.#markSlots.set(slot, Math.max(by, this.#markSlots.get(slot) ?? 0));
  }

  /** Ends any pause on a throwing batch, because a snapshot from another learner has replaced the state. */
  installed(): void {
    this.#firstExecutedSlot = this.replica.next;
    this.#unpause();
  }

  /**
   * Returns the positions of the commands to skip in the next batch, or 'wait' if the log has not decided that yet. `entryAt` looks up the
   * chosen entries of later slots, which may cancel those commands.
   */
  next(entryAt: (slot: number) => Entry | undefined): ReadonlySet<number> | undefined | 'wait' {
    const slot = this.replica.next;
    if (this.#failure !== undefined) return 'wait';
    if (this.#pausedBatch === undefined) {
      const upTo = this.#markSlots.get(slot);
      if (upTo === undefined) return this.#divergedCommands.get(slot);
      this.#markSlots.delete(slot);
      this.#pause({ slot, upTo });
      this.effects.startTimer('throws', this.retryMs, { kind: 'throwsTimer' });
    }
    const { ahead, upTo = Number.POSITIVE_INFINITY, threw = [] } = this.#pausedBatch as PausedBatch;
    const commands = ahead.scan(entryAt);
    if (commands === undefined && ahead.next <= upTo) return 'wait';
    this.#unpause();
    if (commands === undefined) return undefined;
    reportCommandFailures(this.context, this.effects, slot, threw);
    return new Set(commands);
  }

  /**
   * Handles an exception from the state machine at the next entry, which was executed without the commands in `skipped`: pauses, and
   * notifies the other learners. Throws `ApplyError` if the log has already decided which of the entry's commands to skip.
   */
  threw(threw: readonly CommandFailure[], skipped: ReadonlySet<number> | undefined): void {
    const slot = this.replica.next;
    const [{ command, cause, what }] = threw as [CommandFailure];
    if (skipped !== undefined) throw threwAloneError(describeCommandPosition(slot, command, what), cause);
    this.#pause({ slot, threw });
    const found = this.#mayHaveExecuted(slot);
    if (!found) this.guard.recordThrow();
    this.#countReport(this.context.self.node, { slot, commands: commandsOf(threw), found });
    this.#broadcastFailure();
  }

  /**
   * Timer handler: reports the throwing batch again, since peers may not have reached it yet, or the leader may have changed. Earlier
   * agreement from peers is discarded: those that still throw repeat it, and the others may have since executed the batch with a fixed
   * program.
   */
  resend(): void {
    const { said: reports = new Map<string, boolean>() } = this.#pausedBatch ?? {};
    for (const [node, agrees] of reports) if (agrees && node !== this.context.self.node) reports.delete(node);
    this.#broadcastFailure();
    this.#requestLogExtension();
  }

  /**
   * Asks the leaders to extend the log up to the slot in which this node voted for a skip mark (an entry that cancels commands). The
   * learner waits for that slot, but the mark may have been abandoned, and an idle log would never reach it.
   */
  #requestLogExtension(): void {
    const slot = this.#pausedBatch?.upTo;
    if (slot === undefined) return;
    for (const node of this.roster.mayLead) this.effects.send(this.context.address('leader', node), { kind: 'extendLog', slot });
    this.effects.startTimer('throws', this.retryMs, { kind: 'throwsTimer' });
  }

  #broadcastFailure(): void {
    if (this.#pausedBatch?.threw === undefined || this.#failure !== undefined) return;
    const { slot, threw } = this.#pausedBatch;
    const skippedCommands = { slot, commands: commandsOf(threw) };
    const { learners, mayLead } = this.roster;
    for (const node of learners)
      if (node !== this.context.self.node)
        this.effects.send(this.context.address('learner', node), {
          kind: 'throwsAt',
          ...skippedCommands,
          found: this.#mayHaveExecuted(slot),
        });
    if (this.#mayRequestMark)
      for (const node of mayLead) this.effects.send(this.context.address('leader', node), { kind: 'passOver', ...skippedCommands });
    this.effects.startTimer('throws', this.retryMs, { kind: 'throwsTimer' });
  }

  /** Handles another learner's report that its state machine throws on a batch. Throws `ApplyError` if this learner must stop. */
  throwsAt(report: ThrowsAt, node: string): void {
    const { slot } = report;
    const hasExecuted = slot >= this.#firstExecutedSlot && slot < this.replica.next && !this.replica.passed.has(slot);
    if (hasExecuted)
      return this.effects.send(this.context.address('learner', node), { kind: 'hasExecuted', slot, answered: this.repliesFor(slot) });
    const before = this.#mayRequestMark;
    this.#countReport(node, report);
    if (!before && this.#mayRequestMark) this.#broadcastFailure();
  }

  /** Handles another learner's report that it executed the batch. Throws `ApplyError` if this learner must stop. */
  hasExecuted({ slot, answered }: HasExecuted, node: string): void {
    if (slot !== this.#pausedBatch?.slot) return;
    this.#pausedBatch.isDisputed = true;
    this.#excludeNode(node, answered);
  }

  /**
   * Called when a write of the `CrashGuard` is durable. Throws `ApplyError` if this node has failed and was only waiting for that write
   * before stopping.
   */
  recorded(): void {
    if (this.#failure !== undefined && !this.guard.isWriting) throw this.#failure;
  }

  /** True if execution is paused until a known later slot is chosen, which may hold a skip mark that cancels commands of the next batch. */
  get awaitsMark(): boolean {
    return this.#pausedBatch?.upTo !== undefined;
  }

  /** The commands of the next batch that throw, with their errors. */
  get thrown(): readonly CommandFailure[] {
    return this.#pausedBatch?.threw ?? [];
  }

  /**
   * True if this learner executed commands that were cancelled, and is about to stop. It must not snapshot, since that would replace the
   * record of this divergence.
   */
  get hasDiverged(): boolean {
    return this.#hasDiverged;
  }

  /**
   * Checks a skip mark, an entry that cancels commands of an earlier batch, against the state. Returns false if the state contains those
   * commands' effects, whether this learner executed them or the node whose snapshot it installed. The learner must then not continue.
   */
  checkMark({ slot, commands }: SkippedCommands): boolean {
    if (this.replica.passed.has(slot)) return true;
    if (this.#hasDiverged) return false;
    this.#hasDiverged = true;
    this.effects.persist(recordOf(DIVERGED_RECORD_TAG, skippedCommandsField, { slot, commands }), { kind: 'wentAstray', slot, commands });
    return false;
  }

  /** Stops the node, because it has executed commands that the other replicas skipped. Called once the record of that is durable. */
  wentAstray(skippedCommands: SkippedCommands): never {
    throw executedAloneError(skippedCommands, 'memory', this.describe(skippedCommands.slot, skippedCommands.commands[0] as number));
  }

  #pause(batch: Pick<PausedBatch, 'slot' | 'upTo' | 'threw'>): void {
    this.#pausedBatch = { ...batch, since: this.context.now(), ahead: this.replica.lookAhead(), said: new Map(), isDisputed: false };
  }

  /**
   * True if this node may have executed the batch in `slot` before its last restart: the slot was in the recovered log, and no record says
   * that the batch threw.
   */
  #mayHaveExecuted(slot: number): boolean {
    return slot < this.#recoveredEnd && !this.guard.threwBefore(slot);
  }

  #unpause(): void {
    this.#pausedBatch = undefined;
    this.effects.stopTimer('throws');
  }

  #countReport(node: string, { slot, commands, found }: Omit<ThrowsAt, 'kind'>): void {
    const { threw, said: reports } = this.#pausedBatch ?? {};
    if (threw === undefined || reports === undefined || slot !== this.#pausedBatch?.slot) return;
    const isSame = commandsOf(threw).join() === commands.join();
    if (!isSame) this.#pausedBatch.isDisputed = true;
    if (isSame && !found) reports.set(node, true);
    else this.#excludeNode(node);
  }

  /**
   * Records that `node` does not count towards the quorum needed to skip the throwing commands. If the remaining nodes are no quorum, or
   * callers already received the batch's results, it stops this node or quarantines the batch (halts execution there until an operator
   * decides).
   */
  #excludeNode(node: string, answered = false): void {
    const { slot, threw, said: reports, isDisputed } = this.#pausedBatch as PausedBatch;
    if (threw === undefined || this.#failure !== undefined) return;
    reports.set(node, false);
    const { acceptors, quorum } = this.roster;
    if (!answered && quorum.isPhase1(new Set(acceptors.filter((each) => reports.get(each) !== false)))) return;
    if (!isDisputed && this.guard.quarantineThrowing(commandsOf(threw))) return;
    const [{ command, cause, what }] = threw as [CommandFailure];
    this.#failure = (this.#mayHaveExecuted(slot) ? replayFailedError : threwAloneError)(
      describeCommandPosition(slot, command, what),
      cause,
    );
    // Callers may already have the batch's results. Withdraw the record that the batch threw here before stopping, so that after a restart
    // this node does not count towards the quorum for skipping it.
    if (!this.guard.withdrawThrow()) throw this.#failure;
  }

  /**
   * True if this learner may ask the leader to skip the throwing commands: enough nodes throw, and any reachable node that executed the
   * batch has had time to report it.
   */
  get #mayRequestMark(): boolean {
    if (this.#pausedBatch === undefined) return false;
    const { said: reports, since } = this.#pausedBatch;
    const { acceptors, learners, quorum } = this.roster;
    const haveAnswered = learners.every((node) => reports.has(node)) || this.context.now() - since >= this.retryMs;
    return haveAnswered && quorum.isPhase1(new Set(acceptors.filter((node) => reports.get(node))));
  }
}

const commandsOf = (threw: readonly CommandFailure[]): readonly number[] => threw.map(({ command }) => command);
