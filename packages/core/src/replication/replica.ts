import type { ObservableInput } from 'rxjs';
import { MalformedError } from '../encoding/bytes.js';
import { StorageError } from '../errors.js';
import { type Answers, RecentAnswers } from './answers.js';
import type { Outcome } from './batch.js';
import { ChangeLog } from './change-log.js';
import { lengthPrefixed } from './codec.js';
import { type CommandBatches, Commands, type Threw } from './commands.js';
import { type Digest, Digests } from './digests.js';
import { type Entry, EntryType, EXACT_FORMAT, isSuperseded, TRACKED_FORMAT, versionOf } from './entry.js';
import { exactOutcome, isToldByCodec } from './exact-answers.js';
import { shortText } from './first-difference.js';
import { type Likeness, likenessOf } from './likeness.js';
import { LogState } from './log-state.js';
import { COPIED } from './machine-history.js';
import type { Membership } from './membership.js';
import { RecentQueries } from './recent-queries.js';
import { DEFAULT_SESSION_LIMITS, type RememberedSession, type SessionLimits, SessionTable } from './sessions.js';
import { readHead, writtenHead } from './snapshot-head.js';
import type { Restoring, StateMachine, StateMachineCodecs } from './state-machine.js';
import { ApplyError, thrownText } from './thrown.js';
import { UNDECODABLE_QUERY } from './undecodable.js';
import { answerOf, checkKnown, digestOf } from './versions.js';

/** The outcome of a slot, for the proposer that waits for it. */
export type SlotOutcome =
  | { readonly outcome: 'opened'; readonly session: number }
  /** `repeated`: it was executed in an earlier slot already, with these results. */
  | { readonly outcome: 'executed'; readonly results: Uint8Array; readonly repeated: boolean }
  | { readonly outcome: 'stale' | 'no session' | 'too many outstanding' }
  /** Too late to have an effect: after its deadline, or after a later leader had begun. A batch was not executed in an earlier slot either. */
  | { readonly outcome: 'late' };

/** The state machine threw at these commands of a batch. All is as before it: it is to be executed again once they are to be passed over. */
export interface Thrown {
  readonly outcome: 'threw';
  readonly threw: readonly Threw[];
}

/** What a replica has besides the state of its state machine. */
export interface Remembered {
  readonly format: number;
  /** Of the barrier that counts. */
  readonly ballot: string | undefined;
  readonly membership: Membership | undefined;
  readonly sessions: readonly RememberedSession[];
}

const LATE: SlotOutcome = { outcome: 'late' };

/** ms of log time after which the rest is done of what was due. */
const REST_AFTER = 10;

const MAX_COMMAND_CHARACTERS = 200;

const utf8 = new TextEncoder();

/**
 * Executes a decided log, slot by slot: the state machine, and the sessions that make every command happen once. What follows from the log alone is in
 * `LogState`. It counts no votes: the caller of `execute` must give it only decided slots, in order.
 */
export class Replica extends LogState {
  readonly #sessions: SessionTable;
  readonly #digests = new Digests(() => digestOf(this.machine));
  readonly #recent = new RecentAnswers();
  readonly #commands: Commands;
  readonly #queries = new RecentQueries();
  /** Most others contradict it. Until it is known who is right, it is to execute nothing, and nobody is told what it holds. */
  isInDoubt = false;

  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    limits: SessionLimits = DEFAULT_SESSION_LIMITS,
    readonly resultBytes = Number.POSITIVE_INFINITY,
    private readonly batches: CommandBatches = { commands: lengthPrefixed(codecs.command), results: lengthPrefixed(codecs.result) },
    /** What was executed last. */
    readonly changes = new ChangeLog(),
    /** Makes another one like it, which has executed nothing: to try things on. Absent if no further state machine can be made. */
    readonly another?: () => Replica,
  ) {
    super();
    this.#sessions = new SessionTable(limits);
    this.#commands = new Commands(machine, codecs, batches, resultBytes);
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  /**
   * Digests, oldest first: after slots that are the same on all nodes, since those that are busy are seldom equally far, and as it is now. They are of
   * the state, if the state machine has them, and otherwise of what was answered since the last of these slots.
   */
  get digests(): readonly Digest[] {
    return this.#digests.upTo(this.next);
  }

  /** What it has done since the last call, for others to compare. */
  takeAnswers(): Answers {
    return this.#recent.take(this.next, digestOf(this.machine) ?? '');
  }

  /** Of the state changes since the last call. Undefined if they are not tracked, or the state is on disk, where a replay may repeat no write. */
  takeWriteDigest(): number | undefined {
    const digest = this.machine.onDisk === undefined ? this.machine.takeWriteDigest?.() : undefined;
    return digest === undefined ? undefined : digest >>> 0;
  }

  /** The node stops, and the last slot must not stay in a state on disk. */
  discardUncommitted(): void {
    this.machine.onDisk?.discard?.();
  }

  /** The commands of a batch in words, or one of them, shortened. */
  describe(payload: Uint8Array, command?: number): string {
    return this.#commands.describe(payload, command);
  }

  /** Each command of a batch as text, shortened. A batch that cannot be decoded counts as one command. */
  describeEach(payload: Uint8Array): readonly string[] {
    try {
      return this.batches.commands.decodeAll(payload).map((command) => this.#commands.textOf(command, MAX_COMMAND_CHARACTERS));
    } catch {
      return [this.describe(payload)];
    }
  }

  /**
   * Executes the next batch without the commands `passedOver` on a copy of the state, and returns the other commands that throw. Undefined
   * if the state cannot be copied. Throws whatever copying throws.
   */
  tryOnCopy(entry: Entry, passedOver: ReadonlySet<number>): readonly number[] | undefined {
    const copy = this.machine.onDisk === undefined ? this.another?.() : undefined;
    if (copy === undefined) return undefined;
    copy.restore(this.snapshot());
    const outcome = copy.execute(entry, passedOver);
    return outcome?.outcome === 'threw' ? outcome.threw.map(({ command }) => command) : [];
  }

  /** How its state compares with that of one that has executed the same slots. */
  likenessTo(other: Replica): Likeness {
    return likenessOf(this.machine, other.machine);
  }

  /**
   * What makes a replica with the state to which the last commands alone lead, from a copy of the state before them. Undefined if there is no copy, or no
   * further state machine can be made.
   */
  repeated(): (() => Replica) | undefined {
    const { another } = this;
    const repeat = this.#commands.history.repeated();
    if (another === undefined || repeat === undefined) return undefined;
    return () => {
      const other = another();
      repeat(other.#commands.history);
      return other;
    };
  }

  /** The names of the last queries, as far as they have names. */
  get queries(): readonly string[] {
    return this.#queries.names;
  }

  /** The version of the state machine that is in force, and the newest that this program knows. */
  get version(): number {
    return this.machine.versions?.inForce ?? 1;
  }
  get newestVersion(): number {
    return this.machine.versions?.known.at(-1) ?? 1;
  }

  get engine(): string | undefined {
    return this.machine.engine;
  }

  get waitsForOperator(): boolean {
    return this.machine.versions?.waits === true;
  }

  /** Throws what the migration to the newest version throws on a copy of the present state. It takes as long as the switch itself. */
  tryNewestVersion(): void {
    this.machine.versions?.tryNewest();
  }

  /** For people and checkers. */
  get remembered(): Remembered {
    const { format, ballot, membership } = this;
    return { format, ballot, membership, sessions: this.#sessions.remembered };
  }

  /** Whether replies to the client of this session may tell the log time. */
  isToldTime(session: number): boolean {
    return this.format >= 2 && this.#sessions.isMarked(session);
  }

  /** The log time at which the state machine wants a tick, if any. */
  get deadline(): number | undefined {
    const deadline = this.machine.deadline?.();
    // `advance` did a part of what was due, so as not to take long.
    return deadline !== undefined && deadline <= this.time ? this.time + REST_AFTER : deadline;
  }

  /**
   * Executes slot `next`. Undefined if nobody waits for its outcome. `passedOver`: commands of the batch that have no effect. Throws `ApplyError`.
   */
  execute(entry: Entry, passedOver?: ReadonlySet<number>): SlotOutcome | Thrown | undefined {
    const index = this.next;
    this.#digests.before(index);
    const rules = this.format >= EXACT_FORMAT ? 'exact' : 'as released';
    this.#commands.history.prepare(rules);
    const before = this.time;
    this.#advance(index, this.format >= TRACKED_FORMAT && isSuperseded(entry, this.ballot) ? before : entry.time);
    this.goTo(index + 1, this.time);
    switch (entry.type) {
      case EntryType.Open:
        if (this.#isLate(entry)) return LATE;
        return { outcome: 'opened', session: this.#sessions.open(nonceOf(entry.payload), index) };
      case EntryType.Batch: {
        if (passedOver !== undefined) this.passed.add(index);
        if (this.#sessions.isUnused) this.#commands.history.prepareInitial();
        const found = this.#sessions.admit(entry.session, entry.seq, entry.floor);
        // end: it has not happened
        if (found.status === 'executed') return { outcome: 'executed', results: found.result, repeated: true };
        if (found.status !== 'execute') return { outcome: found.status };
        // execute: it is not too late
        if (this.#isLate(entry)) return LATE;
        const done = this.#commands.execute(entry.payload, { index, time: this.time }, passedOver, rules);
        if (!('results' in done)) {
          this.goTo(index, before);
          return { outcome: 'threw', threw: done };
        }
        const { results, compared } = done;
        this.#sessions.executed(entry.session, entry.seq, results);
        this.#digests.answered(this.#recent.executed(index, compared));
        this.changes.add({ slot: index, time: this.time, commands: entry.payload, results });
        return { outcome: 'executed', results, repeated: false };
      }
      case EntryType.Tick:
        return entry.payload.length > 0 && this.#isLate(entry) ? LATE : undefined;
      case EntryType.Barrier:
      case EntryType.Members:
      case EntryType.Settled:
        if (this.#isLate(entry)) return LATE;
        this.follow(entry, index);
        this.#commands.history.follow(this.format);
        this.#putInForce(versionOf(entry) ?? 1, index);
        return undefined;
      default:
        return undefined;
    }
  }

  query(bytes: Uint8Array): Outcome {
    const version = answerOf(bytes, this.machine);
    if (version !== undefined) return { ok: true, bytes: version };
    try {
      if (this.#commands.isTooNew(this.codecs.query, bytes)) return refusal(UNDECODABLE_QUERY);
      const query = this.codecs.query.decode(bytes);
      this.#queries.asked(query);
      const answer = this.machine.query(query);
      if (this.format < EXACT_FORMAT || isToldByCodec(this.codecs.answer, answer))
        return { ok: true, bytes: this.codecs.answer.encode(answer) };
      return exactOutcome(answer, () => `the query ${shortText(query)}`, 'Nothing happened', this.#commands.onlyExactResults);
    } catch (error) {
      return refusal(error);
    }
  }

  /** Whether a snapshot takes next to no time. */
  get isSmall(): boolean {
    return this.#commands.history.isSmall;
  }

  /** Whether a copy in memory does: a state on disk is saved in next to no time, however large it is. */
  get isCopied(): boolean {
    return this.isSmall && (this.bytesOnDisk ?? 0) <= COPIED;
  }

  /** The state after slot `next - 1`, as a view that later slots do not change. */
  snapshot(): Iterable<Uint8Array> {
    const { history } = this.#commands;
    return this.#written(history.since, history.snapshot());
  }

  /** The same, with what a query may have changed: `snapshot` does not have that where it tells of commands that are to be repeated. */
  asItIs(): Iterable<Uint8Array> {
    return this.#written(undefined, this.machine.snapshot());
  }

  /** What brings this node back to slot `next`, for its own storage alone: the state, or where on disk it is. */
  checkpoint(): Iterable<Uint8Array> {
    const { onDisk } = this.machine;
    return onDisk === undefined ? this.snapshot() : this.#written(undefined, onDisk.checkpoint());
  }

  /** What must have ended before that is written; undefined if there is nothing to wait for. */
  get syncing(): (() => ObservableInput<unknown>) | undefined {
    const { onDisk } = this.machine;
    return onDisk?.sync?.bind(onDisk);
  }

  /** That is durable. */
  saved(): void {
    this.machine.onDisk?.saved();
  }

  /** Whether `execute` would wait for a disk now. */
  get isBusy(): boolean {
    return this.machine.onDisk?.isBusy?.() === true;
  }

  /** Bytes of a state that lies on disk; undefined if it is in memory. */
  get bytesOnDisk(): number | undefined {
    return this.machine.onDisk?.bytes();
  }

  #written(since: Uint8Array | undefined, machine: Iterable<Uint8Array>): Iterable<Uint8Array> {
    const head = writtenHead({ ...this.inHead, sessions: this.#sessions.snapshot(), changes: this.changes.saved(), since });
    const isOnDisk = this.machine.onDisk !== undefined;
    return (function* () {
      let isWanted = false;
      try {
        yield head;
        isWanted = true;
      } finally {
        // A state on disk may hold something open for it.
        if (!isWanted && isOnDisk) machine[Symbol.iterator]().return?.();
      }
      yield* machine;
    })();
  }

  /** Replaces the state by one that `snapshot` made. Throws `MalformedError`. */
  restore(pieces: Iterable<Uint8Array>): void {
    const iterator = pieces[Symbol.iterator]();
    const head = iterator.next();
    if (head.done) throw new MalformedError('an empty snapshot');
    const begin = this.#readHead(head.value);
    this.#commands.history.restore({ [Symbol.iterator]: () => iterator });
    begin();
  }

  /** The same, piece by piece. */
  restoring(): Restoring {
    const state = this.#commands.history.restoring();
    let begin: (() => void) | undefined;
    return {
      add: (piece) => {
        if (begin === undefined) begin = this.#readHead(piece);
        else state.add(piece);
      },
      finish: () => {
        if (begin === undefined) throw new MalformedError('an empty snapshot');
        state.finish();
        begin();
      },
    };
  }

  /** Reads the first piece, which tells of all but the state machine; what it returns puts that in force, once the machine has its state. */
  #readHead(piece: Uint8Array): () => void {
    const head = readHead(piece);
    return () => {
      this.#commands.history.follow(head.format);
      if (head.since !== undefined) this.#commands.history.goOn(head.since);
      this.#sessions.restore(head.sessions);
      this.changes.restore(head.next, head.changes);
      this.#digests.restored();
      this.restoreLog(head);
    };
  }

  /** Whether it comes too late to have an effect: it was given up, or its client was told after its last moment that the outcome is unknown. */
  #isLate(entry: Entry): boolean {
    return (entry.until !== undefined && this.time > entry.until) || this.isGivenUp(entry, this.#sessions.size > 0);
  }

  /** Versions never go down. */
  #putInForce(version: number, index: number): void {
    if (version <= this.version) return;
    const { machine } = this;
    checkKnown(machine, `the log from slot ${index} on`, version);
    if (machine.versions === undefined) return;
    const at = { index, time: this.time };
    try {
      machine.versions.switchTo(version, at);
    } catch (cause) {
      if (cause instanceof StorageError) throw cause;
      throw new ApplyError(
        'MIGRATION_FAILED',
        `"migrate" threw at slot ${index}, where version ${version} of your state machine begins: ${thrownText(cause)} Every replica stops there, and again after a restart, until it does not throw`,
        { cause },
      );
    }
    this.#commands.history.add({ payload: undefined, at, passedOver: undefined, version });
  }

  #advance(index: number, time: number): void {
    if (time > this.time) this.goTo(index, time);
    const { machine } = this;
    const deadline = machine.deadline?.();
    if (deadline === undefined || deadline > this.time) return;
    try {
      machine.advance?.(this.time);
      this.#commands.history.add({ payload: undefined, at: { index, time: this.time }, passedOver: undefined });
    } catch (cause) {
      const where = `the state machine threw while log time advanced at slot ${index}: ${thrownText(cause)}`;
      throw new ApplyError(
        'ADVANCE_FAILED',
        `${where} Every replica stops there, and again after a restart, until "advance" does not throw`,
        {
          cause,
        },
      );
    }
  }
}

/** A nonce is kept, and compared, as text. */
const nonceOf = (payload: Uint8Array): string => {
  let text = '';
  for (const byte of payload.subarray(0, 32)) text += byte.toString(16).padStart(2, '0');
  return text;
};

const refusal = (error: unknown): Outcome => ({ ok: false, bytes: utf8.encode(error instanceof Error ? error.message : String(error)) });
