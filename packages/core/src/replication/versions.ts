import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import { ConfigurationError, StorageError } from '../errors.js';
import { forwardCapabilities } from './capabilities.js';
import type { Codec } from './codec.js';
import type { HeldState } from './held-state.js';
import type { MachineVersions, Restoring, StateMachine, StateOnDisk } from './state-machine.js';
import { heldIn } from './value-machine.js';
import { VersionDirectories } from './version-directories.js';
import { isValueSnapshot, valueSnapshot, wrappedBy } from './wrapped-values.js';

/** One version of a state machine: its rules, and how it goes on from the state of the version before. */
export interface Version {
  readonly version: number;
  /** A fresh machine; or, if there was a version before, one with its state. Does not change `before`. */
  create(before?: StateMachine): StateMachine;
  /** As `create`, but a machine on disk gets the persistent directory of this version instead of a temporary one. */
  open?(before?: StateMachine): StateMachine;
  /** Deletes that directory. */
  remove?(): void;
  /** Closes a machine of any version that is no longer used. */
  release?(machine: StateMachine): void;
  /** Whether the log goes to it only when an operator wants it (`upgrade`). */
  readonly waits?: boolean;
  /** Whether a command cannot be given to the version before. */
  isNew?(command: unknown): boolean;
}

/** Throws `ConfigurationError` (`BAD_VERSION`) if a version does not follow on the one before. */
export const checkVersion = (version: number, before = 1): number => {
  if (Number.isInteger(version) && version > before && version <= 0xffff_ffff) return version;
  throw new ConfigurationError(
    'BAD_VERSION',
    `version is ${typeof version === 'string' ? JSON.stringify(version) : String(version)}, and the one before is ${before}; give it a higher whole number`,
  );
};

/** Throws `ConfigurationError` (`BAD_VERSION`) if options without `before` are meant for a later version than the first. */
export const checkFirst = (options: object): void => {
  const { version = 1 } = options as { readonly version?: unknown };
  if (version === 1 && !('migrate' in options)) return;
  throw new ConfigurationError(
    'BAD_VERSION',
    `${version === 1 ? 'there is "migrate"' : `version is ${String(version)}`}, but no "before"; give it what was returned for the version before, since its rules are needed until all nodes know the new ones`,
  );
};

/** The bytes before the number, in the first piece of a state of a later version than the first. */
const MARK = new TextEncoder().encode('\u0000state machine version\u0000');

const markOf = (version: number): Uint8Array => {
  const writer = new ByteWriter(MARK.length + 4);
  for (const byte of MARK) writer.u8(byte);
  writer.u32(version);
  return writer.bytes;
};

/** The version that a first piece names; undefined if it is one of the first version, which names none. */
export const versionIn = (piece: Uint8Array): number | undefined =>
  piece.length === MARK.length + 4 && MARK.every((byte, i) => piece[i] === byte)
    ? new ByteReader(piece.subarray(MARK.length)).u32()
    : undefined;

/** As a query: which version is in force. No codec makes these bytes of a query. */
export const WHICH_VERSION = new TextEncoder().encode('\u0000which version is in force\u0000');

/** Of the answer to that. */
export const VERSION: Codec<unknown> = {
  encode(version) {
    const writer = new ByteWriter(4);
    writer.u32(version as number);
    return writer.bytes;
  },
  decode: (bytes) => new ByteReader(bytes).u32(),
};

const isWhichVersion = (query: Uint8Array): boolean =>
  query.length === WHICH_VERSION.length && WHICH_VERSION.every((byte, i) => query[i] === byte);

/** The answer to that; undefined if it is another query. */
export const answerOf = (query: Uint8Array, machine: StateMachine): Uint8Array | undefined => {
  if (!isWhichVersion(query)) return undefined;
  return VERSION.encode(machine.versions?.inForce ?? 1);
};

/** Throws `StorageError` if the machine does not know that version: `OLDER_PROGRAM`, or `MISSING_VERSION` if it knows a later one. `what` has it. */
export const checkKnown = (machine: StateMachine, what: string, version: number): void => {
  const known = machine.versions?.known ?? [1];
  if (known.includes(version)) return;
  const newest = Math.max(...known);
  const has = `${what} has version ${version} of your state machine, and this program knows`;
  if (version > newest)
    throw new StorageError(
      'OLDER_PROGRAM',
      `${has} version ${newest} at most. It cannot go back: start this node with the program that the others run. Its data are as they were`,
    );
  throw new StorageError(
    'MISSING_VERSION',
    `${has} only ${known.join(', ')}. Put version ${version} back into the chain of "before". The data of this node are as they were`,
  );
};

/** The same for the version that the first piece of a state names. */
export const checkState = (machine: StateMachine, first: Uint8Array): void => checkKnown(machine, 'the state', versionIn(first) ?? 1);

/** The state of a machine that is made of a value, or wraps such a machine; undefined for any other. */
export const heldBy = (machine: object): HeldState<unknown> | undefined => {
  const direct = machine instanceof VersionedMachine ? machine.held : heldIn(machine);
  const inner = direct === undefined ? wrappedBy(machine) : undefined;
  if (inner === undefined) return direct;
  const held = heldBy(inner);
  // Each version and each restore of a machine with versions creates a new state.
  if (held !== undefined) held.isWrapped = true;
  return held;
};

/** A digest of the whole state; undefined if the machine has none, or its state is too large, and empty while it is not known. */
export const digestOf = (machine: StateMachine): string | undefined =>
  machine.digest?.() ?? (machine instanceof VersionedMachine ? machine.digestOfValue : heldIn(machine)?.digest());

/**
 * A state machine that executes by the rules of the version that is in force, and goes to another when it is told to. It begins with the first one
 * that it knows.
 */
export class VersionedMachine implements StateMachine, MachineVersions {
  readonly versions = this;
  #machine: StateMachine;
  #now = 1;
  /** Of the newest version: for questions that do not concern the state. */
  readonly #newest: StateMachine;
  /** Undefined if the state is in memory. */
  readonly #directories: VersionDirectories | undefined;
  readonly onDisk: StateOnDisk | undefined;
  readonly undo?: (command: unknown) => () => void;
  readonly digest?: () => string;
  readonly codecs?: NonNullable<StateMachine['codecs']>;

  constructor(private readonly chain: readonly [Version, ...Version[]]) {
    const newest = chain.at(-1) as Version;
    this.#machine = this.#at(1);
    this.#newest = this.#at(newest.version);
    const { undo, digest, codecs } = this.#newest;
    if (undo !== undefined) this.undo = (command) => (this.#machine.undo as NonNullable<typeof undo>)(command);
    if (digest !== undefined) this.digest = () => this.#marked(this.#machine.digest?.() ?? '');
    if (codecs !== undefined) this.codecs = codecs;
    if (this.#machine.onDisk !== undefined) {
      this.#release(this.#machine);
      this.#directories = new VersionDirectories(
        chain,
        () => this.#now,
        (pieces) => this.#withVersion(pieces),
      );
      this.#machine = this.#directories.open(1);
      this.onDisk = this.#directories.onDisk;
    }
    forwardCapabilities(this, () => this.#machine);
  }

  get waits(): boolean {
    return this.chain.at(-1)?.waits === true;
  }

  get known(): readonly number[] {
    return this.chain.map(({ version }) => version);
  }

  get inForce(): number {
    return this.#now;
  }

  /** As `heldIn`. */
  get held(): HeldState<unknown> | undefined {
    return heldIn(this.#machine);
  }

  /** Of a state that is a value. */
  get digestOfValue(): string | undefined {
    const digest = this.held?.digest();
    return digest && this.#marked(digest);
  }

  /** Programs that know only the first version have digests without one. */
  #marked(digest: string): string {
    return this.#now === 1 || digest === '' ? digest : `${this.#now} ${digest}`;
  }

  switchTo(version: number): void {
    if (version === this.#now) return;
    const directories = this.#directories;
    const migrate = (next: Version, before: StateMachine): StateMachine =>
      directories !== undefined && next.version === version ? directories.migrate(before, version) : next.create(before);
    this.#replace(this.#from(this.#machine, this.#now, version, migrate), version);
  }

  /** On a copy of the present state. */
  tryNewest(): void {
    const copy = this.#at(this.#now);
    copy.restore(this.#machine.snapshot());
    const migrated = this.#from(copy, this.#now, (this.chain.at(-1) as Version).version);
    const loss = heldIn(migrated)?.migrationLoss;
    if (loss !== undefined)
      throw new ConfigurationError(
        'BAD_STATE_MACHINE',
        `"migrate" returned something that is not data: ${loss}. Convert it to data, or leave it out`,
      );
    // What cannot be written to a snapshot is no state.
    for (const _ of migrated.snapshot());
    this.#release(migrated);
  }

  needs(command: unknown): number {
    return this.chain.findLast(({ isNew }) => isNew?.(command))?.version ?? 1;
  }

  apply(command: unknown, at: Parameters<StateMachine['apply']>[1]): unknown {
    return this.#machine.apply(command, at);
  }

  query(query: unknown): unknown {
    return this.#machine.query(query);
  }

  validate(command: unknown): void {
    this.#newest.validate?.(command);
  }

  removes(command: unknown): boolean {
    return this.#newest.removes?.(command) ?? false;
  }

  deadline(): number | undefined {
    return this.#machine.deadline?.();
  }

  advance(time: number): void {
    this.#machine.advance?.(time);
  }

  snapshot(): Iterable<Uint8Array> {
    return this.#withVersion(this.#machine.snapshot());
  }

  #withVersion(pieces: Iterable<Uint8Array>): Iterable<Uint8Array> {
    if (this.#now === 1) return pieces;
    const mark = markOf(this.#now);
    const marked = (function* () {
      yield mark;
      yield* pieces;
    })();
    return isValueSnapshot(pieces) ? valueSnapshot(marked) : marked;
  }

  restore(pieces: Iterable<Uint8Array>): void {
    const state = this.restoring();
    for (const piece of pieces) state.add(piece);
    state.finish();
  }

  restoring(): Restoring {
    let begun: { readonly version: number; readonly machine: StateMachine; readonly state: Restoring } | undefined;
    const begin = (version: number): NonNullable<typeof begun> => {
      checkKnown(this, 'the log', version);
      const machine = this.#directories?.open(version) ?? this.#at(version);
      const pieces: Uint8Array[] = [];
      const state = machine.restoring?.() ?? { add: (piece) => pieces.push(piece), finish: () => machine.restore(pieces) };
      return { version, machine, state };
    };
    return {
      add: (piece) => {
        if (begun !== undefined) return begun.state.add(piece);
        const version = versionIn(piece);
        begun = begin(version ?? 1);
        if (version === undefined) begun.state.add(piece);
      },
      finish: () => {
        const { version, machine, state } = begun ?? begin(1);
        state.finish();
        this.#replace(machine, version);
      },
    };
  }

  /** One of that version, with a state that is to be replaced. */
  #at(version: number): StateMachine {
    return this.#from(this.chain[0].create(), 1, version);
  }

  /** Migrates step by step, and releases each source except the active machine. */
  #from(
    machine: StateMachine,
    now: number,
    version: number,
    migrate = (next: Version, before: StateMachine) => next.create(before),
  ): StateMachine {
    checkKnown(this, 'the log', version);
    return this.chain
      .filter((next) => next.version > now && next.version <= version)
      .reduce((before, next) => {
        const after = migrate(next, before);
        if ((before.onDisk === undefined) !== (after.onDisk === undefined))
          throw new ConfigurationError(
            'BAD_VERSION',
            `version ${next.version} of the state machine differs from the one before in "onDisk"; keep all versions on disk, or all in memory`,
          );
        if (before !== this.#machine) this.#release(before);
        return after;
      }, machine);
  }

  #replace(machine: StateMachine, version: number): void {
    if (this.#directories === undefined && machine !== this.#machine) this.#release(this.#machine);
    this.#machine = machine;
    this.#now = version;
  }

  #release(machine: StateMachine): void {
    this.chain[0].release?.(machine);
  }
}
