import { applyEffects } from './drafts/apply-effects.js';
import { needsLegacyState } from './format-rules.js';
import type { MachineCall } from './machine-call.js';
import { restoringOf } from './machine-forwarding.js';
import type { IncrementalRestore, StateMachine } from './state-machine.js';
import { checkState, unwrapManagedState } from './versioned-machine.js';

/**
 * Max size in bytes of a state that is copied periodically, so that a command that throws can be rolled back. A larger state is copied only
 * while it is written to a snapshot anyway.
 */
export const MAX_EAGER_COPY_BYTES = 1024 * 1024;
/** Max size in bytes of a state of which a copy is kept for rolling back a command that throws. */
const MAX_COPY_BYTES = 32 * 1024 * 1024;
/** How often the state is copied for rollback: after commands totalling `bytes` plus `times` × the size of the last copy. */
export interface CopyInterval {
  readonly bytes: number;
  readonly times: number;
}
/** The usual interval, which keeps the cost of copying negligible. */
const COPY_INTERVAL: CopyInterval = { bytes: 256 * 1024, times: 16 };
/** Approximate memory overhead of a call in bytes, beyond its commands. */
const CALL_OVERHEAD_BYTES = 256;
/** Max total size in bytes of the state machine calls that are retained for replay in a rollback. */
const MAX_RETAINED_BYTES = 128 * 1024 * 1024;
/**
 * If a rollback has to replay more calls than this, a new copy is taken, because a caller that makes the machine throw once often does so
 * again.
 */
const RECOPY_AFTER_CALLS = 16;

/**
 * Rollback log of a state machine: an earlier copy of its state, plus the calls made since. Restoring the copy and replaying the calls
 * recovers the state before a command that threw. The machine's state must be read and replaced only through this object.
 *
 * A replicated value rolls back with its undo log instead. A copy of it is kept only while it is small, which is how `isSmall` is measured. A
 * wrapper around such a value may have its own state, and so keeps its copy.
 *
 * State that lives on disk is never copied.
 */
export class RollbackLog implements Pick<StateMachine, 'snapshot' | 'restore'> {
  #copy: readonly Uint8Array[] | undefined;
  /**
   * The state machine calls executed since the state was last copied, which a rollback replays. Empty unless a copy exists or is being
   * made.
   */
  #calls: MachineCall[] = [];
  #isRecording = false;
  /** The sequence number of the first state machine call in `#calls`, or of the next call if `#calls` is empty. */
  #firstCallNumber = 0;
  #bytes = 0;
  /** The total size in bytes of the recorded calls at which the state is copied again. Infinite while periodic copying is off. */
  #nextCopyAtBytes = 0;
  /** The sequence number of the current slot's first state machine call. */
  #slotStart = 0;
  #pinned: CopyInterval | undefined;
  #format = 1;

  /**
   * `replayCommands` executes the encoded commands of a recorded call on `machine` again, after an earlier copy of the state was restored.
   */
  constructor(
    private readonly machine: StateMachine,
    private readonly replayCommands: (payload: Uint8Array, call: MachineCall) => void,
  ) {}

  /** True if the state was small enough, when last copied, to be copied periodically (`MAX_EAGER_COPY_BYTES`). */
  get isSmall(): boolean {
    return this.#nextCopyAtBytes < Number.POSITIVE_INFINITY;
  }

  get format(): number {
    return this.#format;
  }

  /** Switches to the log format that applies from this point on. */
  setFormat(format: number): void {
    const isNowTracked = needsLegacyState(this.#format) && !needsLegacyState(format);
    this.#format = format;
    this.#applyFormat();
    const managed = unwrapManagedState(this.machine);
    if (managed?.isTracked !== true || (!isNowTracked && (this.isSmall || managed.isWrapped))) return;
    // The state's writes are now tracked and can be undone directly, so discard the copy kept for rollback. That copy is either large or
    // was made under an earlier log format.
    this.#onStateReplaced(new StateCopy(0));
    if (isNowTracked) this.#nextCopyAtBytes = 0;
  }

  /**
   * Call before the log's first command. If the log format requires another copy of the initial value, installs it and takes a new copy for
   * rollback.
   */
  prepareInitial(): void {
    if (unwrapManagedState(this.machine)?.prepareInitial() !== true) return;
    this.#onStateReplaced(new StateCopy(0));
    this.#slotStart = this.#firstCallNumber;
    this.takeCopy();
  }

  /** Call before each slot. Returns false if the state is never copied. */
  beginSlot(): boolean {
    if (this.machine.onDisk !== undefined) return false;
    this.#slotStart = this.#firstCallNumber + this.#calls.length;
    this.#applyFormat();
    return true;
  }

  get isCopyDue(): boolean {
    return this.#bytes >= this.#nextCopyAtBytes;
  }

  /** The interval set by `pin`, until the state is replaced. */
  get pinned(): CopyInterval | undefined {
    return this.#pinned;
  }

  /** Sets an interval that rollbacks do not shorten, so that all replicas copy the state at the same slots. */
  pin(interval: CopyInterval | undefined): void {
    this.#pinned = interval;
    if (interval !== undefined) this.#nextCopyAtBytes = this.#copyIntervalBytes(this.#copy);
  }

  /** The last copy of the state and the calls since, if there is a copy. */
  get base(): { readonly copy: readonly Uint8Array[]; readonly calls: readonly MachineCall[] } | undefined {
    return this.#copy && { copy: this.#copy, calls: this.#calls };
  }

  /** Records a call that the machine has executed. */
  add(call: MachineCall): void {
    if (!this.#isRecording) {
      this.#firstCallNumber++;
      return;
    }
    const dependsOnFormat = call.version !== undefined || call.declaration !== undefined || this.machine.legacyReplay !== undefined;
    this.#calls.push(dependsOnFormat ? { ...call, format: this.#format } : call);
    this.#bytes += retainedBytesOf(call);
    if (this.#bytes > MAX_RETAINED_BYTES) this.#clear();
  }

  /**
   * Drops the calls of the current slot, which will be executed again later. The next `rollback` then restores the state before that slot.
   */
  discardSlot(): void {
    this.#dropCalls(this.#slotStart - this.#firstCallNumber, this.#calls.length);
  }

  /** Rolls the machine back to its state after the last recorded call. Returns false if there is no copy to start from. */
  rollback(): boolean {
    if (this.#copy === undefined) return false;
    // Pass copies, because the machine may keep views of the chunks and mutate them.
    this.machine.restore(this.#copy.map((chunk) => chunk.slice()));
    this.#applyFormat();
    const before = this.#calls.slice(0, this.#slotStart - this.#firstCallNumber);
    const since = this.#calls.slice(before.length);
    for (const call of before) this.replay(call);
    if (before.length > RECOPY_AFTER_CALLS && this.isSmall && this.#pinned === undefined) this.takeCopy();
    for (const call of since) this.replay(call);
    return true;
  }

  /** Executes a recorded call again. */
  replay(call: MachineCall): void {
    const dependsOnFormat = call.version !== undefined || call.format !== undefined;
    if (dependsOnFormat) this.#applyFormat(call.format);
    if (call.payload !== undefined) this.replayCommands(call.payload, call);
    else if (call.effects !== undefined) applyEffects(unwrapManagedState(this.machine), call.effects, call.at.time);
    else if (call.declaration !== undefined) unwrapManagedState(this.machine)?.declare?.(call.declaration, call.at.index);
    else if (call.version === undefined) this.machine.advance?.(call.at.time);
    else this.machine.versions?.switchTo(call.version, call.at);
    if (dependsOnFormat) this.#applyFormat();
  }

  /**
   * Passes the log format to the state machine's `legacyReplay` and replicated value, if it has them. This is needed after every
   * restore, because a machine with several versions then replaces that value.
   */
  #applyFormat(format = this.#format): void {
    unwrapManagedState(this.machine)?.setFormat(format);
    this.machine.legacyReplay?.setFormat(format);
  }

  get #maxCopyBytes(): number {
    const managed = unwrapManagedState(this.machine);
    return managed?.isTracked === true && !managed.isWrapped ? MAX_EAGER_COPY_BYTES : MAX_COPY_BYTES;
  }

  /** Returns a snapshot of the machine's current state. It is also kept, as it is read, as the copy for rollbacks. */
  snapshot(): Iterable<Uint8Array> {
    if (this.machine.onDisk !== undefined) return this.machine.snapshot();
    this.#isRecording = true;
    const copy = new StateCopy(this.#maxCopyBytes);
    const end = this.#firstCallNumber + this.#calls.length;
    const chunks = copy.tee(this.machine.snapshot());
    const storeCopy = (): void => this.#storeCopy(copy, end);
    return (function* () {
      try {
        yield* chunks;
      } finally {
        storeCopy();
      }
    })();
  }

  /** Restores the machine's state. */
  restore(chunks: Iterable<Uint8Array>): void {
    if (this.machine.onDisk !== undefined) return this.machine.restore(chunks);
    const copy = new StateCopy(MAX_COPY_BYTES, (first) => checkState(this.machine, first));
    const all = copy.tee(chunks);
    // The state machine may stop reading the snapshot early. Keep it from closing the iterator, and read the remaining chunks afterwards,
    // so that the copy kept for rollback is complete.
    this.machine.restore({ [Symbol.iterator]: () => ({ next: () => all.next() }) });
    for (const _ of all);
    this.#onStateReplaced(copy);
  }

  /** Like `restore`, but takes the snapshot one chunk at a time. */
  restoring(): IncrementalRestore {
    const { machine } = this;
    const state = restoringOf(machine);
    if (machine.onDisk !== undefined) return state;
    const copy = new StateCopy(MAX_COPY_BYTES, (first) => checkState(machine, first));
    return {
      add: (chunk) => {
        copy.add(chunk);
        state.add(chunk);
      },
      finish: () => {
        state.finish();
        copy.end();
        this.#onStateReplaced(copy);
      },
    };
  }

  /** Copies the state as it is before the current slot. */
  takeCopy(): void {
    const copy = new StateCopy(this.#maxCopyBytes);
    for (const _ of copy.tee(this.machine.snapshot())) if (copy.isTooLarge) break;
    if (!copy.isComplete) this.#clear();
    this.#storeCopy(copy, this.#slotStart);
  }

  /**
   * Discards the recorded calls after the state was replaced, and keeps `copy` as the new base for rollback. The call number advances, so
   * that a snapshot of the previous state that is still being read cannot become that base.
   */
  #onStateReplaced(copy: StateCopy): void {
    this.#pinned = undefined;
    this.#clear();
    this.#firstCallNumber++;
    this.#storeCopy(copy, this.#firstCallNumber);
  }

  /** Keeps `copy` as the state from which rollbacks replay, and drops the recorded calls that it includes: those numbered below `end`. */
  #storeCopy(copy: StateCopy, end: number): void {
    // A rollback cannot start from this copy of the state if it is incomplete, or if some of the calls made after it are no longer
    // recorded.
    if (!copy.isComplete || end < this.#firstCallNumber) {
      if (this.#copy === undefined) this.#clear();
      return;
    }
    this.#isRecording = true;
    this.#copy = copy.chunks;
    this.#dropCalls(0, end - this.#firstCallNumber);
    this.#firstCallNumber = end;
    this.#nextCopyAtBytes = this.#copyIntervalBytes(copy.chunks);
  }

  #copyIntervalBytes(copy: readonly Uint8Array[] = []): number {
    const size = copy.reduce((sum, { length }) => sum + length, 0);
    const { bytes, times } = this.#pinned ?? COPY_INTERVAL;
    return size > MAX_EAGER_COPY_BYTES ? Number.POSITIVE_INFINITY : bytes + times * size;
  }

  #dropCalls(first: number, count: number): void {
    for (const call of this.#calls.splice(first, count)) this.#bytes -= retainedBytesOf(call);
  }

  /**
   * Drops the saved copy of the state and the state machine calls recorded since. Rollback is impossible until the state is copied again.
   */
  #clear(): void {
    this.#copy = undefined;
    this.#firstCallNumber += this.#calls.length;
    this.#calls = [];
    this.#isRecording = false;
    this.#bytes = 0;
    this.#nextCopyAtBytes = Number.POSITIVE_INFINITY;
  }
}

const retainedBytesOf = ({ payload, effects }: MachineCall): number =>
  CALL_OVERHEAD_BYTES + (payload?.length ?? effects?.writes.reduce((sum, { length }) => sum + length, effects.results.length) ?? 0);

/** A copy of a state, collected while its snapshot is being read. */
class StateCopy {
  chunks: Uint8Array[] = [];
  bytes = 0;
  isComplete = false;

  /** The copy is dropped if it exceeds `maxBytes`. `check` validates the snapshot's first chunk, and may throw. */
  constructor(
    private readonly maxBytes: number,
    private readonly check: (first: Uint8Array) => void = () => {},
  ) {}

  get isTooLarge(): boolean {
    return this.bytes > this.maxBytes;
  }

  add(chunk: Uint8Array): void {
    if (this.bytes === 0) this.check(chunk);
    this.bytes += chunk.length;
    if (this.isTooLarge) this.chunks = [];
    // Copy the chunk, because its consumer may keep a view of it and mutate that.
    else this.chunks.push(chunk.slice());
  }

  /** Records that the snapshot was read to its end. The copy is then complete, unless it exceeded its size limit. */
  end(): void {
    this.isComplete = !this.isTooLarge;
  }

  *tee(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
    for (const chunk of chunks) {
      this.add(chunk);
      yield chunk;
    }
    this.end();
  }
}
