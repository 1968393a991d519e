import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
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
import { recordOf, unknownRecord } from '../../record.js';
import type { Roster } from '../members/roster.js';
import type { Found, HasExecuted, MultiPaxosMessage, ThrowsAt } from '../messages.js';
import type { CrashGuard } from '../quarantine/crash-guard.js';

/** The part of the crash guard that remembers a throw across a restart. */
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

/** The batch before which this learner has paused. */
interface PausedBatch {
  readonly slot: number;
  /** The time at which the learner started waiting. */
  readonly since: number;
  readonly ahead: LookAhead;
  /** The last slot to search for a mark. If undefined, the learner waits until a mark appears. */
  readonly upTo?: number;
  /** The commands at which the state machine throws; undefined if the batch was not tried. */
  readonly threw?: readonly CommandFailure[];
  /** The latest report of each node: true if it throws at the same commands and counts towards the quorum. */
  readonly said: Map<string, boolean>;
  /** True if another node has executed the batch, or throws at different commands. */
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
   * The slots below this one were in the log at startup. Infinite until the local acceptor reports, since other nodes may be ready sooner.
   */
  #found: number;
  /** Maps the slot of each batch that may be partly or wholly cancelled to the later slot that holds its mark. */
  readonly #marked = new Map<number, number>();
  #pausedBatch: PausedBatch | undefined;
  #isAstray = false;
  /** The error with which this node stops as soon as its records are durable. */
  #failure: Error | undefined;
  /** By slot, the commands that an earlier incarnation executed and other replicas skipped. */
  readonly #astray = new Map<number, ReadonlySet<number>>();
  /** The first slot that this incarnation executed itself, rather than restored from a snapshot. */
  #first: number;

  /** `retry` is in ms. Throws `StorageError` and `MalformedError`. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly retry: number,
    private readonly replica: Replica,
    private readonly guard: ApplyErrorGuard,
    /** Returns true if this learner is responsible for replying to the callers of `slot`. */
    private readonly answers: (slot: number) => boolean,
    /** Returns a human-readable description of a command in a recently executed batch. */
    private readonly describe: (slot: number, command: number) => string | undefined,
  ) {
    this.#first = replica.next;
    this.#found = roster.runs(context.self.node, 'acceptor') ? Number.POSITIVE_INFINITY : 0;
    for (const { slot, commands } of divergedCommandsIn(context.recovered.records)) {
      if (slot < replica.next) throw executedAloneError({ slot, commands }, 'its data');
      this.#astray.set(slot, new Set(commands));
    }
  }

  /** Handles the local acceptor's report of the log that it recovered at startup. */
  found({ end, marked }: Found): void {
    this.#found = end;
    for (const [slot, by] of marked) this.mark(slot, by);
  }

  /** Records that slot `by` holds a mark for the batch in `slot`, unless that mark turns out to be abandoned. */
  mark(slot: number, by: number): void {
    if (slot >= this.replica.next) this.#marked.set(slot, Math.max(by, this.#marked.get(slot) ?? 0));
  }

  /** Resets after a snapshot from another learner was installed. */
  installed(): void {
    this.#first = this.replica.next;
    this.#letGo();
  }

  /**
   * Returns the commands of the next entry to skip, or 'wait' if that is not known yet. `entryAt` returns the chosen entries of later
   * slots.
   */
  next(entryAt: (slot: number) => Entry | undefined): ReadonlySet<number> | undefined | 'wait' {
    const slot = this.replica.next;
    if (this.#failure !== undefined) return 'wait';
    if (this.#pausedBatch === undefined) {
      const upTo = this.#marked.get(slot);
      if (upTo === undefined) return this.#astray.get(slot);
      this.#marked.delete(slot);
      this.#hold({ slot, upTo });
      this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
    }
    const { ahead, upTo = Number.POSITIVE_INFINITY, threw = [] } = this.#pausedBatch as PausedBatch;
    const commands = ahead.look(entryAt);
    if (commands === undefined && ahead.next <= upTo) return 'wait';
    this.#letGo();
    if (commands === undefined) return undefined;
    reportCommandFailures(this.context, this.effects, slot, threw);
    return new Set(commands);
  }

  /**
   * Handles an exception at the next entry, which was executed without the commands in `but`. Throws `ApplyError` if the log already has a
   * mark for the entry.
   */
  threw(threw: readonly CommandFailure[], but: ReadonlySet<number> | undefined): void {
    const slot = this.replica.next;
    const [{ command, cause, what }] = threw as [CommandFailure];
    if (but !== undefined) throw threwAloneError(describeCommandPosition(slot, command, what), cause);
    this.#hold({ slot, threw });
    const found = this.#mayHaveExecuted(slot);
    if (!found) this.guard.recordThrow();
    this.#count(this.context.self.node, { slot, commands: commandsOf(threw), found });
    this.#tell();
  }

  /**
   * Resends on a timer, since peers may not have reached the batch yet, or the leader may have changed. Earlier agreement from peers is
   * discarded. Nodes that still throw repeat it, and the others may have since executed the batch with a fixed program.
   */
  ask(): void {
    const { said = new Map<string, boolean>() } = this.#pausedBatch ?? {};
    for (const [node, agrees] of said) if (agrees && node !== this.context.self.node) said.delete(node);
    this.#tell();
    this.#askToExtend();
  }

  /**
   * Asks the leaders to extend the log to the slot of the mark that this node voted for. The mark may have been abandoned, and an idle log
   * would never reach its slot.
   */
  #askToExtend(): void {
    const slot = this.#pausedBatch?.upTo;
    if (slot === undefined) return;
    for (const node of this.roster.mayLead) this.effects.send(this.context.address('leader', node), { kind: 'extendLog', slot });
    this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
  }

  #tell(): void {
    if (this.#pausedBatch?.threw === undefined || this.#failure !== undefined) return;
    const { slot, threw } = this.#pausedBatch;
    const passed = { slot, commands: commandsOf(threw) };
    const { learners, mayLead } = this.roster;
    for (const node of learners)
      if (node !== this.context.self.node)
        this.effects.send(this.context.address('learner', node), { kind: 'throwsAt', ...passed, found: this.#mayHaveExecuted(slot) });
    if (this.#mayAsk) for (const node of mayLead) this.effects.send(this.context.address('leader', node), { kind: 'passOver', ...passed });
    this.effects.startTimer('throws', this.retry, { kind: 'throwsTimer' });
  }

  /** Handles another learner's report that it throws. Throws `ApplyError` if this learner must stop. */
  throwsAt(told: ThrowsAt, node: string): void {
    const { slot } = told;
    const hasExecuted = slot >= this.#first && slot < this.replica.next && !this.replica.passed.has(slot);
    if (hasExecuted)
      return this.effects.send(this.context.address('learner', node), { kind: 'hasExecuted', slot, answered: this.answers(slot) });
    const before = this.#mayAsk;
    this.#count(node, told);
    if (!before && this.#mayAsk) this.#tell();
  }

  /** Handles another learner's report that it executed the batch. Throws `ApplyError` if this learner must stop. */
  hasExecuted({ slot, answered }: HasExecuted, node: string): void {
    if (slot !== this.#pausedBatch?.slot) return;
    this.#pausedBatch.isDisputed = true;
    this.#refute(node, answered);
  }

  /** Called when a crash guard record is durable. Throws `ApplyError` if this node was waiting for the record before stopping. */
  recorded(): void {
    if (this.#failure !== undefined && !this.guard.isWriting) throw this.#failure;
  }

  /** True if the learner is waiting for a mark at a known later slot. */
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
  get isAstray(): boolean {
    return this.#isAstray;
  }

  /**
   * Checks the mark in the next entry against the state. Returns false if the state contains the cancelled commands' effects, whether this
   * learner or its snapshot donor executed them. The learner must then not continue.
   */
  heeds({ slot, commands }: SkippedCommands): boolean {
    if (this.replica.passed.has(slot)) return true;
    if (this.#isAstray) return false;
    this.#isAstray = true;
    this.effects.persist(recordOf(DIVERGED_RECORD_TAG, skippedCommandsField, { slot, commands }), { kind: 'wentAstray', slot, commands });
    return false;
  }

  /** Stops the node once the record of its divergence is durable. */
  wentAstray(passed: SkippedCommands): never {
    throw executedAloneError(passed, 'memory', this.describe(passed.slot, passed.commands[0] as number));
  }

  #hold(held: Pick<PausedBatch, 'slot' | 'upTo' | 'threw'>): void {
    this.#pausedBatch = { ...held, since: this.context.now(), ahead: this.replica.lookAhead(), said: new Map(), isDisputed: false };
  }

  /** True if an earlier run of this node may have executed the batch. */
  #mayHaveExecuted(slot: number): boolean {
    return slot < this.#found && !this.guard.threwBefore(slot);
  }

  #letGo(): void {
    this.#pausedBatch = undefined;
    this.effects.stopTimer('throws');
  }

  #count(node: string, { slot, commands, found }: Omit<ThrowsAt, 'kind'>): void {
    const { threw, said } = this.#pausedBatch ?? {};
    if (threw === undefined || said === undefined || slot !== this.#pausedBatch?.slot) return;
    const isSame = commandsOf(threw).join() === commands.join();
    if (!isSame) this.#pausedBatch.isDisputed = true;
    if (isSame && !found) said.set(node, true);
    else this.#refute(node);
  }

  /**
   * Records that `node` does not count towards the mark. Quarantines the batch or stops this node if the remaining nodes are no quorum, or
   * if callers already received the batch's results.
   */
  #refute(node: string, answered = false): void {
    const { slot, threw, said, isDisputed } = this.#pausedBatch as PausedBatch;
    if (threw === undefined || this.#failure !== undefined) return;
    said.set(node, false);
    const { acceptors, quorum } = this.roster;
    if (!answered && quorum.isPhase1(new Set(acceptors.filter((each) => said.get(each) !== false)))) return;
    if (!isDisputed && this.guard.quarantineThrowing(commandsOf(threw))) return;
    const [{ command, cause, what }] = threw as [CommandFailure];
    this.#failure = (this.#mayHaveExecuted(slot) ? replayFailedError : threwAloneError)(
      describeCommandPosition(slot, command, what),
      cause,
    );
    // Callers may have the results, so this node must not count for a mark after its restart.
    if (!this.guard.withdrawThrow()) throw this.#failure;
  }

  /** True if the mark may be requested: enough nodes throw, and any reachable node that executed the batch has had time to report it. */
  get #mayAsk(): boolean {
    if (this.#pausedBatch === undefined) return false;
    const { said, since } = this.#pausedBatch;
    const { acceptors, learners, quorum } = this.roster;
    const haveAnswered = learners.every((node) => said.has(node)) || this.context.now() - since >= this.retry;
    return haveAnswered && quorum.isPhase1(new Set(acceptors.filter((node) => said.get(node))));
  }
}

const commandsOf = (threw: readonly CommandFailure[]): readonly number[] => threw.map(({ command }) => command);
