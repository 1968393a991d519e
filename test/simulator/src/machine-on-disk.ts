import { type IncrementalRestore, type LogPosition, msgpack, type StateMachine, type StateOnDisk, StorageError } from '@synod/core';
import type { Crash, Invariant } from '@synod/core/simulation';
import { concat, defer, EMPTY, type ObservableInput } from 'rxjs';

/** The results returned since the second-to-last checkpoint, by slot. */
type ResultsBySlot = ReadonlyMap<number, readonly unknown[]>;

interface Contents {
  readonly next: number;
  /** The results below this slot have been discarded. */
  readonly knows: number;
  readonly state: readonly Uint8Array[];
  readonly told: ResultsBySlot;
}

/** The state machine files of one node. */
export class MachineDisk {
  /** The durable contents of each file. */
  readonly synced = new Map<number, Contents>();
  /** The contents that a killed process left. */
  readonly written = new Map<number, Contents>();
  /** Flushes the state machine that currently uses the disk. */
  flush: () => void = () => {};

  crash(how: Crash): void {
    if (how === 'kill') this.flush();
    else for (const [file, contents] of this.synced) this.written.set(file, contents);
    this.flush = () => {};
  }

  wipe(): void {
    this.flush = () => {};
    for (const files of [this.synced, this.written]) files.clear();
  }
}

/** The bugs that such a state machine can be given. */
export type Bug =
  | 'executes what comes again'
  | 'does not sync'
  | 'forgets before it is saved'
  | 'removes the old file at once'
  | 'begins its file anew before it is used'
  | 'shows later commands'
  | 'gives no results with its state'
  | 'forgets what is still to come again'
  | 'tells digests of what is still to come again';

const textOf = (piece: Uint8Array): string => new TextDecoder().decode(piece);
const CHECKPOINT = 'checkpoint ';
/** The header of a state that is transferred to another node. */
const given = msgpack<[come: number, told: [slot: number, results: unknown[]][]]>();

/** Wraps a state machine so that its state is on a disk, like that of a database. It is the smallest implementation of the interface. */
export class MachineOnDisk<Command, Result, Query, Answer> implements StateMachine<Command, Result, Query, Answer> {
  #file = 1;
  #next = 0;
  #found = 0;
  #knows = 0;
  #results = new Map<number, unknown[]>();
  /** For slots that may be applied again, the number of their commands already applied. */
  readonly #reappliedCounts = new Map<number, number>();
  /** The slot up to which all commands have been applied. */
  #appliedBelow = 0;
  #named = { file: 1, next: 0 };
  #syncs: () => void = () => {};
  /** There is no file until then, because a failed start must not touch the file of the previous incarnation. */
  #isInUse = false;
  #isSyncing = false;

  /** `syncing` simulates the latency of the disk. */
  constructor(
    private readonly inner: StateMachine<Command, Result, Query, Answer>,
    private readonly disk: MachineDisk,
    private readonly bug?: Bug,
    private readonly syncing: () => ObservableInput<unknown> = () => EMPTY,
  ) {
    disk.flush = () => {
      if (this.#isInUse || bug === 'begins its file anew before it is used') disk.written.set(this.#file, this.#contents);
    };
  }

  apply(command: Command, at: LogPosition): Result {
    this.#isInUse = true;
    this.#appliedBelow = at.index + 1;
    if (at.index < this.#found && this.bug !== 'executes what comes again') {
      const nth = this.#reappliedCounts.get(at.index) ?? 0;
      const known = this.#results.get(at.index);
      if (known === undefined || known.length <= nth) throw new StorageError('STATE_LOST', `nobody knows what came of slot ${at.index}`);
      // The command may be applied again after another restart.
      this.#reappliedCounts.set(at.index, nth + 1);
      return known[nth] as Result;
    }
    const result = this.inner.apply(command, at);
    this.#results.set(at.index, [...(this.#results.get(at.index) ?? []), result]);
    this.#next = at.index + 1;
    return result;
  }

  digest(): string {
    const isAhead = this.#appliedBelow < this.#found && this.bug !== 'tells digests of what is still to come again';
    return isAhead ? '' : (this.inner.digest?.() ?? '');
  }

  query(query: Query): Answer {
    return this.inner.query(query);
  }

  snapshot(): Iterable<Uint8Array> {
    const { inner } = this;
    const state = this.bug === 'shows later commands' ? { [Symbol.iterator]: () => inner.snapshot()[Symbol.iterator]() } : inner.snapshot();
    // If this state is ahead of the log, the receiving node replays the same commands.
    const isAhead = this.#appliedBelow < this.#found && this.bug !== 'gives no results with its state';
    const told = isAhead ? [...this.#results].filter(([slot]) => slot >= this.#appliedBelow) : [];
    const head = given.encode([this.#appliedBelow, told]);
    return (function* () {
      yield head;
      yield* state;
    })();
  }

  readonly onDisk: StateOnDisk = {
    checkpoint: () => {
      this.#isInUse = true;
      // The log continues at the replica's position, and the state may be ahead of it.
      const isAhead = this.#appliedBelow < this.#found && this.bug !== 'forgets what is still to come again';
      this.#named = { file: this.#file, next: isAhead ? this.#appliedBelow : this.#next };
      if (this.bug === 'forgets before it is saved') this.#forget();
      const [file, contents] = [this.#file, this.#contents];
      this.#syncs = () => this.disk.synced.set(file, contents);
      return [new TextEncoder().encode(`${CHECKPOINT}${this.#file} ${this.#named.next}`)];
    },
    sync: () =>
      concat(
        defer(() => {
          this.#isSyncing = true;
          return this.syncing();
        }),
        defer(() => {
          this.#isSyncing = false;
          if (this.bug !== 'does not sync') this.#syncs();
          return EMPTY;
        }),
      ),
    saved: () => {
      this.#forget();
      this.#remove(this.#named.file);
    },
    // Only for every second checkpoint, so that commands arrive during some checkpoints.
    isBusy: () => this.#isSyncing && this.#named.next % 2 === 0,
    bytes: () => 0,
    close: () => {},
  };

  restore(pieces: Iterable<Uint8Array>): void {
    const state = this.restoring();
    for (const piece of pieces) state.add(piece);
    state.finish();
  }

  restoring(): IncrementalRestore {
    const pieces: Uint8Array[] = [];
    return {
      add: (piece) => pieces.push(piece),
      finish: () => {
        const first = textOf((pieces[0] ?? new Uint8Array()).subarray(0, 64));
        if (first.startsWith(CHECKPOINT)) return this.#find(...(first.slice(CHECKPOINT.length).split(' ').map(Number) as [number, number]));
        this.disk.flush();
        const [come, told] = given.decode(pieces[0] as Uint8Array);
        this.inner.restore(pieces.slice(1));
        this.#isInUse = true;
        this.#file = Math.max(0, this.#file, ...this.disk.written.keys()) + 1;
        this.#appliedBelow = come;
        this.#next = (told.at(-1)?.[0] ?? -1) + 1;
        this.#found = this.#next;
        this.#knows = 0;
        this.#reappliedCounts.clear();
        this.#results = new Map(told);
        if (this.bug === 'removes the old file at once') this.#remove(this.#file);
      },
    };
  }

  #find(file: number, least: number): void {
    const found = this.disk.written.get(file);
    if (found === undefined || found.next < least || found.knows > least)
      throw new StorageError('STATE_LOST', `file ${file} is missing, or another copy than that of the log`);
    this.inner.restore(found.state.map((piece) => piece.slice()));
    this.#isInUse = true;
    this.#file = file;
    this.#next = found.next;
    this.#found = found.next;
    this.#appliedBelow = least;
    this.#knows = found.knows;
    this.#reappliedCounts.clear();
    this.#results = new Map(Array.from(found.told, ([slot, results]) => [slot, [...results]]));
  }

  get #contents(): Contents {
    const told = new Map(Array.from(this.#results, ([slot, results]) => [slot, [...results]] as const));
    return { next: this.#next, knows: this.#knows, state: Array.from(this.inner.snapshot(), (piece) => piece.slice()), told };
  }

  #forget(): void {
    if (this.#named.file !== this.#file) return;
    this.#knows = this.#named.next;
    for (const slot of this.#results.keys()) if (slot < this.#named.next) this.#results.delete(slot);
  }

  #remove(below: number): void {
    for (const files of [this.disk.synced, this.disk.written]) for (const file of files.keys()) if (file < below) files.delete(file);
  }
}

/** The state machine disks of all nodes, which suffer the same faults as the simulated disks. */
export class MachineDisks {
  readonly #disks = new Map<string, MachineDisk>();

  of(node: string): MachineDisk {
    return this.#disks.getOrInsertComputed(node, () => new MachineDisk());
  }

  readonly watched: Invariant = {
    name: 'MachineDisks',
    watch: () => ({
      traces: [],
      // A process that exits by itself leaves its writes behind, like a killed one.
      booted: (node) => this.of(node).crash('kill'),
      crashed: (node, how) => this.of(node).crash(how),
      wiped: (node) => this.of(node).wipe(),
    }),
  };
}
