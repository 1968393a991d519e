import type { ExecutionRules } from './execution-rules.js';
import { decodeCalls, encodeCalls } from './legacy/call-encoding.js';
import { TRACKED_FORMAT } from './log/entry.js';
import type { At, Restoring, StateMachine } from './state-machine.js';
import { checkState, unwrapManagedState } from './versions.js';

/**
 * Max size in bytes of a state that is copied whenever a copy is due. A larger state is copied only while it is written to a snapshot
 * anyway.
 */
export const MAX_EAGER_COPY_BYTES = 1024 * 1024;
/** Max size in bytes of a state of which a copy is kept. */
const MAX_COPY_BYTES = 32 * 1024 * 1024;
/**
 * A new copy is due after commands totalling `bytes` plus `times` the size of the last copy, which makes the cost of copying negligible.
 */
const COPY_INTERVAL = { bytes: 256 * 1024, times: 16 };
/**
 * The copy interval if the state is normalized with each copy. It is shorter than `COPY_INTERVAL`, because the reader of a snapshot replays all
 * commands since the copy.
 */
const NORMALIZED_COPY_INTERVAL = { bytes: 64 * 1024, times: 2 };
/** Approximate memory overhead of a call in bytes, beyond its commands. */
const CALL_OVERHEAD_BYTES = 256;
/** Max total size in bytes of the retained calls. */
const MAX_RETAINED_BYTES = 128 * 1024 * 1024;
/** Max total size in bytes of the calls that are replayed on another machine. The replay briefly blocks the node. */
const MAX_REPLAY_BYTES = 4 * 1024 * 1024;
/**
 * If a rollback has to replay more calls than this, a new copy is taken, because a caller that makes the machine throw once often does so
 * again.
 */
const RECOPY_AFTER_CALLS = 16;

/** One call to the state machine at a position in the log. */
export interface MachineCall {
  /** The encoded commands. Undefined if only the time or the version advanced. */
  readonly payload: Uint8Array | undefined;
  /** The state machine version that is active from this call on, if it changed. */
  readonly version?: number;
  readonly at: At;
  /** The indexes of the commands that threw and are skipped. */
  readonly passedOver: ReadonlySet<number> | undefined;
  /** The rules under which the commands were executed. */
  readonly rules?: ExecutionRules;
  /** The log format at the time of the call. Absent in calls read from a snapshot. */
  readonly format?: number;
}

/**
 * Rollback log of a state machine: an earlier copy of its state, plus the calls made since. Restoring the copy and replaying the calls
 * recovers the state before a command that threw. The machine's state must be read and replaced only through this object.
 *
 * A value in format 8 rolls back with its undo log instead. A copy of it is kept only while it is small, to diagnose a diverged replica. A
 * wrapper around such a value may have its own state, and so keeps its copy.
 *
 * In format 7, a value that is too large to be normalized after every slot is normalized when it is copied. This happens at the same slots
 * on every replica, even after a restart, because a snapshot consists of the last copy and the calls since.
 *
 * State that lives on disk is never copied.
 */
export class RollbackLog implements Pick<StateMachine, 'snapshot' | 'restore'> {
  #copy: readonly Uint8Array[] | undefined;
  /** The calls since the copy. Empty while no copy exists or is being made. */
  #calls: MachineCall[] = [];
  #isKept = false;
  /** The running number of the first call in `#calls`, or of the next call if `#calls` is empty. */
  #first = 0;
  #bytes = 0;
  /** The total size of calls, in bytes, at which the next copy is due. */
  #due = 0;
  /** The running number of the first call of the current slot. */
  #slot = 0;
  /** True if the state was normalized when it was last copied, and not since. */
  #isSettledThere = false;

  #format = 1;

  /** `repeat` replays the commands of a call on the machine. */
  constructor(
    private readonly machine: StateMachine,
    private readonly repeat: (payload: Uint8Array, call: MachineCall) => void,
  ) {}

  /** True if the state was small when it was last copied. */
  get isSmall(): boolean {
    return this.#due < Number.POSITIVE_INFINITY;
  }

  get format(): number {
    return this.#format;
  }

  /** Switches to the log format that applies from this point on. */
  follow(format: number): void {
    const isNowTracked = this.#format < TRACKED_FORMAT && format >= TRACKED_FORMAT;
    this.#format = format;
    this.#applyFormat();
    const held = unwrapManagedState(this.machine);
    if (held?.isTracked !== true || (!isNowTracked && (this.isSmall || held.isWrapped))) return;
    // Discard the copy, which is either large or was made under the earlier rules.
    this.#replaced(new StateCopy(0));
    if (isNowTracked) this.#due = 0;
  }

  /** Prepares the initial state. Call it before the first command of the log. */
  prepareInitial(): void {
    if (unwrapManagedState(this.machine)?.prepareInitial() !== true) return;
    this.#replaced(new StateCopy(0));
    this.#slot = this.#first;
    this.#take();
  }

  /** Takes a copy of the state if one is due. Call it before each slot, with the `rules` under which the slot will be executed. */
  prepare(rules: ExecutionRules): void {
    if (this.machine.onDisk !== undefined) return;
    this.#slot = this.#first + this.#calls.length;
    this.#applyFormat();
    const held = rules === 'exact' ? unwrapManagedState(this.machine)?.legacy : undefined;
    const isLarger = held?.isSmall === false;
    const isDue = isLarger === this.#isSettledThere ? this.#bytes >= this.#due : this.isSmall;
    if (!isDue) return;
    this.#isSettledThere = isLarger;
    if (isLarger) held?.settleHere();
    this.#take();
    if (this.isSmall) return;
    // The state is too large for periodic copies.
    this.#isSettledThere = false;
    held?.settleElsewhere();
  }

  /** Records a call that the machine has executed. */
  add(call: MachineCall): void {
    if (!this.#isKept) {
      this.#first++;
      return;
    }
    this.#calls.push(call.version === undefined ? call : { ...call, format: this.#format });
    this.#bytes += weightOf(call);
    if (this.#bytes > MAX_RETAINED_BYTES) this.#forget();
  }

  /**
   * Drops the calls of the current slot, which will be executed again later. The next `goBack` then restores the state before that slot.
   */
  leaveSlot(): void {
    this.#drop(this.#slot - this.#first, this.#calls.length);
  }

  /** Rolls the machine back to its state after the last recorded call. Returns false if there is no copy to start from. */
  goBack(): boolean {
    if (this.#copy === undefined) return false;
    // Pass copies, because the machine may keep views of the chunks and mutate them.
    this.machine.restore(this.#copy.map((piece) => piece.slice()));
    this.#applyFormat();
    const before = this.#calls.slice(0, this.#slot - this.#first);
    const since = this.#calls.slice(before.length);
    for (const call of before) this.#repeat(call);
    if (before.length > RECOPY_AFTER_CALLS && this.isSmall && !this.#isSettledThere) this.#take();
    for (const call of since) this.#repeat(call);
    return true;
  }

  /**
   * Returns a reusable function that restores the copy into another machine and replays the recorded calls there. Returns undefined if
   * there is no copy, or too much to replay.
   */
  repeated(): ((other: RollbackLog) => void) | undefined {
    if (this.#copy === undefined || this.#bytes > MAX_REPLAY_BYTES) return undefined;
    const copy = this.#copy;
    const calls = [...this.#calls];
    const format = this.#format;
    return (other) => {
      other.machine.restore(copy.map((piece) => piece.slice()));
      other.follow(format);
      for (const call of calls) other.#repeat(call);
    };
  }

  #repeat(call: MachineCall): void {
    if (call.payload !== undefined) this.repeat(call.payload, call);
    else if (call.version === undefined) this.machine.advance?.(call.at.time);
    else {
      this.#applyFormat(call.format);
      this.machine.versions?.switchTo(call.version, call.at);
      this.#applyFormat();
    }
  }

  /** Sets the format on the machine's value. This is needed after every restore, because a versioned machine then replaces its value. */
  #applyFormat(format = this.#format): void {
    unwrapManagedState(this.machine)?.follow(format);
  }

  get #maxCopyBytes(): number {
    const held = unwrapManagedState(this.machine);
    return held?.isTracked === true && !held.isWrapped ? MAX_EAGER_COPY_BYTES : MAX_COPY_BYTES;
  }

  /** The encoded calls since the state that `snapshot` returns. Undefined if that is the current state. */
  get since(): Uint8Array | undefined {
    return this.#isSettledThere && this.#copy !== undefined ? encodeCalls(this.#calls) : undefined;
  }

  /** Returns the machine's current state, or its state before the calls in `since`. Reading the snapshot also stores a copy here. */
  snapshot(): Iterable<Uint8Array> {
    if (this.#isSettledThere && this.#copy !== undefined) return this.#copy;
    if (this.machine.onDisk !== undefined) return this.machine.snapshot();
    this.#isKept = true;
    const copy = new StateCopy(this.#maxCopyBytes);
    const end = this.#first + this.#calls.length;
    const pieces = copy.whileRead(this.machine.snapshot());
    const keep = (): void => this.#keep(copy, end);
    return (function* () {
      try {
        yield* pieces;
      } finally {
        keep();
      }
    })();
  }

  /** Restores the machine's state. If the snapshot included `since`, call `goOn` next. */
  restore(pieces: Iterable<Uint8Array>): void {
    if (this.machine.onDisk !== undefined) return this.machine.restore(pieces);
    const copy = new StateCopy(MAX_COPY_BYTES, (first) => checkState(this.machine, first));
    const all = copy.whileRead(pieces);
    // The machine may stop reading early, so the remaining chunks are drained for the copy.
    this.machine.restore({ [Symbol.iterator]: () => ({ next: () => all.next() }) });
    for (const _ of all);
    this.#replaced(copy);
  }

  /** Like `restore`, but takes the snapshot one chunk at a time. */
  restoring(): Restoring {
    const { machine } = this;
    const pieces: Uint8Array[] = [];
    const state = machine.restoring?.() ?? {
      add: (piece: Uint8Array) => pieces.push(piece),
      finish: () => machine.restore(pieces),
    };
    if (machine.onDisk !== undefined) return state;
    const copy = new StateCopy(MAX_COPY_BYTES, (first) => checkState(machine, first));
    return {
      add: (piece) => {
        copy.add(piece);
        state.add(piece);
      },
      finish: () => {
        state.finish();
        copy.end();
        this.#replaced(copy);
      },
    };
  }

  /** Replays the calls made since the state that was just restored. Throws `MalformedError`. */
  goOn(since: Uint8Array): void {
    unwrapManagedState(this.machine)?.legacy?.settleHere();
    this.#isSettledThere = true;
    this.#due = this.#dueAfter(this.#copy);
    for (const call of decodeCalls(since)) {
      this.#repeat(call);
      this.add(call);
    }
  }

  #take(): void {
    const copy = new StateCopy(this.#maxCopyBytes);
    for (const _ of copy.whileRead(this.machine.snapshot())) if (copy.isTooLarge) break;
    if (!copy.isWhole) this.#forget();
    this.#keep(copy, this.#slot);
  }

  /** Records that the state was replaced. This counts as a call, so that a reader of the previous state cannot store a stale copy here. */
  #replaced(copy: StateCopy): void {
    this.#isSettledThere = false;
    this.#forget();
    this.#first++;
    this.#keep(copy, this.#first);
  }

  /** Stores `copy`, which is the state before call number `end`. */
  #keep(copy: StateCopy, end: number): void {
    // The copy is unusable if it is incomplete, or if some of the calls since it were dropped.
    if (!copy.isWhole || end < this.#first) {
      if (this.#copy === undefined) this.#forget();
      return;
    }
    this.#isKept = true;
    this.#copy = copy.pieces;
    this.#drop(0, end - this.#first);
    this.#first = end;
    this.#due = this.#dueAfter(copy.pieces);
  }

  #dueAfter(copy: readonly Uint8Array[] = []): number {
    const size = copy.reduce((sum, { length }) => sum + length, 0);
    const { bytes, times } = this.#isSettledThere ? NORMALIZED_COPY_INTERVAL : COPY_INTERVAL;
    return size > MAX_EAGER_COPY_BYTES ? Number.POSITIVE_INFINITY : bytes + times * size;
  }

  #drop(first: number, count: number): void {
    for (const call of this.#calls.splice(first, count)) this.#bytes -= weightOf(call);
  }

  /** Drops the copy and the calls. Rollback is impossible until the next copy. */
  #forget(): void {
    this.#copy = undefined;
    this.#first += this.#calls.length;
    this.#calls = [];
    this.#isKept = false;
    this.#bytes = 0;
    this.#due = Number.POSITIVE_INFINITY;
  }
}

const weightOf = ({ payload }: MachineCall): number => CALL_OVERHEAD_BYTES + (payload?.length ?? 0);

/** A copy of a state, collected while its snapshot is being read. */
class StateCopy {
  pieces: Uint8Array[] = [];
  bytes = 0;
  isWhole = false;

  /** `check` is called with the first chunk. */
  constructor(
    private readonly maxBytes: number,
    private readonly check: (first: Uint8Array) => void = () => {},
  ) {}

  get isTooLarge(): boolean {
    return this.bytes > this.maxBytes;
  }

  add(piece: Uint8Array): void {
    if (this.bytes === 0) this.check(piece);
    this.bytes += piece.length;
    if (this.isTooLarge) this.pieces = [];
    // Copy the chunk, because its consumer may keep a view of it and mutate that.
    else this.pieces.push(piece.slice());
  }

  /** Marks the end of the chunks. */
  end(): void {
    this.isWhole = !this.isTooLarge;
  }

  *whileRead(pieces: Iterable<Uint8Array>): Generator<Uint8Array> {
    for (const piece of pieces) {
      this.add(piece);
      yield piece;
    }
    this.end();
  }
}
