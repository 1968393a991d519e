import { sameBytes } from '../../encoding/bytes.js';
import { digestBytes, extendDigest } from '../../encoding/digest.js';
import { sharedByCopies } from '../../package-copies.js';
import { formatThrown } from '../apply-errors.js';
import { resetContexts } from '../command-context.js';
import { DataState } from '../legacy/data-state.js';
import { EntriesState } from '../legacy/entries-state.js';
import type { LegacyState } from '../legacy/legacy-state.js';
import { losesMethods, msgpackCopy } from '../legacy/msgpack-copy.js';
import { EXACT_FORMAT, TRACKED_FORMAT } from '../log/entry.js';
import type { Restoring } from '../state-machine.js';
import { Adopter } from './adopter.js';
import { compatibleSnapshot } from './compatible-snapshot.js';
import { detach } from './detach.js';
import { Entries } from './entries.js';
import type { ApiStyle } from './initial-value.js';
import { locate } from './locate.js';
import type { ManagedState, SlotTransaction, WarnOnce } from './managed-state.js';
import { expose } from './ownership.js';
import { isSnapshotHeader, SnapshotReader, SnapshotWriter } from './snapshot.js';
import { TrackedValue } from './tracked-value.js';
import { instanceWarner, isDevelopment, writingReadMessage } from './warnings.js';

/** The origin of a state: its previous version, and the program's API style. */
export interface StateOrigin {
  /** The state of the previous version, if `initial` was migrated from it. */
  readonly before?: ManagedState<unknown> | undefined;
  readonly written?: ApiStyle;
}

/** Max size in bytes of a state for which a digest is computed for operators to compare. */
const MAX_DIGESTED_BYTES = 65_536;

const AMBIGUOUS_INITIAL =
  'release 3ac3ade5 and earlier ones copied this "initial" differently (a Map became an object, a Set an array, a hole undefined, bytes a Buffer). If such a release wrote this log, its commands may now give different results: see "Protocols without log formats" in docs/upgrade.md. Otherwise, replace "queries" or "query" with "reads" or "read" to end this warning';

const OLDER_INITIAL =
  'this log has a format below 7, so commands see "initial" as release 3ac3ade5 and earlier ones copied it (a Map as an object, a Set as an array, a hole as undefined, bytes as a Buffer). If a later release created this log, its commands may now give different results: see "Logs of earlier releases" in docs/upgrade.md';

const ROLLED_BACK = sharedByCopies<true>('rolled back');

/** Returns true if `error` was thrown by a command that ran outside a slot transaction and was rolled back. */
export const wasRolledBack = (error: unknown): boolean => ROLLED_BACK.has(Object(error));

/**
 * A replicated value that follows the rules of its log's format. From format 8 on, writes are tracked (`tracked-value.ts`). Below it, and under
 * protocols without formats, the rules of earlier releases apply (`../legacy/`). Every replica converts its value at the slot where format 8
 * starts.
 */
export class ValueState<State> implements ManagedState<State> {
  format: number | undefined;
  isWrapped = false;
  migrationLoss: string | undefined;
  /** The value. A new or restored value stays in the legacy form until its first use, because the format is not known earlier. */
  #state: LegacyState<State> | TrackedValue;
  /** The initial value, kept for `prepareInitial`. Set only for the first version of the state machine. */
  readonly #initial: { readonly value: State } | undefined;
  /** True if `#state` is an exact copy of `#initial`. */
  #isPristine = true;
  #isFormatless = false;
  #hasDigest: boolean;
  readonly #isEntries: boolean;
  readonly #apiStyle: ApiStyle;
  /** The cached `Entries` facade over the current root, if the value is `entries()`. */
  #facade: { readonly map: unknown; readonly entries: Entries<unknown> } | undefined;

  constructor(
    initial: State,
    { before, written = 'now' }: StateOrigin,
    private readonly warnOnce: WarnOnce,
  ) {
    this.format = before?.format;
    this.#apiStyle = written;
    this.#isEntries = initial instanceof Entries;
    this.#hasDigest = !this.#isEntries;
    this.#initial = before === undefined ? { value: initial } : undefined;
    if (before === undefined) this.#state = this.#legacyOf(initial, 'own');
    else {
      // A dry run migrates through several versions at once, so it carries earlier losses forward. With a log, they were already reported.
      if (before.format === undefined) this.migrationLoss = before.migrationLoss;
      const owned = this.#adoptMigrated(initial);
      const isTracked = before.format !== undefined && this.isTracked;
      this.#state = isTracked ? this.#trackedOf(owned) : this.#legacyOf(this.#copiedByFormat(initial), 'as it is');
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
    return state instanceof TrackedValue ? this.#detached(state) : state.value;
  }

  get hasChanged(): boolean {
    return this.#state instanceof TrackedValue && this.#state.hasChanged;
  }

  follow(format: number): void {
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
    this.follow(TRACKED_FORMAT);
    return () => {
      [this.#state, this.format, this.#isFormatless] = before;
    };
  }

  prepareInitial(): boolean {
    if (this.#initial === undefined || (this.#isPristine && (this.format ?? EXACT_FORMAT) >= EXACT_FORMAT)) return false;
    const { value } = this.#initial;
    const wanted = this.#legacyOf(this.#copiedByFormat(value), 'own');
    if ((this.format ?? EXACT_FORMAT) < EXACT_FORMAT) this.#warnIfInitialIsAmbiguous(OLDER_INITIAL);
    if (!this.#isPristine) {
      // The state may come from the snapshot of an unused log, which any release may have written. Any other state is left unchanged.
      const current = this.#bytesOf(this.value);
      const equals = (other: State): boolean => samePieces(current, this.#bytesOf(other));
      if (equals(wanted.value) || !(equals(this.#legacyOf(value, 'own').value) || equals(msgpackCopyIfPossible(value)))) return false;
    }
    this.#state = wanted;
    this.#isPristine = false;
    return true;
  }

  beginSlot(): SlotTransaction | undefined {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return undefined;
    state.begin();
    return {
      commit: () => state.commit(),
      rollback: () => {
        state.rollback();
        resetContexts(this.#exposed(expose(state.root)));
      },
    };
  }

  change<Result>(command: (state: State) => Result): Result {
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
    } catch (thrown) {
      state.rollback();
      const error = Object(thrown) === thrown ? (thrown as object) : new Error(formatThrown(thrown), { cause: thrown });
      ROLLED_BACK.set(error, true);
      throw error;
    }
  }

  /** A separate method, so that `change` allocates no closure context for other values. */
  #onExposed<Result>(command: (state: State) => Result): (root: unknown) => Result {
    return (root) => command(this.#exposed(root));
  }

  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return state.ask(query, name);
    const onWrite = (): void => {
      if (isDevelopment()) throw new TypeError(writingReadMessage(name()));
      this.warnOnce(`query ${name()}`, writingReadMessage(name()));
    };
    return state.read((root) => query(this.#exposed(root)), onWrite) as Answer;
  }

  pieces(): Iterable<Uint8Array> {
    const state = this.#current();
    if (!(state instanceof TrackedValue) || this.format !== undefined) return state.pieces();
    return compatibleSnapshot(state.root, this.#isEntries) ?? state.pieces();
  }

  restoring(): Restoring {
    let reader: SnapshotReader | undefined;
    const legacyPieces: Uint8Array[] = [];
    return {
      add: (piece) => {
        if (reader !== undefined) reader.add(piece);
        else if (legacyPieces.length === 0 && isSnapshotHeader(piece)) reader = new SnapshotReader();
        else legacyPieces.push(piece);
      },
      finish: () => {
        if (reader === undefined) this.#restoreLegacy(legacyPieces);
        else this.#install(reader.finish());
        this.#isPristine = false;
        this.migrationLoss = undefined;
      },
    };
  }

  copy(): State {
    const state = this.#current();
    if (state instanceof TrackedValue) return this.#detached(state);
    const source = this.#isPristine && this.#initial !== undefined ? this.#initial.value : state.value;
    const copy = this.#copiedByFormat(source);
    return copy === source ? state.copy() : copy;
  }

  digest(): string | undefined {
    const state = this.#current();
    if (!(state instanceof TrackedValue)) return state.digest();
    if (!this.#hasDigest) return undefined;
    let [digest, bytes] = [0, 0];
    for (const piece of new SnapshotWriter(state.root).pieces()) {
      bytes += piece.length;
      this.#hasDigest = bytes <= MAX_DIGESTED_BYTES;
      if (!this.#hasDigest) return undefined;
      digest = extendDigest(digest, digestBytes(piece));
    }
    return digest.toString(16);
  }

  takeWriteDigest(): number {
    return this.#state instanceof TrackedValue ? this.#state.takeWriteDigest() : 0;
  }

  /**
   * Warns if earlier releases would have copied `initial` differently. A log without formats, or below format 7, does not record which
   * release created it.
   */
  #warnIfInitialIsAmbiguous(warning: string): void {
    if (this.#apiStyle === 'now' || this.#initial === undefined) return;
    const { value } = this.#initial;
    const earlier = msgpackCopyIfPossible(value);
    if (earlier !== value && !samePieces(this.#bytesOf(earlier), this.#bytesOf(this.#legacyOf(value, 'own').value)))
      this.warnOnce('initial', warning);
  }

  /** Returns the state, after converting it to the form that the format requires. */
  #current(): LegacyState<State> | TrackedValue {
    const state = this.#state;
    if (state instanceof TrackedValue) {
      if (!this.isTracked) this.#state = this.#legacyOf(this.#detached(state), 'as it is');
    } else if (this.isTracked) this.#install(this.#adopted(state));
    return this.#state;
  }

  /**
   * Converts a legacy state to owned objects. Entries are taken in their snapshot form, so that replicas agree whether or not they were
   * restored.
   */
  #adopted(state: LegacyState<State>): unknown {
    return this.#owned(this.#isEntries ? state.copy() : state.value);
  }

  #owned(value: State): unknown {
    return new Adopter().adopt(value instanceof Entries ? new Map(value) : value);
  }

  #adoptMigrated(value: State): unknown {
    const root = value instanceof Entries ? new Map(value) : value;
    const onLoss = (part: unknown, problem: string): void => {
      this.migrationLoss ??= `value${locate(root, part)}${problem}`;
    };
    return new Adopter({ onLoss }).adopt(root);
  }

  #install(root: unknown): void {
    if (this.#state instanceof TrackedValue) this.#state.replace(root);
    else this.#state = this.#trackedOf(root);
  }

  #trackedOf(root: unknown): TrackedValue {
    const pathTo = (part: unknown): string => locate(tracked.root, part);
    const tracked: TrackedValue = new TrackedValue(root, { locate: pathTo, onInstance: instanceWarner(this.warnOnce, pathTo) });
    return tracked;
  }

  #restoreLegacy(pieces: readonly Uint8Array[]): void {
    const state = this.#state;
    if (!(state instanceof TrackedValue)) return state.restore(pieces);
    const legacy = this.#legacyOf((this.#isEntries ? new Entries() : undefined) as State, 'own');
    legacy.restore(pieces);
    if (state.isInSlot) state.replace(this.#adopted(legacy));
    else this.#state = legacy;
  }

  #legacyOf(value: State, sharing: 'own' | 'as it is'): LegacyState<State> {
    return value instanceof Entries
      ? (new EntriesState(value, this.warnOnce) as unknown as LegacyState<State>)
      : new DataState(value, sharing, this.warnOnce);
  }

  /**
   * Below format 7, copies a value through MessagePack when it becomes the state; otherwise returns it unchanged. A program with `reads` is
   * newer than these formats, so it is exempt if it evidently created the log itself (format 1), or could not run without the exact value.
   */
  #copiedByFormat(value: State): State {
    if ((this.format ?? EXACT_FORMAT) >= EXACT_FORMAT) return value;
    if (this.#apiStyle === 'now' && (this.format === 1 || losesMethods(value))) return value;
    return msgpackCopyIfPossible(value);
  }

  /** Returns the state as commands receive it: the exposed root, wrapped in `Entries` if the value is `entries()`. */
  #exposed(root: unknown): State {
    if (!this.#isEntries) return root as State;
    if (this.#facade?.map !== root) this.#facade = { map: root, entries: new Entries(root as Map<string, unknown>) };
    return this.#facade?.entries as State;
  }

  #detached({ root }: TrackedValue): State {
    const copy = detach(root);
    return (this.#isEntries ? new Entries(copy as Map<string, unknown>) : copy) as State;
  }

  #bytesOf(value: State): Uint8Array[] {
    return [...new SnapshotWriter(this.#owned(value)).pieces()];
  }
}

const samePieces = (one: readonly Uint8Array[], other: readonly Uint8Array[]): boolean =>
  one.length === other.length && one.every((piece, i) => sameBytes(piece, other[i] as Uint8Array));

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
