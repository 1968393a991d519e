import type { Rules } from './commands.js';
import { TRACKED_FORMAT } from './entry.js';
import { readCalls, writtenCalls } from './legacy/written-calls.js';
import type { At, Restoring, StateMachine } from './state-machine.js';
import { checkState, heldBy } from './versions.js';

/** Up to this many bytes the state is copied whenever a new copy is due; if it is larger, only where it is written to a snapshot anyway. */
export const COPIED = 1024 * 1024;
/** A larger state is not kept. */
const LARGEST = 32 * 1024 * 1024;
/** A copy is due after commands of so many bytes, and so many times the bytes of the last copy: then copies take next to no time. */
const EVERY = { bytes: 256 * 1024, times: 16 };
/** The same where the state is settled with each copy: who reads a snapshot of it does all these commands again. */
const EVERY_SETTLED = { bytes: 64 * 1024, times: 2 };
/** About what a call takes besides its commands, in bytes. */
const OVERHEAD = 256;
/** The most bytes of commands that are kept. */
const MOST = 128 * 1024 * 1024;
/** Calls of so many bytes are repeated at another machine. It takes a moment in which the node does nothing else. */
const REPEATED = 4 * 1024 * 1024;
/** If more has to be repeated to go back, a copy is taken there: whoever makes the machine throw once often does so again. */
const MANY = 16;

/** What the machine was told at one place of the log. */
export interface MachineCall {
  /** The commands, encoded; undefined if the time alone advanced, or the version. */
  readonly payload: Uint8Array | undefined;
  /** The version that is in force from here on, if that changed. */
  readonly version?: number;
  readonly at: At;
  /** Those of the commands at which it threw. */
  readonly passedOver: ReadonlySet<number> | undefined;
  /** By which the commands were executed. */
  readonly rules?: Rules;
  /** The format of the log at that time. Absent in calls that a snapshot contained. */
  readonly format?: number;
}

/**
 * A copy of a state machine's state as it was, and what the machine was told since. From them it gets back the state that it had before a
 * command that threw. Its state is to be read and replaced through this object alone.
 *
 * A value in format 8 rolls back with its undo log. A copy of it is kept only while it is small, to diagnose a replica that differs. A wrapper
 * around it may have state of its own, and keeps its copy.
 *
 * In format 7, a value that is too large to be settled after each slot is settled where it is copied. That is done at the same slots everywhere, also where a replica
 * has started again: its snapshot is the last copy, and what was done since.
 *
 * Of a state that lies on disk there is no copy.
 */
export class MachineHistory implements Pick<StateMachine, 'snapshot' | 'restore'> {
  #copy: readonly Uint8Array[] | undefined;
  /** Those since the copy; none while there is none, nor is one being made. */
  #calls: MachineCall[] = [];
  #isKept = false;
  /** Counts all calls: the number of the first in `#calls`, or of the next one. */
  #first = 0;
  #bytes = 0;
  /** When it has so many bytes of calls, the next copy is due. */
  #due = 0;
  /** The number of the first call of the present slot. */
  #slot = 0;
  /** Whether the state was settled where it was copied last, and nowhere since. */
  #isSettledThere = false;

  #format = 1;

  /** `repeat` makes the machine execute the commands of a call again. */
  constructor(
    private readonly machine: StateMachine,
    private readonly repeat: (payload: Uint8Array, call: MachineCall) => void,
  ) {}

  /** Whether the state was small when it was last copied. */
  get isSmall(): boolean {
    return this.#due < Number.POSITIVE_INFINITY;
  }

  get format(): number {
    return this.#format;
  }

  /** The log has this format from here on. */
  follow(format: number): void {
    const isNowTracked = this.#format < TRACKED_FORMAT && format >= TRACKED_FORMAT;
    this.#format = format;
    this.#applyFormat();
    const held = heldBy(this.machine);
    if (held?.isTracked !== true || (!isNowTracked && (this.isSmall || held.isWrapped))) return;
    // The copy is large, or belongs to the earlier rules.
    this.#replaced(new Copy(0));
    if (isNowTracked) this.#due = 0;
  }

  /** Call it before the first command of the log. */
  prepareInitial(): void {
    if (heldBy(this.machine)?.prepareInitial() !== true) return;
    this.#replaced(new Copy(0));
    this.#slot = this.#first;
    this.#take();
  }

  /** Call it before each slot. `rules`: those by which its commands will be executed. */
  prepare(rules: Rules): void {
    if (this.machine.onDisk !== undefined) return;
    this.#slot = this.#first + this.#calls.length;
    this.#applyFormat();
    const held = rules === 'exact' ? heldBy(this.machine)?.legacy : undefined;
    const isLarger = held?.isSmall === false;
    const isDue = isLarger === this.#isSettledThere ? this.#bytes >= this.#due : this.isSmall;
    if (!isDue) return;
    this.#isSettledThere = isLarger;
    if (isLarger) held?.settleHere();
    this.#take();
    if (this.isSmall) return;
    // Larger than one that is copied.
    this.#isSettledThere = false;
    held?.settleElsewhere();
  }

  /** The machine has done this. */
  add(call: MachineCall): void {
    if (!this.#isKept) {
      this.#first++;
      return;
    }
    this.#calls.push(call.version === undefined ? call : { ...call, format: this.#format });
    this.#bytes += weightOf(call);
    if (this.#bytes > MOST) this.#forget();
  }

  /** What was done in the present slot is to be done again later: the next `goBack` leads to the state before it. */
  leaveSlot(): void {
    this.#drop(this.#slot - this.#first, this.#calls.length);
  }

  /** Gives the machine the state that it had after the last call. Returns false if there is no copy to begin with. */
  goBack(): boolean {
    if (this.#copy === undefined) return false;
    // The machine may keep views of what it is given, and change them.
    this.machine.restore(this.#copy.map((piece) => piece.slice()));
    this.#applyFormat();
    const before = this.#calls.slice(0, this.#slot - this.#first);
    const since = this.#calls.slice(before.length);
    for (const call of before) this.#repeat(call);
    if (before.length > MANY && this.isSmall && !this.#isSettledThere) this.#take();
    for (const call of since) this.#repeat(call);
    return true;
  }

  /**
   * What gives another machine the copy, and has it do what this one has done since, as often as it is called. Undefined if there is no copy, or too much
   * was done since.
   */
  repeated(): ((other: MachineHistory) => void) | undefined {
    if (this.#copy === undefined || this.#bytes > REPEATED) return undefined;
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

  /** A machine with versions replaces its value whenever it is restored. */
  #applyFormat(format = this.#format): void {
    heldBy(this.machine)?.follow(format);
  }

  get #maxCopyBytes(): number {
    const held = heldBy(this.machine);
    return held?.isTracked === true && !held.isWrapped ? COPIED : LARGEST;
  }

  /** What was done since the machine had the state that `snapshot` gives; undefined if it has it now. */
  get since(): Uint8Array | undefined {
    return this.#isSettledThere && this.#copy !== undefined ? writtenCalls(this.#calls) : undefined;
  }

  /** The state that the machine has, or had before what `since` tells. Whoever writes it leaves a copy here. */
  snapshot(): Iterable<Uint8Array> {
    if (this.#isSettledThere && this.#copy !== undefined) return this.#copy;
    if (this.machine.onDisk !== undefined) return this.machine.snapshot();
    this.#isKept = true;
    const copy = new Copy(this.#maxCopyBytes);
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

  /** `goOn` is to follow where a snapshot came with `since`. */
  restore(pieces: Iterable<Uint8Array>): void {
    if (this.machine.onDisk !== undefined) return this.machine.restore(pieces);
    const copy = new Copy(LARGEST, (first) => checkState(this.machine, first));
    const all = copy.whileRead(pieces);
    // The machine may leave off before the end.
    this.machine.restore({ [Symbol.iterator]: () => ({ next: () => all.next() }) });
    for (const _ of all);
    this.#replaced(copy);
  }

  /** The same, piece by piece. */
  restoring(): Restoring {
    const { machine } = this;
    const pieces: Uint8Array[] = [];
    const state = machine.restoring?.() ?? {
      add: (piece: Uint8Array) => pieces.push(piece),
      finish: () => machine.restore(pieces),
    };
    if (machine.onDisk !== undefined) return state;
    const copy = new Copy(LARGEST, (first) => checkState(machine, first));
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

  /** Does what was done since the state that was just restored. Throws `MalformedError`. */
  goOn(since: Uint8Array): void {
    heldBy(this.machine)?.legacy?.settleHere();
    this.#isSettledThere = true;
    this.#due = this.#dueAfter(this.#copy);
    for (const call of readCalls(since)) {
      this.#repeat(call);
      this.add(call);
    }
  }

  #take(): void {
    const copy = new Copy(this.#maxCopyBytes);
    for (const _ of copy.whileRead(this.machine.snapshot())) if (copy.isTooLarge) break;
    if (!copy.isWhole) this.#forget();
    this.#keep(copy, this.#slot);
  }

  /** The state is another one. That counts as a call: somebody may still read the one before, and would leave a copy of it here. */
  #replaced(copy: Copy): void {
    this.#isSettledThere = false;
    this.#forget();
    this.#first++;
    this.#keep(copy, this.#first);
  }

  /** `copy` is the state before call number `end`. */
  #keep(copy: Copy, end: number): void {
    // Some of the calls since may be gone.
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
    const { bytes, times } = this.#isSettledThere ? EVERY_SETTLED : EVERY;
    return size > COPIED ? Number.POSITIVE_INFINITY : bytes + times * size;
  }

  #drop(first: number, count: number): void {
    for (const call of this.#calls.splice(first, count)) this.#bytes -= weightOf(call);
  }

  /** There is no way back until the next copy. */
  #forget(): void {
    this.#copy = undefined;
    this.#first += this.#calls.length;
    this.#calls = [];
    this.#isKept = false;
    this.#bytes = 0;
    this.#due = Number.POSITIVE_INFINITY;
  }
}

const weightOf = ({ payload }: MachineCall): number => OVERHEAD + (payload?.length ?? 0);

/** A copy of a state that somebody reads. */
class Copy {
  pieces: Uint8Array[] = [];
  bytes = 0;
  isWhole = false;

  /** `check` is given the first piece. */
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
    // Whoever gets the piece may keep a view of it, and change that.
    else this.pieces.push(piece.slice());
  }

  /** All pieces have come. */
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
