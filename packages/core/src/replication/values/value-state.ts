import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { digestBytes, extendDigest } from '../../encoding/digest.js';
import { resetContexts } from '../command-context.js';
import { compatibleSnapshot } from '../legacy/compatible-snapshot.js';
import { DataState } from '../legacy/data-state.js';
import { EntriesState } from '../legacy/entries-state.js';
import { rulesOfFormat } from '../legacy/format-rules.js';
import type { LegacyState } from '../legacy/legacy-state.js';
import { losesMethods, msgpackCopy } from '../legacy/msgpack-copy.js';
import { EXACT_FORMAT, TRACKED_FORMAT } from '../log/entry.js';
import type { Restoring } from '../state-machine.js';
import { Adopter } from './copy-in.js';
import { detach } from './copy-out.js';
import { Entries } from './entries.js';
import { locate } from './find-path.js';
import type { ApiStyle } from './initial-value.js';
import type { ManagedState, SlotTransaction, WarnOnce } from './managed-state.js';
import { isSnapshotHeader, mapKindIn, SnapshotReader, SnapshotWriter, withMapKind } from './snapshot.js';
import { expose } from './tracked-object-marker.js';
import { TrackedValue } from './tracked-value.js';
import { isDevelopment, lossWarnings, writingReadMessage } from './warnings.js';

/** How a state was created: from which previous version of the state machine, if any, and with which API style (`written`). */
export interface StateOrigin {
  /** The state of the state machine's previous version, if the initial value is the result of migrating that state. */
  readonly before?: ManagedState<unknown> | undefined;
  readonly written?: ApiStyle;
  /**
   * Present if the initial value is a placeholder until the state is restored. `holdsEntries` is consulted if the snapshot does not record
   * whether the value is `entries()`.
   */
  readonly blank?: { holdsEntries(): boolean } | undefined;
}

/** Max size in bytes of a state for which a digest is computed for operators to compare. */
const MAX_DIGESTED_BYTES = 65_536;

const AMBIGUOUS_INITIAL =
  'release 3ac3ade5 and earlier ones copied this "initial" differently (a Map became an object, a Set an array, a hole undefined, bytes a Buffer). If such a release wrote this log, its commands may now give different results: see "Protocols without log formats" in docs/upgrade.md. Otherwise, replace "queries" or "query" with "reads" or "read" to end this warning';

const OLDER_INITIAL =
  'this log has a format below 7, so commands see "initial" as release 3ac3ade5 and earlier ones copied it (a Map as an object, a Set as an array, a hole as undefined, bytes as a Buffer). If a later release created this log, its commands may now give different results: see "Logs of earlier releases" in docs/upgrade.md';

/**
 * A replicated value that follows the rules of its log's format. From format 8 on, writes are tracked (`tracked-value.ts`). Below it, and under
 * protocols without formats, the rules of earlier releases apply (`../legacy/`). Every replica converts its value at the slot where format 8
 * starts.
 */
export class ValueState<State> implements ManagedState<State> {
  format: number | undefined;
  isWrapped = false;
  migrationLoss: string | undefined;
  /**
   * The current value, with write tracking (log format 8) or without (earlier formats). A new or restored value stays untracked until its
   * first use, because the log format is not known earlier.
   */
  #state: LegacyState<State> | TrackedValue;
  /**
   * The user's initial value, kept so that `prepareInitial` can copy it as the log's format requires. Undefined if the state was migrated
   * from an earlier version of the state machine.
   */
  readonly #initial: { readonly value: State } | undefined;
  /** True while the state is still an exact copy of the user's initial value, so that `prepareInitial` need not compare the two. */
  #isPristine = true;
  #isFormatless = false;
  #hasDigest: boolean;
  #rolledBack: { readonly error: unknown } | undefined;
  #isEntries: boolean;
  readonly #blank: StateOrigin['blank'];
  readonly #apiStyle: ApiStyle;
  /** If the state is an `entries()` map: the `Entries` object that commands receive, cached together with the map that it wraps. */
  #facade: { readonly map: unknown; readonly entries: Entries<unknown> } | undefined;

  constructor(
    initial: State,
    { before, written = 'now', blank }: StateOrigin,
    private readonly warnOnce: WarnOnce,
  ) {
    this.format = before?.format;
    this.#apiStyle = written;
    this.#isEntries = initial instanceof Entries;
    this.#hasDigest = !this.#isEntries;
    this.#blank = blank;
    this.#initial = before === undefined && blank === undefined ? { value: initial } : undefined;
    if (blank !== undefined) this.#state = this.#trackedOf(this.#toOwned(initial));
    else if (before === undefined) this.#state = this.#legacyOf(initial, 'own');
    else {
      const owned = this.#adoptMigrated(initial);
      const isTracked = before.format !== undefined && this.isTracked;
      this.#state = isTracked ? this.#trackedOf(owned) : this.#legacyOf(this.#copyForFormat(initial), 'as it is');
    }
  }

  get isTracked(): boolean {
    return (this.format ?? TRACKED_FORMAT) >= TRACKED_FORMAT;
  }

  get legacy(): LegacyState<State> | undefined {
    const state = this.#current();
    return state instanceof TrackedValue || this.isWrapped ? undefined : state;
  }

  get value(): State {
    const state = this.#state;
    return state instanceof TrackedValue ? this.#detachedCopy(state) : state.value;
  }

  get hasChanged(): boolean {
    return this.#state instanceof TrackedValue && this.#state.hasChanged;
  }

  setFormat(format: number): void {
    this.format = format;
    const { legacy } = this;
    if (format === EXACT_FORMAT) legacy?.track();
  }

  useLegacyRules(): void {
    this.format = EXACT_FORMAT;
    this.#isFormatless = true;
  }

  upgrade(): () => void {
    const before = [this.#state, this.format, this.#isFormatless] as const;
    this.#isFormatless = false;
    this.setFormat(TRACKED_FORMAT);
    return () => {
      [this.#state, this.format, this.#isFormatless] = before;
    };
  }

  prepareInitial(): boolean {
    if (this.#initial === undefined || (this.#isPristine && (this.format ?? EXACT_FORMAT) >= EXACT_FORMAT)) return false;
    const { value } = this.#initial;
    const wanted = this.#legacyOf(this.#copyForFormat(value), 'own');
    if ((this.format ?? EXACT_FORMAT) < EXACT_FORMAT) this.#warnIfInitialIsAmbiguous(OLDER_INITIAL);
    if (!this.#isPristine) {
      // The state may have been restored from the snapshot of a log without commands. Replace it only if it still equals the initial value,
      // as copied by this release or an earlier one.
      const current = this.#bytesOf(this.value);
      const equals = (other: State): boolean => sameChunks(current, this.#bytesOf(other));
      if (equals(wanted.value) || !(equals(this.#legacyOf(value, 'own').value) || equals(msgpackCopyIfPossible(value)))) return false;
    }
    this.#state = wanted;
    this.#isPristine = false;
    return true;
  }

  beginSlot(): SlotTransaction | undefined {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return undefined;
    state.begin(rulesOfFormat(this.format ?? 1).marksPendingChanges);
    return new ValueSlot(state, this.#resetContexts);
  }

  hasRolledBack(error: unknown): boolean {
    return this.#rolledBack !== undefined && Object.is(this.#rolledBack.error, error);
  }

  readonly #resetContexts = (state: TrackedValue): void => resetContexts(this.#toCommandState(expose(state.root)));

  runCommand<Result>(command: (state: State) => Result): Result {
    const state = this.#state;
    // Fast path for all commands of a slot, which is small enough for V8 to inline.
    if (state instanceof TrackedValue && state.isInSlot && !this.#isPristine && !this.#isEntries && this.isTracked)
      return state.run(command as (root: unknown) => Result) as Result;
    return this.#runCommand(command);
  }

  #runCommand<Result>(command: (state: State) => Result): Result {
    const state = this.#current();
    if (this.#isPristine && this.#isFormatless) this.#warnIfInitialIsAmbiguous(AMBIGUOUS_INITIAL);
    this.#isPristine = false;
    if (!(state instanceof TrackedValue)) return command(state.value);
    const run = this.#isEntries ? this.#onExposed(command) : (command as (root: unknown) => Result);
    if (state.isInSlot) return state.run(run) as Result;
    state.begin();
    try {
      const result = state.run(run);
      state.commit();
      return result as Result;
    } catch (error) {
      state.rollback();
      this.#rolledBack = { error };
      throw error;
    }
  }

  /**
   * Wraps a command so that it receives the root as `Entries`. It is a separate method, so that `runCommand` allocates no closure context
   * for values other than `entries()`.
   */
  #onExposed<Result>(command: (state: State) => Result): (root: unknown) => Result {
    return (root) => command(this.#toCommandState(root));
  }

  runQuery<Answer>(query: (state: State) => Answer, name: () => string): Answer {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return state.runQuery(query, name);
    const onWrite = (): void => {
      if (isDevelopment()) throw new TypeError(writingReadMessage(name()));
      this.warnOnce(`query ${name()}`, writingReadMessage(name()));
    };
    return state.read((root) => query(this.#toCommandState(root)), onWrite) as Answer;
  }

  snapshot(): Iterable<Uint8Array> {
    const state = this.#current();
    if (state instanceof TrackedValue && state.root instanceof Map && rulesOfFormat(this.format ?? 1).recordsInitialState)
      return withMapKind(state.snapshot(), this.#isEntries ? 'entries' : 'Map');
    if (!(state instanceof TrackedValue) || this.format !== undefined) return state.snapshot();
    return compatibleSnapshot(state.root, this.#isEntries) ?? state.snapshot();
  }

  restoring(): Restoring {
    let reader: SnapshotReader | undefined;
    let mapKind: ReturnType<typeof mapKindIn>;
    const legacyChunks: Uint8Array[] = [];
    return {
      add: (chunk) => {
        if (reader !== undefined) reader.add(chunk);
        else if (legacyChunks.length === 0 && isSnapshotHeader(chunk)) [reader, mapKind] = [new SnapshotReader(), mapKindIn(chunk)];
        else legacyChunks.push(chunk);
      },
      finish: () => {
        const root = reader?.finish();
        if (this.#blank !== undefined) {
          const mayBeEntries = reader === undefined || root instanceof Map;
          this.#isEntries = mapKind === undefined ? mayBeEntries && this.#blank.holdsEntries() : mapKind === 'entries';
          this.#hasDigest = !this.#isEntries;
          if (this.#isPristine && this.#isEntries && reader === undefined) this.#state = this.#legacyOf(new Entries() as State, 'own');
        }
        if (reader === undefined) this.#restoreLegacy(legacyChunks);
        else this.#install(root);
        this.#isPristine = false;
        this.migrationLoss = undefined;
      },
    };
  }

  copy(): State {
    const state = this.#current();
    if (state instanceof TrackedValue) return this.#detachedCopy(state);
    const source = this.#isPristine && this.#initial !== undefined ? this.#initial.value : state.value;
    const copy = this.#copyForFormat(source);
    return copy === source ? state.copy() : copy;
  }

  digest(): string | undefined {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return state.digest();
    if (!this.#hasDigest) return undefined;
    let [digest, bytes] = [0, 0];
    for (const chunk of new SnapshotWriter(state.root).chunks()) {
      bytes += chunk.length;
      this.#hasDigest = bytes <= MAX_DIGESTED_BYTES;
      if (!this.#hasDigest) return undefined;
      digest = extendDigest(digest, digestBytes(chunk));
    }
    return digest.toString(16);
  }

  takeWriteDigest(): number {
    return this.#state instanceof TrackedValue ? this.#state.takeWriteDigest() : 0;
  }

  /**
   * Warns if the user's initial value would differ after the MessagePack copy that earlier releases made. Replicas could then start from
   * different states, because a log without a format, or below format 7, does not record which release created it.
   */
  #warnIfInitialIsAmbiguous(warning: string): void {
    if (this.#apiStyle === 'now' || this.#initial === undefined) return;
    const { value } = this.#initial;
    const earlier = msgpackCopyIfPossible(value);
    if (earlier !== value && !sameChunks(this.#bytesOf(earlier), this.#bytesOf(this.#legacyOf(value, 'own').value)))
      this.warnOnce('initial', warning);
  }

  /** Returns the state, first converting it to or from the write-tracking form if the log's format requires the other form. */
  #current(): LegacyState<State> | TrackedValue {
    const state = this.#state;
    if (state instanceof TrackedValue) {
      if (!this.isTracked) this.#state = this.#legacyOf(this.#detachedCopy(state), 'as it is');
    } else if (this.isTracked) this.#install(this.#adoptLegacy(state));
    return this.#state;
  }

  /**
   * Copies an untracked state (log formats 1 to 7) into objects whose writes can be tracked. An `entries()` map is first reduced to what a
   * snapshot would preserve, so that replicas agree whether or not they were restored from one.
   */
  #adoptLegacy(state: LegacyState<State>): unknown {
    return this.#toOwned(this.#isEntries ? state.copy() : state.value);
  }

  #toOwned(value: State): unknown {
    return new Adopter().adopt(value instanceof Entries ? new Map(value) : value);
  }

  #adoptMigrated(value: State): unknown {
    const root = value instanceof Entries ? new Map(value) : value;
    const onLoss = (part: unknown, problem: string): void => {
      this.migrationLoss ??= `value${locate(root, part)}${problem}`;
    };
    const warnings = lossWarnings(
      '"migrate"',
      (_kind, message) => this.warnOnce('initial', message),
      (part) => locate(root, part),
    );
    return new Adopter({ onLoss, ...warnings }).adopt(root);
  }

  #install(root: unknown): void {
    if (this.#state instanceof TrackedValue) this.#state.replace(root);
    else this.#state = this.#trackedOf(root);
  }

  #trackedOf(root: unknown): TrackedValue {
    const pathTo = (part: unknown): string => locate(tracked.root, part);
    const tracked: TrackedValue = new TrackedValue(root, { locate: pathTo, ...lossWarnings('a command', this.warnOnce, pathTo) });
    return tracked;
  }

  #restoreLegacy(chunks: readonly Uint8Array[]): void {
    const state = this.#state;
    if (!(state instanceof TrackedValue)) return state.restore(chunks);
    const legacy = this.#legacyOf((this.#isEntries ? new Entries() : undefined) as State, 'own');
    legacy.restore(chunks);
    if (state.isInSlot) state.replace(this.#adoptLegacy(legacy));
    else this.#state = legacy;
  }

  #legacyOf(value: State, sharing: 'own' | 'as it is'): LegacyState<State> {
    return value instanceof Entries
      ? (new EntriesState(value, this.warnOnce) as unknown as LegacyState<State>)
      : new DataState(value, sharing, this.warnOnce);
  }

  /**
   * Prepares an initial or migrated value to become the state. Below log format 7 it is copied through MessagePack, as earlier releases
   * did. A program that uses the newer `reads` API skips that lossy copy if it evidently created the log itself (format 1), or needs
   * methods that the copy would lose.
   */
  #copyForFormat(value: State): State {
    if ((this.format ?? EXACT_FORMAT) >= EXACT_FORMAT) return value;
    if (this.#apiStyle === 'now' && (this.format === 1 || losesMethods(value))) return value;
    return msgpackCopyIfPossible(value);
  }

  /** Returns the state as commands receive it: the write-tracking root, wrapped in `Entries` if the value is `entries()`. */
  #toCommandState(root: unknown): State {
    if (!this.#isEntries) return root as State;
    if (this.#facade?.map !== root) this.#facade = { map: root, entries: new Entries(root as Map<string, unknown>) };
    return this.#facade?.entries as State;
  }

  #detachedCopy({ root }: TrackedValue): State {
    const copy = detach(root);
    return (this.#isEntries ? new Entries(copy as Map<string, unknown>) : copy) as State;
  }

  #bytesOf(value: State): Uint8Array[] {
    return [...new SnapshotWriter(this.#toOwned(value)).chunks()];
  }
}

const sameChunks = (one: readonly Uint8Array[], other: readonly Uint8Array[]): boolean =>
  one.length === other.length && one.every((chunk, i) => sameBytes(chunk, other[i] as Uint8Array));

/**
 * Like `msgpackCopy`, but returns the value itself if MessagePack cannot encode it. Such a value never ran on a release that copied through
 * MessagePack.
 */
const msgpackCopyIfPossible = <Value>(value: Value): Value => {
  try {
    return msgpackCopy(value);
  } catch {
    return value;
  }
};

/** The open transaction of a slot on a tracked value. */
class ValueSlot implements SlotTransaction {
  constructor(
    private readonly state: TrackedValue,
    private readonly onRollback: (state: TrackedValue) => void,
  ) {}

  commit(): void {
    this.state.commit();
  }

  rollback(): void {
    this.state.rollback();
    this.onRollback(this.state);
  }

  savepoint(): void {
    this.state.savepoint();
  }

  rollbackToSavepoint(): void {
    this.state.rollbackToSavepoint();
  }
}
