import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { EXACT_FORMAT } from '../log/entry.js';
import { Adopter } from '../values/adopter.js';
import { Entries } from '../values/entries.js';
import type { LegacyState } from '../values/legacy-state.js';
import type { WarnOnce } from '../values/managed-state.js';
import { SnapshotWriter } from '../values/snapshot.js';
import { DataState } from './data-state.js';
import type { SharingPolicy } from './deep-copy.js';
import { EntriesState } from './entries-state.js';
import { losesMethods, msgpackCopy } from './msgpack-copy.js';

const OLDER_INITIAL =
  'this log has a format below 7, so commands see "initial" as release 0.3 and earlier ones copied it (a Map as an object, a Set as an array, a hole as undefined, bytes as a Buffer). If a later release created this log, its commands may now give different results: set legacyInitial: false';

/** Copies an initial or migrated value into an untracked state, as the releases that wrote log formats 1 to 7 did. */
export class InitialCopier<State> {
  /** `initial` is absent if the state was migrated from an earlier version, or is only restored into. */
  constructor(
    private readonly initial: { readonly value: State } | undefined,
    private readonly legacyInitial: boolean,
    private readonly warnOnce: WarnOnce,
  ) {}

  stateOf(value: State, sharing: SharingPolicy): LegacyState<State> {
    return value instanceof Entries
      ? (new EntriesState(value, this.warnOnce) as unknown as LegacyState<State>)
      : new DataState(value, sharing, this.warnOnce);
  }

  /**
   * Prepares an initial or migrated value to become the state. Below log format 7 it is copied through MessagePack, as earlier releases
   * did. Without `legacyInitial`, a program skips that lossy copy if it evidently created the log itself (format 1), or needs
   * methods that the copy would lose.
   */
  copyFor(format: number | undefined, value: State): State {
    if (isExact(format) || (!this.legacyInitial && (format === 1 || losesMethods(value)))) return value;
    return msgpackCopyIfPossible(value);
  }

  /** Returns a deep copy of an untracked state, for a migration. `isPristine` is true if the state is still the initial value. */
  copyOf(state: LegacyState<State>, format: number | undefined, isPristine: boolean): State {
    const source = isPristine && this.initial !== undefined ? this.initial.value : state.value;
    const copy = this.copyFor(format, source);
    return copy === source ? state.copy() : copy;
  }

  /**
   * Returns the state on which the first command of a log must run, if that is not the current one. `restored` returns the current value,
   * and is absent if that is still an exact copy of the initial value.
   */
  firstState(format: number | undefined, restored: (() => State) | undefined): LegacyState<State> | undefined {
    if (this.initial === undefined || (restored === undefined && isExact(format))) return undefined;
    const { value } = this.initial;
    const wanted = this.stateOf(this.copyFor(format, value), 'own');
    if (!isExact(format)) this.#warnIfAmbiguous();
    if (restored === undefined) return wanted;
    // The state may have been restored from the snapshot of a log without commands. Replace it only if it still equals the initial value,
    // as copied by this release or an earlier one.
    const current = chunksOf(restored());
    const equals = (other: State): boolean => sameChunks(current, chunksOf(other));
    const isInitial = (): boolean => equals(this.stateOf(value, 'own').value) || equals(msgpackCopyIfPossible(value));
    return !equals(wanted.value) && isInitial() ? wanted : undefined;
  }

  /**
   * Warns if the user's initial value would differ after the MessagePack copy that earlier releases made. Replicas could then start from
   * different states, because a log below format 7 does not record which release created it.
   */
  #warnIfAmbiguous(): void {
    if (!this.legacyInitial || this.initial === undefined) return;
    const { value } = this.initial;
    const earlier = msgpackCopyIfPossible(value);
    if (earlier !== value && !sameChunks(chunksOf(earlier), chunksOf(this.stateOf(value, 'own').value)))
      this.warnOnce('initial', OLDER_INITIAL);
  }
}

const isExact = (format = EXACT_FORMAT): boolean => format >= EXACT_FORMAT;

const chunksOf = (value: unknown): Uint8Array[] => [
  ...new SnapshotWriter(new Adopter().adopt(value instanceof Entries ? new Map(value) : value)).chunks(),
];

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
