import type { ObservableInput } from 'rxjs';
import { MalformedError } from '../encoding/byte-reader-writer.js';
import { digestBytes, extendDigest } from '../encoding/digest.js';
import { StorageError } from '../errors.js';
import { ApplyError, type CommandFailure, formatThrown } from './apply-errors.js';
import { lengthPrefixed } from './codec.js';
import { describeBatch, describeCommand } from './describe-commands.js';
import { type Digest, Digests } from './divergence/periodic-digests.js';
import { RecentQueries } from './divergence/recent-queries.js';
import type { StateRepair } from './divergence/repair-hook-interfaces.js';
import { ResultDigestLog, type ResultDigests } from './divergence/result-digests.js';
import type { SlotDigest } from './divergence/slot-digest.js';
import { compareStates, type StateComparison } from './divergence/state-comparison.js';
import type { BatchOutcome, CommandBatches, Executor, ExecutorParts } from './executor.js';
import { ReplicaHealth } from './health/replica-health.js';
import { checkLogStart } from './initial-snapshot.js';
import { executorFor, executorOfCall } from './legacy/executor-selection.js';
import { type FormatRules, rulesOfFormat } from './legacy/format-rules.js';
import { impliesCapability } from './legacy/peer-capabilities.js';
import { type Outcome, replicatedSizeOf } from './log/batch-encoding.js';
import { ChangeLog } from './log/change-feed-buffer.js';
import { type Entry, EntryType, isSuperseded, versionOf } from './log/entry.js';
import { migrationMarker } from './log/executed-batch-codec.js';
import { InitialStateAssembler } from './log/initial-state.js';
import { LogState } from './log/log-state.js';
import type { Membership } from './log/membership-types-and-codecs.js';
import { DEFAULT_SESSION_LIMITS, type SessionLimits, type SessionSummary, SessionTable } from './log/sessions.js';
import { decodeSnapshotHeader, encodeSnapshotHeader } from './log/snapshot-header.js';
import { MAX_EAGER_COPY_BYTES, RollbackLog } from './rollback-log.js';
import type { Restoring, StateMachine, StateMachineCodecs, WriteTurnStatus } from './state-machine.js';
import { answerVersionQuery, checkKnown, digestOf, unwrapManagedState } from './versioned-machine.js';

/** The outcome of a slot, for the proposer that waits for it. */
export type SlotOutcome =
  | { readonly outcome: 'opened'; readonly session: number }
  /**
   * The batch was executed, with these results. `repeated` is true for a retry of a batch that an earlier slot had already executed. `threw`
   * lists the commands whose result is their error.
   */
  | { readonly outcome: 'executed'; readonly results: Uint8Array; readonly repeated: boolean; readonly threw?: readonly CommandFailure[] }
  | { readonly outcome: 'stale' | 'no session' | 'too many outstanding' }
  /**
   * The entry had no effect, because it came after its deadline or after a later leader had started. If it is a batch, it was not executed
   * in an earlier slot either.
   */
  | { readonly outcome: 'late' };

/**
 * The outcome of a batch in which the state machine threw for some commands; the state was rolled back. The batch must be executed again
 * once the decision to skip these commands has been made.
 */
export interface RolledBackBatch {
  readonly outcome: 'threw';
  readonly threw: readonly CommandFailure[];
}

/** A replica's state other than that of its state machine. */
export interface ReplicaMetadata {
  readonly format: number;
  /**
   * The ballot of the current leader according to the executed log, as set by that leader's first entry (barrier). Proposals of earlier
   * leaders have no effect.
   */
  readonly ballot: string | undefined;
  readonly membership: Membership | undefined;
  readonly sessions: readonly SessionSummary[];
}

const LATE: SlotOutcome = { outcome: 'late' };

/** Delay in ms of log time before the state machine's `advance` is called again, if it left some of its due timed work unfinished. */
const ADVANCE_RESUME_DELAY_MS = 10;

const MAX_COMMAND_CHARACTERS = 200;
const MAX_U32 = 2 ** 32 - 1;

const utf8 = new TextEncoder();

/**
 * Executes a decided log slot by slot. It drives the state machine and the sessions that provide exactly-once execution. State that follows
 * from the log only is in `LogState`. A replica counts no votes: the caller of `execute` must pass only decided slots, in order.
 */
export class Replica extends LogState {
  readonly initial = new InitialStateAssembler();
  readonly #sessions: SessionTable;
  readonly #digests = new Digests(() => digestOf(this.machine));
  readonly #resultDigests = new ResultDigestLog();
  readonly #parts: ExecutorParts;
  readonly #history: RollbackLog;
  #executor: Executor;
  #rules = rulesOfFormat(this.format);
  /** The outcome of the batch in the slot that is being executed. */
  #batch: BatchOutcome | undefined;
  #lastDigest: SlotDigest | undefined;
  readonly #queries = new RecentQueries();
  readonly health: ReplicaHealth = new ReplicaHealth(this);
  #timesSetAside = 0;

  constructor(
    private readonly machine: StateMachine,
    codecs: StateMachineCodecs,
    limits: SessionLimits = DEFAULT_SESSION_LIMITS,
    readonly resultBytes = Number.POSITIVE_INFINITY,
    private readonly batches: CommandBatches = { commands: lengthPrefixed(codecs.command), results: lengthPrefixed(codecs.result) },
    /** The most recently executed batches. */
    readonly changes = new ChangeLog(),
    /** Creates a fresh replica of the same kind, for trial runs. Absent if no further state machine can be created. */
    readonly another?: () => Replica,
  ) {
    super();
    this.#sessions = new SessionTable(limits, replicatedSizeOf);
    this.#history = new RollbackLog(machine, (payload, call) => executorOfCall(call, this.#parts).replay(payload, call));
    this.#parts = { machine, codecs, batches, resultBytes, history: this.#history };
    this.#history.setFormat(this.format);
    this.#executor = executorFor(this.format, this.#parts);
  }

  /** The execution rules of the log's current format. */
  get rules(): FormatRules {
    return this.#rules;
  }

  /** The digest of the last slot that `execute` completed. */
  get lastDigest(): SlotDigest {
    return this.#lastDigest as SlotDigest;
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
  takeResultDigests(): ResultDigests {
    return this.#resultDigests.take(this.next, digestOf(this.machine) ?? '');
  }

  /** Discards all digests for the comparison with other replicas, because they stem from a state that was replaced. */
  discardResultDigests(): void {
    this.#resultDigests.clear(this.next);
  }

  /** Excludes the slots that were already compared from the next comparison after a membership change. */
  discardReportedDigests(): void {
    this.#resultDigests.discardReported();
  }

  /**
   * Returns a digest of the state changes since the previous call. Undefined if writes are not tracked, or if the state is on disk, where a
   * replay may not repeat the writes.
   */
  #takeWriteDigest(): number | undefined {
    const digest = this.machine.onDisk === undefined ? this.machine.takeWriteDigest?.() : undefined;
    return digest === undefined ? undefined : digest >>> 0;
  }

  /** Rolls back uncommitted changes to an on-disk state, because the node is stopping and the last slot must not persist. */
  discardUncommitted(): void {
    this.machine.onDisk?.discard?.();
  }

  /** Returns a truncated, human-readable description of a batch, or of one command in it. */
  describe(payload: Uint8Array, command?: number): string {
    return describeBatch(this.#parts, payload, command);
  }

  /** Returns a truncated description of each command in a batch. An undecodable batch counts as one command. */
  describeEach(payload: Uint8Array): readonly string[] {
    try {
      return this.batches.commands.decodeAll(payload).map((command) => describeCommand(this.#parts, command, MAX_COMMAND_CHARACTERS));
    } catch {
      return [this.describe(payload)];
    }
  }

  /**
   * Executes the next batch on a copy of the state, leaving out the commands in `skipped`, and returns the indexes of the other commands
   * that throw. Returns undefined if the state cannot be copied. Errors during copying propagate.
   */
  tryOnCopy(entry: Entry, skipped: ReadonlySet<number>): readonly number[] | undefined {
    const copy = this.machine.onDisk === undefined ? this.another?.() : undefined;
    if (copy === undefined) return undefined;
    copy.restore(this.snapshot());
    const outcome = copy.execute(entry, skipped);
    return outcome?.outcome === 'threw' ? outcome.threw.map(({ command }) => command) : [];
  }

  /** Compares this replica's state with that of a replica that has executed the same slots. */
  compareWith(other: Replica): StateComparison {
    return compareStates(this.machine, other.machine);
  }

  /**
   * Returns a function that builds a new replica by replaying the last commands on a copy of the state before them. Returns undefined if
   * there is no copy, or if no further state machine can be created.
   */
  prepareReplay(): (() => Replica) | undefined {
    const { another: createReplica } = this;
    const replay = this.#history.prepareReplay();
    if (createReplica === undefined || replay === undefined) return undefined;
    return () => {
      const other = createReplica();
      replay(other.#history);
      return other;
    };
  }

  /** The names of the last queries that this replica ran. A divergence report lists them, because a query may have changed the state. */
  get queries(): readonly string[] {
    return this.#queries.names;
  }

  /** The active version of the state machine. */
  get version(): number {
    return this.machine.versions?.inForce ?? 1;
  }
  /** The oldest version of the state machine that this program supports. */
  get oldestVersion(): number {
    return this.machine.versions?.known[0] ?? 1;
  }
  /** True if the state machine was defined with `replicated` or `state`. */
  get isValue(): boolean {
    return unwrapManagedState(this.machine) !== undefined;
  }
  /** The newest version of the state machine that this program supports. */
  get newestVersion(): number {
    return this.machine.versions?.known.at(-1) ?? 1;
  }

  get engine(): string | undefined {
    return this.machine.engine;
  }

  get writeTurn(): WriteTurnStatus | undefined {
    return this.machine.writeTurn?.();
  }

  get verification(): StateMachine['verification'] {
    return this.machine.verification;
  }

  /**
   * The state machine's hooks for replacing a diverged state with another node's snapshot. Undefined unless it has opted into automatic
   * repair.
   */
  get repair(): Omit<StateRepair, 'setAside'> | undefined {
    return this.machine.repair;
  }

  /** Marks this replica's state as diverged from the majority's, until a snapshot from another node replaces it. */
  setAside(): void {
    this.#timesSetAside++;
    this.machine.repair?.setAside();
  }

  /**
   * Number of times that the state was marked as diverged (`setAside`). A snapshot taken before the last time must not be served to other
   * nodes.
   */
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
  get metadata(): ReplicaMetadata {
    const { format, ballot, membership } = this;
    return { format, ballot, membership, sessions: this.#sessions.summaries };
  }

  /** Returns true if replies to this session's client may include the log time. */
  acceptsLogTime(session: number): boolean {
    return impliesCapability(this.format, 'logTimeInReplies') && this.#sessions.acceptsLogTime(session);
  }

  /**
   * The log time at which the state machine next has timed work, if any. A log entry must then advance the time, even if no command
   * arrives.
   */
  get deadline(): number | undefined {
    const deadline = this.machine.deadline?.();
    // A deadline in the past means that `advance` did only part of the due work, to avoid blocking.
    return deadline !== undefined && deadline <= this.time ? this.time + ADVANCE_RESUME_DELAY_MS : deadline;
  }

  /**
   * Executes slot `next` and returns its outcome, or undefined if no caller waits for one. `skipped` holds the indexes of commands to skip.
   * Throws `ApplyError`.
   */
  execute(entry: Entry, skipped?: ReadonlySet<number>): SlotOutcome | RolledBackBatch | undefined {
    const slot = this.next;
    // Discard the digest of earlier writes, which stem from a restore or from an execution that was rolled back.
    this.#takeWriteDigest();
    this.#batch = undefined;
    const outcome = this.#executeEntry(entry, skipped);
    if (outcome?.outcome !== 'threw') this.#recordDigest(slot, skipped !== undefined);
    return outcome;
  }

  #recordDigest(slot: number, isPartial: boolean): void {
    const { digested, compared } = this.#batch ?? {};
    const results = digested === undefined ? 0 : digestBytes(digested) || 1;
    const reported = this.#takeWriteDigest();
    const writes = this.verification?.slotDigest(slot) ?? reported;
    const maxResultBytes = Math.min(this.resultBytes, MAX_U32);
    this.#lastDigest = { slot, results, resultBytes: digested?.length ?? 0, maxResultBytes, writes, isPartial };
    const comparedResults = compared === undefined ? results : digestBytes(compared) || 1;
    const comparedWrites = this.#rules.comparesWrites ? reported : undefined;
    this.#resultDigests.executed(slot, comparedResults, comparedWrites);
    if (results !== 0) this.#digests.addResults(comparedWrites ? extendDigest(comparedResults, comparedWrites) : comparedResults);
  }

  #executeEntry(entry: Entry, skipped: ReadonlySet<number> | undefined): SlotOutcome | RolledBackBatch | undefined {
    const index = this.next;
    if (this.format === 1) checkLogStart(this.machine, entry);
    this.#digests.beforeSlot(index);
    this.#executor.prepare();
    const previousTime = this.time;
    this.#advanceTime(index, this.#rules.ignoresSupersededTime && isSuperseded(entry, this.ballot) ? previousTime : entry.time);
    this.advanceTo(index + 1, this.time);
    switch (entry.type) {
      case EntryType.Open:
        if (this.#isLate(entry) || this.initial.isIncomplete) return LATE;
        return { outcome: 'opened', session: this.#sessions.open(nonceOf(entry.payload), index) };
      case EntryType.Batch: {
        if (skipped !== undefined) this.passed.add(index);
        if (!this.#rules.recordsInitialState && this.#sessions.isUnused) this.#history.prepareInitial();
        const admission = this.#sessions.admit(entry.session, entry.seq, entry.floor);
        // Detect a retry before checking lateness, so that a batch that was already executed is never reported as having had no effect.
        // Spec rule "end: it has not happened"
        if (admission.status === 'executed') return { outcome: 'executed', results: admission.result, repeated: true };
        if (admission.status !== 'execute') return { outcome: admission.status };
        // A batch has no effect if its deadline has passed, or if a later leader started without it.
        // Spec rule "execute: it is not too late"
        if (this.#isLate(entry)) return LATE;
        let execution: ReturnType<Executor['execute']>;
        try {
          execution = this.#executor.execute(entry.payload, { index, time: this.time }, skipped);
        } catch (error) {
          if (this.stallReason !== undefined) this.advanceTo(index, previousTime);
          throw error;
        }
        if (!('results' in execution)) {
          this.advanceTo(index, previousTime);
          const commands = this.batches.commands.decodeAll(entry.payload);
          const descriptionOf = ({ command }: CommandFailure): string => describeCommand(this.#parts, commands[command]);
          return { outcome: 'threw', threw: execution.map((one) => ({ ...one, what: one.what ?? descriptionOf(one) })) };
        }
        const { results, threw } = execution;
        this.#batch = execution;
        this.#sessions.executed(entry.session, entry.seq, results, true);
        this.changes.add({ slot: index, time: this.time, commands: entry.payload, results });
        return { outcome: 'executed', results, repeated: false, ...(threw && { threw }) };
      }
      case EntryType.Tick: {
        const verdict = this.verdictIn(entry);
        if (verdict?.commands.length === 0) this.passed.uphold(verdict.slot);
        return entry.payload.length > 0 && this.#isLate(entry) ? LATE : undefined;
      }
      case EntryType.Barrier:
      case EntryType.Members:
      case EntryType.Settled:
        if (this.#isLate(entry)) return LATE;
        this.#executeControlEntry(entry, index);
        // A new member has received no reports so far, and its own were not compared.
        if (entry.type !== EntryType.Barrier) this.#resultDigests.rewind();
        return undefined;
      default:
        return undefined;
    }
  }

  /** Executes an entry that may change the leader, the members, the format or the version, or hold a part of the initial state. */
  #executeControlEntry(entry: Entry, index: number): void {
    const { recordsInitialState } = this.#rules;
    const needsInitial = this.initial.isIncomplete || (this.format === 1 && this.#sessions.size === 0);
    this.follow(entry, index);
    this.#setFormat(this.format);
    const chunks = needsInitial ? this.initial.add(entry) : undefined;
    if (this.initial.isIncomplete) return;
    if (chunks !== undefined) {
      this.#history.restore(chunks);
      this.#setFormat(this.format);
    } else if (!recordsInitialState && this.#rules.recordsInitialState && this.#sessions.isUnused) this.#history.prepareInitial();
    this.#activateVersion(versionOf(entry) ?? 1, index);
  }

  query(bytes: Uint8Array): Outcome {
    const version = answerVersionQuery(bytes, this.machine);
    if (version !== undefined) return { ok: true, bytes: version };
    try {
      return this.#executor.query(bytes, this.#recordQuery);
    } catch (error) {
      return refusal(error);
    }
  }

  readonly #recordQuery = (query: unknown): void => this.#queries.record(query);

  /** True if taking a snapshot costs negligible time. */
  get isSmall(): boolean {
    return this.#history.isSmall;
  }

  /**
   * True if copying the state in memory costs negligible time. `isSmall` does not imply this, because an on-disk state of any size is saved
   * quickly.
   */
  get isCheapToCopy(): boolean {
    return this.isSmall && (this.bytesOnDisk ?? 0) <= MAX_EAGER_COPY_BYTES;
  }

  /** Returns a snapshot of the state after slot `next - 1`. Later slots do not affect it. */
  snapshot(): Iterable<Uint8Array> {
    const { since, chunks } = this.#executor.snapshot();
    return this.#withHeader(since, chunks);
  }

  /**
   * Returns a snapshot of the state exactly as it is in memory, including any changes that queries wrongly made. `snapshot` can lack those,
   * since it may consist of an earlier copy plus commands to replay.
   */
  snapshotOfLiveState(): Iterable<Uint8Array> {
    return this.#withHeader(undefined, this.machine.snapshot());
  }

  /**
   * Returns the checkpoint that restores this node to slot `next`: the state, or a reference to it on disk. It is valid only in this node's
   * own storage.
   */
  checkpoint(): Iterable<Uint8Array> {
    const { onDisk } = this.machine;
    return onDisk === undefined ? this.snapshot() : this.#withHeader(undefined, onDisk.checkpoint());
  }

  /**
   * The function that flushes an on-disk state machine, which must complete before a checkpoint is written. Undefined if none is needed.
   */
  get checkpointSync(): (() => ObservableInput<unknown>) | undefined {
    const { onDisk } = this.machine;
    return onDisk?.sync?.bind(onDisk);
  }

  /** Notifies an on-disk state that the last checkpoint is durable. */
  onCheckpointDurable(): void {
    this.machine.onDisk?.saved();
  }

  /** True if `execute` would currently block on disk I/O. */
  get isBusy(): boolean {
    return this.machine.onDisk?.isBusy?.() === true;
  }

  /** The reason why an on-disk state cannot execute commands for now, if any. A batch that failed meanwhile is still the next slot. */
  get stallReason(): string | undefined {
    return this.machine.onDisk?.stalled?.();
  }

  /** Size in bytes of an on-disk state. Undefined if the state is in memory. */
  get bytesOnDisk(): number | undefined {
    return this.machine.onDisk?.bytes();
  }

  #withHeader(since: Uint8Array | undefined, machineChunks: Iterable<Uint8Array>): Iterable<Uint8Array> {
    const header = encodeSnapshotHeader({
      ...this.headerFields,
      sessions: this.#sessions.snapshot(),
      changes: this.changes.encode(),
      since,
      initial: this.initial.encode(),
    });
    const isOnDisk = this.machine.onDisk !== undefined;
    return (function* () {
      let isHeaderConsumed = false;
      try {
        yield header;
        isHeaderConsumed = true;
      } finally {
        // Close the unread iterator, because an on-disk state may hold resources open for it.
        if (!isHeaderConsumed && isOnDisk) machineChunks[Symbol.iterator]().return?.();
      }
      yield* machineChunks;
    })();
  }

  /**
   * Replaces the replica's whole state, including its sessions and log position, with the output of `snapshot`. Throws `MalformedError`.
   */
  restore(chunks: Iterable<Uint8Array>): void {
    const iterator = chunks[Symbol.iterator]();
    const head = iterator.next();
    if (head.done) throw new MalformedError('the snapshot is empty');
    const applyHeader = this.#parseHeader(head.value);
    this.#history.restore({ [Symbol.iterator]: () => iterator });
    applyHeader();
  }

  /** Like `restore`, but takes the snapshot one chunk at a time. */
  restoring(): Restoring {
    const state = this.#history.restoring();
    let applyHeader: (() => void) | undefined;
    return {
      add: (chunk) => {
        if (applyHeader === undefined) applyHeader = this.#parseHeader(chunk);
        else state.add(chunk);
      },
      finish: () => {
        if (applyHeader === undefined) throw new MalformedError('the snapshot is empty');
        state.finish();
        applyHeader();
      },
    };
  }

  /**
   * Parses the snapshot header, which is the first chunk and covers everything but the state machine. Returns a function that applies the
   * header once the machine's state is restored.
   */
  #parseHeader(chunk: Uint8Array): () => void {
    const head = decodeSnapshotHeader(chunk);
    return () => {
      this.#setFormat(head.format);
      if (head.since !== undefined) this.#executor.replaySince?.(head.since);
      this.#sessions.restore(head.sessions);
      this.changes.restore(head.next, head.changes);
      this.initial.restore(head.initial);
      this.#digests.reset();
      this.restoreLog(head);
    };
  }

  #setFormat(format: number): void {
    this.#history.setFormat(format);
    this.#executor = executorFor(format, this.#parts);
    this.#rules = rulesOfFormat(format);
  }

  /**
   * Returns true if the entry is too late to take effect: a later leader started without it, or it is past the deadline after which its
   * client was informed that the outcome is unknown.
   */
  #isLate(entry: Entry): boolean {
    return (entry.until !== undefined && this.time > entry.until) || this.isAbandoned(entry, this.#sessions.size > 0);
  }

  /** Migrates the state machine to `version`. Versions never decrease, so a lower one is ignored. */
  #activateVersion(version: number, index: number): void {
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
    this.#history.add({ payload: undefined, at, passedOver: undefined, version });
    if (this.version === version) this.changes.add(migrationMarker(index, this.time));
  }

  #advanceTime(index: number, time: number): void {
    if (time > this.time) this.advanceTo(index, time);
    const { machine } = this;
    const deadline = machine.deadline?.();
    if (deadline === undefined || deadline > this.time) return;
    try {
      machine.advance?.(this.time);
      this.#history.add({ payload: undefined, at: { index, time: this.time }, passedOver: undefined });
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
