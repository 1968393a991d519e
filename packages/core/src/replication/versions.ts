import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import { ConfigurationError, StorageError } from '../errors.js';
import { forwardCapabilities } from './capabilities.js';
import type { Codec } from './codec.js';
import type { MachineVersions, Restoring, StateMachine, StateOnDisk } from './state-machine.js';
import type { ManagedState } from './values/managed-state.js';
import { managedStateOf } from './values/value-machine.js';
import { isValueSnapshot, valueSnapshot, wrappedBy } from './values/wrapped-values.js';
import type { Version } from './version.js';
import { VersionDirectories } from './version-directories.js';

/** Validates a version number. Throws `ConfigurationError` (`BAD_VERSION`) unless it is a 32-bit integer above `before`. */
export const checkVersion = (version: number, before = 1): number => {
  if (Number.isInteger(version) && version > before && version <= 0xffff_ffff) return version;
  throw new ConfigurationError(
    'BAD_VERSION',
    `version is ${typeof version === 'string' ? JSON.stringify(version) : String(version)}, and the previous version is ${before}. Use a higher integer`,
  );
};

/**
 * Validates options that have no `before`. Throws `ConfigurationError` (`BAD_VERSION`) if they are meant for a later version than the
 * first.
 */
export const checkFirst = (options: object): void => {
  const { version = 1 } = options as { readonly version?: unknown };
  if (version === 1 && !('migrate' in options)) return;
  throw new ConfigurationError(
    'BAD_VERSION',
    `${version === 1 ? '"migrate" is set' : `version is ${String(version)}`}, but "before" is missing. Pass the definition of the previous version, which is needed until all nodes support the new one`,
  );
};

/** The marker that precedes the version number in the first chunk of a state. The first version has no such chunk. */
const VERSION_MARKER = new TextEncoder().encode('\u0000state machine version\u0000');

const markOf = (version: number): Uint8Array => {
  const writer = new ByteWriter(VERSION_MARKER.length + 4);
  for (const byte of VERSION_MARKER) writer.u8(byte);
  writer.u32(version);
  return writer.bytes;
};

/** Returns the version named by the first chunk of a state, or undefined for a state of the first version, which names none. */
export const versionIn = (piece: Uint8Array): number | undefined =>
  piece.length === VERSION_MARKER.length + 4 && VERSION_MARKER.every((byte, i) => piece[i] === byte)
    ? new ByteReader(piece.subarray(VERSION_MARKER.length)).u32()
    : undefined;

/** The internal query that asks for the active version. No codec encodes a query as these bytes. */
export const VERSION_QUERY = new TextEncoder().encode('\u0000which version is in force\u0000');

/** The codec for the answer to `VERSION_QUERY`. */
export const VERSION_CODEC: Codec<unknown> = {
  encode(version) {
    const writer = new ByteWriter(4);
    writer.u32(version as number);
    return writer.bytes;
  },
  decode: (bytes) => new ByteReader(bytes).u32(),
};

const isWhichVersion = (query: Uint8Array): boolean =>
  query.length === VERSION_QUERY.length && VERSION_QUERY.every((byte, i) => query[i] === byte);

/** Answers the `VERSION_QUERY` query. Returns undefined for any other query. */
export const answerVersionQuery = (query: Uint8Array, machine: StateMachine): Uint8Array | undefined => {
  if (!isWhichVersion(query)) return undefined;
  return VERSION_CODEC.encode(machine.versions?.inForce ?? 1);
};

/**
 * Throws `StorageError` if the machine does not support `version`: `OLDER_PROGRAM`, or `MISSING_VERSION` if it supports a later one. `what`
 * names the data that has this version.
 */
export const checkKnown = (machine: StateMachine, what: string, version: number): void => {
  const known = machine.versions?.known ?? [1];
  if (known.includes(version)) return;
  const newest = Math.max(...known);
  const has = `${what} has version ${version} of your state machine, but this program supports`;
  if (version > newest)
    throw new StorageError(
      'OLDER_PROGRAM',
      `${has} version ${newest} at most. Downgrades are not possible. Start this node with the program that the other nodes run. Its data is unchanged`,
    );
  throw new StorageError(
    'MISSING_VERSION',
    `${has} only ${known.join(', ')}. Put version ${version} back into the chain of "before". The data of this node is unchanged`,
  );
};

/** Runs `checkKnown` on the version named by the first chunk of a state. */
export const checkState = (machine: StateMachine, first: Uint8Array): void => checkKnown(machine, 'the state', versionIn(first) ?? 1);

/** Returns the state of a value-based machine, or of one inside a wrapper. Returns undefined for any other machine. */
export const unwrapManagedState = (machine: object): ManagedState<unknown> | undefined => {
  const direct = machine instanceof VersionedMachine ? machine.held : managedStateOf(machine);
  const inner = direct === undefined ? wrappedBy(machine) : undefined;
  if (inner === undefined) return direct;
  const held = unwrapManagedState(inner);
  // Set the flag on every call, because a versioned machine creates a new state for each version and each restore.
  if (held !== undefined) held.isWrapped = true;
  return held;
};

/**
 * Returns a digest of the whole state. It is undefined if the machine has none or its state is too large, and empty while it is unknown.
 */
export const digestOf = (machine: StateMachine): string | undefined =>
  machine.digest?.() ?? (machine instanceof VersionedMachine ? machine.digestOfValue : managedStateOf(machine)?.digest());

/**
 * A state machine that delegates to the active version, and migrates to another version on request. It starts with the first version that
 * it supports.
 */
export class VersionedMachine implements StateMachine, MachineVersions {
  readonly versions = this;
  #machine: StateMachine;
  #now = 1;
  /** A machine of the newest version, for calls that do not depend on the state. */
  readonly #newest: StateMachine;
  /** The directories of an on-disk state. Undefined if the state is in memory. */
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

  /** The active machine's state, if it is value-based. See `managedStateOf`. */
  get held(): ManagedState<unknown> | undefined {
    return managedStateOf(this.#machine);
  }

  /** The digest of the active machine's state, if it is value-based. */
  get digestOfValue(): string | undefined {
    const digest = this.held?.digest();
    return digest && this.#marked(digest);
  }

  /** Prefixes a digest with the active version. Version 1 has no prefix, to match programs that support only the first version. */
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

  /** Dry-runs the migration to the newest version on a copy of the current state. */
  tryNewest(): void {
    const copy = this.#at(this.#now);
    copy.restore(this.#machine.snapshot());
    const migrated = this.#from(copy, this.#now, (this.chain.at(-1) as Version).version);
    const loss = managedStateOf(migrated)?.migrationLoss;
    if (loss !== undefined)
      throw new ConfigurationError(
        'BAD_STATE_MACHINE',
        `"migrate" returned something that is not data: ${loss}. Convert it to data, or leave it out`,
      );
    // The migrated state is valid only if it can be written to a snapshot.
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

  /** Creates a machine of `version`, whose state the caller will replace. */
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
            `version ${next.version} of the state machine differs from the previous version in "onDisk". Keep all versions on disk, or all in memory`,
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
