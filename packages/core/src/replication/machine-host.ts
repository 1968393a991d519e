import type { ObservableInput } from 'rxjs';
import { StorageError } from '../errors.js';
import type { JobStatus } from '../status/job-status.js';
import type { WriteTurnStatus } from '../status/replica-health.js';
import { ApplyError, formatThrown } from './apply-errors.js';
import type { StateArchive } from './divergence/state-archive.js';
import type { StateRepair } from './divergence/state-repair.js';
import { hasDrafts } from './format-rules.js';
import { withInitialFormat } from './initial-snapshot.js';
import { LogState } from './log/log-state.js';
import type { LogPosition, ScratchSpace, StateMachine } from './state-machine.js';
import type { EncodedFields } from './values/initial-fields.js';
import { checkKnown, unwrapManagedState } from './versioned-machine.js';

/** Delay in ms of log time before the state machine's `advance` is called again, if it left some of its due timed work unfinished. */
const ADVANCE_RESUME_DELAY_MS = 10;

/** The part of a replica that holds its state machine, and exposes the machine's optional capabilities: versions, timers, repair and files. */
export abstract class MachineHost extends LogState {
  /** Keeps the states that repairs replace. Undefined for a replica that belongs to no node. */
  archive: StateArchive | undefined;
  #timesSetAside = 0;

  constructor(protected readonly machine: StateMachine) {
    super();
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
  /** Returns the fields of this program's `initial` that the log has not recorded, once it records any. */
  newFields(maxBytes: number): EncodedFields | undefined {
    const managed = unwrapManagedState(this.machine);
    return managed?.idempotency && managed.newFields?.(maxBytes);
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

  get jobs(): readonly JobStatus[] | undefined {
    return this.machine.jobStatuses?.();
  }

  get isObserved(): boolean {
    return this.machine.isObserved?.() === true;
  }

  /** @internal */
  get awaitedOn(): ReturnType<NonNullable<StateMachine['awaitedOn']>> {
    return this.machine.awaitedOn?.() ?? (this.machine.isObserved?.() ? 'this node' : 'no node');
  }

  /** The state machine's hooks for detecting damage and comparing its contents, if it has any. */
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
   * Dry-runs the migration to the newest version on a copy of the current state, and propagates its error. Unless it will be drafted, it
   * takes twice as long as the real migration. `initialFormat` is the format in which an empty log is expected to start.
   */
  tryNewestVersion(initialFormat = 1): void {
    const trial = (): void => this.machine.versions?.tryNewest({ index: this.next, time: this.time });
    if (this.next === 0 && hasDrafts(initialFormat)) withInitialFormat(this.machine, initialFormat, trial);
    else trial();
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

  /** Rolls back uncommitted changes to an on-disk state, because the node is stopping and the last slot must not persist. */
  discardUncommitted(): void {
    this.machine.onDisk?.discard?.();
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

  /** @internal */
  get needsCheckpoint(): boolean {
    return this.machine.onDisk?.needsCheckpoint?.() === true;
  }

  /** @internal */
  onCheckpointRequested(): void {
    this.machine.onDisk?.onCheckpointRequested?.();
  }

  /** @internal */
  get scratchSpace(): ScratchSpace | undefined {
    return this.machine.onDisk?.scratchSpace?.();
  }

  /** @internal */
  get defect(): 'damaged' | 'discarded' | undefined {
    return this.machine.onDisk?.defect?.();
  }

  /** @internal */
  makeRoomForCopy(bytes: number, isOutdated: boolean): boolean {
    return this.machine.onDisk?.makeRoomForCopy?.(bytes, isOutdated) ?? true;
  }

  /** True if `execute` would currently block on disk I/O. */
  get isBusy(): boolean {
    return this.machine.onDisk?.isBusy?.() === true;
  }

  /** The reason why an on-disk state cannot execute commands for now, if any. A batch that failed meanwhile is still the next slot. */
  get stallReason(): string | undefined {
    return this.machine.onDisk?.stalled?.();
  }

  /** False if the state is in memory. Unlike `bytesOnDisk`, it may be read after the machine has closed its files. */
  get isOnDisk(): boolean {
    const { onDisk } = this.machine;
    return onDisk !== undefined && !onDisk.isInMemory?.();
  }

  /** Size in bytes of an on-disk state. Undefined if the state is in memory. */
  get bytesOnDisk(): number | undefined {
    return this.isOnDisk ? this.machine.onDisk?.bytes() : undefined;
  }

  /** Migrates the state machine to `version`. Throws `ApplyError` or `StorageError`. */
  protected migrate(version: number, at: LogPosition): void {
    checkKnown(this.machine, `the log from slot ${at.index} on`, version);
    try {
      this.machine.versions?.switchTo(version, at);
    } catch (cause) {
      if (cause instanceof StorageError) throw cause;
      const message = `"migrate" threw at slot ${at.index}, where version ${version} of your state machine begins: ${formatThrown(cause)} Every replica stops there, and again after a restart, until it does not throw`;
      throw new ApplyError('MIGRATION_FAILED', message, { cause });
    }
  }

  /** Runs the state machine's timed work that is due at the current log time. Returns false if there is none. Throws `ApplyError`. */
  protected runDueWork(slot: number): boolean {
    const deadline = this.machine.deadline?.();
    if (deadline === undefined || deadline > this.time) return false;
    try {
      this.machine.advance?.(this.time);
      return true;
    } catch (cause) {
      const message = `the state machine threw while log time advanced at slot ${slot}: ${formatThrown(cause)} Every replica stops there, and again after a restart, until "advance" does not throw`;
      throw new ApplyError('ADVANCE_FAILED', message, { cause });
    }
  }
}
