import type { ObservableInput } from 'rxjs';
import { MalformedError } from '../encoding/bytes.js';
import { StorageError } from '../errors.js';
import { ApplyError, type CommandFailure, formatThrown } from './apply-errors.js';
import { BatchExecutor, type CommandBatches } from './batch-executor.js';
import { lengthPrefixed } from './codec.js';
import { type Digest, Digests } from './divergence/digests.js';
import { describeValue } from './divergence/first-difference.js';
import { RecentQueries } from './divergence/recent-queries.js';
import { ResultDigestLog, type ResultDigests } from './divergence/result-digests.js';
import { compareStates, type StateComparison } from './divergence/state-comparison.js';
import type { StateRepair } from './divergence/state-repair.js';
import type { Outcome } from './log/batch.js';
import { ChangeLog } from './log/change-log.js';
import { type Entry, EntryType, EXACT_FORMAT, isSuperseded, TRACKED_FORMAT, versionOf } from './log/entry.js';
import { LogState } from './log/log-state.js';
import type { Membership } from './log/membership.js';
import { DEFAULT_SESSION_LIMITS, type SessionLimits, type SessionSummary, SessionTable } from './log/sessions.js';
import { decodeSnapshotHeader, encodeSnapshotHeader } from './log/snapshot-header.js';
import { MAX_EAGER_COPY_BYTES } from './rollback-log.js';
import type { Restoring, StateMachine, StateMachineCodecs, WriteTurnStatus } from './state-machine.js';
import { UNDECODABLE_QUERY } from './undecodable.js';
import { exactOutcome, isPreservedByCodec } from './values/lossless-results.js';
import { answerVersionQuery, checkKnown, digestOf } from './versions.js';

/** The outcome of a slot, for the proposer that waits for it. */
export type SlotOutcome =
  | { readonly outcome: 'opened'; readonly session: number }
  /** `repeated` is true if the batch was already executed in an earlier slot, with these results. */
  | { readonly outcome: 'executed'; readonly results: Uint8Array; readonly repeated: boolean }
  | { readonly outcome: 'stale' | 'no session' | 'too many outstanding' }
  /**
   * The entry had no effect, because it came after its deadline or after a later leader had started. If it is a batch, it was not executed
   * in an earlier slot either.
   */
  | { readonly outcome: 'late' };

/**
 * The state machine threw for these commands of a batch, and the state was rolled back. The batch must be executed again once it is decided
 * that they are skipped.
 */
export interface RolledBackBatch {
  readonly outcome: 'threw';
  readonly threw: readonly CommandFailure[];
}

/** A replica's state other than that of its state machine. */
export interface ReplicaMetadata {
  readonly format: number;
  /** The ballot of the barrier in effect. */
  readonly ballot: string | undefined;
  readonly membership: Membership | undefined;
  readonly sessions: readonly SessionSummary[];
}

const LATE: SlotOutcome = { outcome: 'late' };

/** Delay in ms of log time before `advance` is called again for due work that it left unfinished. */
const ADVANCE_RESUME_DELAY_MS = 10;

const MAX_COMMAND_CHARACTERS = 200;

const utf8 = new TextEncoder();

/**
 * Executes a decided log slot by slot. It drives the state machine and the sessions that provide exactly-once execution. State that follows
 * from the log only is in `LogState`. A replica counts no votes: the caller of `execute` must pass only decided slots, in order.
 */
export class Replica extends LogState {
  readonly #sessions: SessionTable;
  readonly #digests = new Digests(() => digestOf(this.machine));
  readonly #recent = new ResultDigestLog();
  readonly #batchExecutor: BatchExecutor;
  readonly #queries = new RecentQueries();
  /**
   * True while a majority of replicas disagrees with this one. Until the divergence is resolved, it must execute nothing and its state is
   * not exposed.
   */
  isInDoubt = false;
  #timesSetAside = 0;

  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    limits: SessionLimits = DEFAULT_SESSION_LIMITS,
    readonly resultBytes = Number.POSITIVE_INFINITY,
    private readonly batches: CommandBatches = { commands: lengthPrefixed(codecs.command), results: lengthPrefixed(codecs.result) },
    /** The most recently executed batches. */
    readonly changes = new ChangeLog(),
    /** Creates a fresh replica of the same kind, for trial runs. Absent if no further state machine can be created. */
    readonly another?: () => Replica,
  ) {
    super();
    this.#sessions = new SessionTable(limits);
    this.#batchExecutor = new BatchExecutor(machine, codecs, batches, resultBytes);
  }

  get sessions(): number {
    return this.#sessions.size;
  }

  /**
   * Digests for comparing replicas, oldest first. They are taken at fixed slots, because busy nodes are rarely at the same slot, and the
   * last is the current one. They cover the state if the state machine provides a digest, and otherwise the results since the previous
   * fixed slot.
   */
  get digests(): readonly Digest[] {
    return this.#digests.upTo(this.next);
  }

  /** Returns the result digests since the previous call, for comparison with other replicas. */
  takeAnswers(): ResultDigests {
    return this.#recent.take(this.next, digestOf(this.machine) ?? '');
  }

  /**
   * Returns a digest of the state changes since the previous call. Undefined if writes are not tracked, or if the state is on disk, where a
   * replay may not repeat the writes.
   */
  takeWriteDigest(): number | undefined {
    const digest = this.machine.onDisk === undefined ? this.machine.takeWriteDigest?.() : undefined;
    return digest === undefined ? undefined : digest >>> 0;
  }

  /** Rolls back uncommitted changes to an on-disk state, because the node is stopping and the last slot must not persist. */
  discardUncommitted(): void {
    this.machine.onDisk?.discard?.();
  }

  /** Returns a truncated, human-readable description of a batch, or of one command in it. */
  describe(payload: Uint8Array, command?: number): string {
    return this.#batchExecutor.describe(payload, command);
  }

  /** Returns a truncated description of each command in a batch. An undecodable batch counts as one command. */
  describeEach(payload: Uint8Array): readonly string[] {
    try {
      return this.batches.commands.decodeAll(payload).map((command) => this.#batchExecutor.textOf(command, MAX_COMMAND_CHARACTERS));
    } catch {
      return [this.describe(payload)];
    }
  }

  /**
   * Executes the next batch on a copy of the state, skipping the commands in `passedOver`, and returns the indexes of the other commands
   * that throw. Returns undefined if the state cannot be copied. Errors during copying propagate.
   */
  tryOnCopy(entry: Entry, passedOver: ReadonlySet<number>): readonly number[] | undefined {
    const copy = this.machine.onDisk === undefined ? this.another?.() : undefined;
    if (copy === undefined) return undefined;
    copy.restore(this.snapshot());
    const outcome = copy.execute(entry, passedOver);
    return outcome?.outcome === 'threw' ? outcome.threw.map(({ command }) => command) : [];
  }

  /** Compares this replica's state with that of a replica that has executed the same slots. */
  likenessTo(other: Replica): StateComparison {
    return compareStates(this.machine, other.machine);
  }

  /**
   * Returns a function that builds a new replica by replaying the last commands on a copy of the state before them. Returns undefined if
   * there is no copy, or if no further state machine can be created.
   */
  repeated(): (() => Replica) | undefined {
    const { another } = this;
    const repeat = this.#batchExecutor.history.repeated();
    if (another === undefined || repeat === undefined) return undefined;
    return () => {
      const other = another();
      repeat(other.#batchExecutor.history);
      return other;
    };
  }

  /** The names of the most recent named queries. */
  get queries(): readonly string[] {
    return this.#queries.names;
  }

  /** The active version of the state machine. `newestVersion` is the newest that this program supports. */
  get version(): number {
    return this.machine.versions?.inForce ?? 1;
  }
  get newestVersion(): number {
    return this.machine.versions?.known.at(-1) ?? 1;
  }

  get engine(): string | undefined {
    return this.machine.engine;
  }

  get writeTurn(): WriteTurnStatus | undefined {
    return this.machine.writeTurn?.();
  }

  /** Present if the state machine has opted into automatic repair. */
  get repair(): Omit<StateRepair, 'setAside'> | undefined {
    return this.machine.repair;
  }

  /** Declares the state wrong, until a snapshot replaces it. */
  setAside(): void {
    this.#timesSetAside++;
    this.machine.repair?.setAside();
  }

  /** Number of calls of `setAside`. A snapshot that was taken before the last one must not be served. */
  get timesSetAside(): number {
    return this.#timesSetAside;
  }

  get waitsForOperator(): boolean {
    return this.machine.versions?.waits === true;
  }

  /**
   * Dry-runs the migration to the newest version on a copy of the current state, and propagates its error. It takes as long as the real
   * migration.
   */
  tryNewestVersion(): void {
    this.machine.versions?.tryNewest();
  }

  /** The replica's bookkeeping, for diagnostics and invariant checkers. */
  get remembered(): ReplicaMetadata {
    const { format, ballot, membership } = this;
    return { format, ballot, membership, sessions: this.#sessions.remembered };
  }

  /** Returns true if replies to this session's client may include the log time. */
  isToldTime(session: number): boolean {
    return this.format >= 2 && this.#sessions.isMarked(session);
  }

  /** The log time at which the state machine needs a tick, if any. */
  get deadline(): number | undefined {
    const deadline = this.machine.deadline?.();
    // A deadline in the past means that `advance` did only part of the due work, to avoid blocking.
    return deadline !== undefined && deadline <= this.time ? this.time + ADVANCE_RESUME_DELAY_MS : deadline;
  }

  /**
   * Executes slot `next` and returns its outcome, or undefined if no caller waits for one. `passedOver` holds the indexes of commands to
   * skip. Throws `ApplyError`.
   */
  execute(entry: Entry, passedOver?: ReadonlySet<number>): SlotOutcome | RolledBackBatch | undefined {
    const index = this.next;
    this.#digests.before(index);
    const rules = this.format >= EXACT_FORMAT ? 'exact' : 'as released';
    this.#batchExecutor.history.prepare(rules);
    const before = this.time;
    this.#advance(index, this.format >= TRACKED_FORMAT && isSuperseded(entry, this.ballot) ? before : entry.time);
    this.goTo(index + 1, this.time);
    switch (entry.type) {
      case EntryType.Open:
        if (this.#isLate(entry)) return LATE;
        return { outcome: 'opened', session: this.#sessions.open(nonceOf(entry.payload), index) };
      case EntryType.Batch: {
        if (passedOver !== undefined) this.passed.add(index);
        if (this.#sessions.isUnused) this.#batchExecutor.history.prepareInitial();
        const found = this.#sessions.admit(entry.session, entry.seq, entry.floor);
        // end: it has not happened
        if (found.status === 'executed') return { outcome: 'executed', results: found.result, repeated: true };
        if (found.status !== 'execute') return { outcome: found.status };
        // execute: it is not too late
        if (this.#isLate(entry)) return LATE;
        const done = this.#batchExecutor.execute(entry.payload, { index, time: this.time }, passedOver, rules);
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
        this.#batchExecutor.history.follow(this.format);
        this.#putInForce(versionOf(entry) ?? 1, index);
        return undefined;
      default:
        return undefined;
    }
  }

  query(bytes: Uint8Array): Outcome {
    const version = answerVersionQuery(bytes, this.machine);
    if (version !== undefined) return { ok: true, bytes: version };
    try {
      if (this.#batchExecutor.isTooNew(this.codecs.query, bytes)) return refusal(UNDECODABLE_QUERY);
      const query = this.codecs.query.decode(bytes);
      this.#queries.asked(query);
      const answer = this.machine.query(query);
      if (this.format < EXACT_FORMAT || isPreservedByCodec(this.codecs.answer, answer))
        return { ok: true, bytes: this.codecs.answer.encode(answer) };
      return exactOutcome(answer, () => `the query ${describeValue(query)}`, 'Nothing happened', this.#batchExecutor.onlyExactResults);
    } catch (error) {
      return refusal(error);
    }
  }

  /** True if taking a snapshot costs negligible time. */
  get isSmall(): boolean {
    return this.#batchExecutor.history.isSmall;
  }

  /**
   * True if copying the state in memory costs negligible time. `isSmall` does not imply this, because an on-disk state of any size is saved
   * quickly.
   */
  get isCopied(): boolean {
    return this.isSmall && (this.bytesOnDisk ?? 0) <= MAX_EAGER_COPY_BYTES;
  }

  /** Returns a snapshot of the state after slot `next - 1`. Later slots do not affect it. */
  snapshot(): Iterable<Uint8Array> {
    const { history } = this.#batchExecutor;
    return this.#written(history.since, history.snapshot());
  }

  /**
   * Like `snapshot`, but includes any changes made by queries. `snapshot` lacks them if it consists of an earlier copy plus commands to
   * replay.
   */
  asItIs(): Iterable<Uint8Array> {
    return this.#written(undefined, this.machine.snapshot());
  }

  /**
   * Returns the checkpoint that restores this node to slot `next`: the state, or a reference to it on disk. It is valid only in this node's
   * own storage.
   */
  checkpoint(): Iterable<Uint8Array> {
    const { onDisk } = this.machine;
    return onDisk === undefined ? this.snapshot() : this.#written(undefined, onDisk.checkpoint());
  }

  /** The sync operation that must complete before a checkpoint is written. Undefined if none is needed. */
  get syncing(): (() => ObservableInput<unknown>) | undefined {
    const { onDisk } = this.machine;
    return onDisk?.sync?.bind(onDisk);
  }

  /** Notifies an on-disk state that the last checkpoint is durable. */
  saved(): void {
    this.machine.onDisk?.saved();
  }

  /** True if `execute` would currently block on disk I/O. */
  get isBusy(): boolean {
    return this.machine.onDisk?.isBusy?.() === true;
  }

  /** Size in bytes of an on-disk state. Undefined if the state is in memory. */
  get bytesOnDisk(): number | undefined {
    return this.machine.onDisk?.bytes();
  }

  #written(since: Uint8Array | undefined, machine: Iterable<Uint8Array>): Iterable<Uint8Array> {
    const head = encodeSnapshotHeader({ ...this.inHead, sessions: this.#sessions.snapshot(), changes: this.changes.saved(), since });
    const isOnDisk = this.machine.onDisk !== undefined;
    return (function* () {
      let isWanted = false;
      try {
        yield head;
        isWanted = true;
      } finally {
        // Close the unread iterator, because an on-disk state may hold resources open for it.
        if (!isWanted && isOnDisk) machine[Symbol.iterator]().return?.();
      }
      yield* machine;
    })();
  }

  /** Replaces the state with one produced by `snapshot`. Throws `MalformedError`. */
  restore(pieces: Iterable<Uint8Array>): void {
    const iterator = pieces[Symbol.iterator]();
    const head = iterator.next();
    if (head.done) throw new MalformedError('an empty snapshot');
    const begin = this.#readHead(head.value);
    this.#batchExecutor.history.restore({ [Symbol.iterator]: () => iterator });
    begin();
  }

  /** Like `restore`, but takes the snapshot one chunk at a time. */
  restoring(): Restoring {
    const state = this.#batchExecutor.history.restoring();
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

  /**
   * Parses the snapshot header, which is the first chunk and covers everything but the state machine. Returns a function that applies the
   * header once the machine's state is restored.
   */
  #readHead(piece: Uint8Array): () => void {
    const head = decodeSnapshotHeader(piece);
    return () => {
      this.#batchExecutor.history.follow(head.format);
      if (head.since !== undefined) this.#batchExecutor.history.goOn(head.since);
      this.#sessions.restore(head.sessions);
      this.changes.restore(head.next, head.changes);
      this.#digests.restored();
      this.restoreLog(head);
    };
  }

  /**
   * Returns true if the entry is too late to take effect: it was abandoned, or it is past the deadline after which its client was informed
   * that the outcome is unknown.
   */
  #isLate(entry: Entry): boolean {
    return (entry.until !== undefined && this.time > entry.until) || this.isGivenUp(entry, this.#sessions.size > 0);
  }

  /** Migrates the state machine to `version`. Versions never decrease, so a lower one is ignored. */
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
        `"migrate" threw at slot ${index}, where version ${version} of your state machine begins: ${formatThrown(cause)} Every replica stops there, and again after a restart, until it does not throw`,
        { cause },
      );
    }
    this.#batchExecutor.history.add({ payload: undefined, at, passedOver: undefined, version });
  }

  #advance(index: number, time: number): void {
    if (time > this.time) this.goTo(index, time);
    const { machine } = this;
    const deadline = machine.deadline?.();
    if (deadline === undefined || deadline > this.time) return;
    try {
      machine.advance?.(this.time);
      this.#batchExecutor.history.add({ payload: undefined, at: { index, time: this.time }, passedOver: undefined });
    } catch (cause) {
      const where = `the state machine threw while log time advanced at slot ${index}: ${formatThrown(cause)}`;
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

/** Converts a nonce to the hex string by which it is stored and compared. */
const nonceOf = (payload: Uint8Array): string => {
  let text = '';
  for (const byte of payload.subarray(0, 32)) text += byte.toString(16).padStart(2, '0');
  return text;
};

const refusal = (error: unknown): Outcome => ({ ok: false, bytes: utf8.encode(error instanceof Error ? error.message : String(error)) });
