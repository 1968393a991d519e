import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
import { ascii, structure } from '../../../encoding/fields.js';
import { recordOf } from '../../record.js';
import { snapshotFragment } from '../messages/any-role.js';
import type { MultiPaxosMessage, SnapshotFragment } from '../messages.js';

/** A stored snapshot fragment and its donor. */
interface StoredFragment {
  readonly donor: string;
  readonly fragment: SnapshotFragment;
}

const keptField = structure<StoredFragment>({ donor: ascii, fragment: snapshotFragment });
/** The type tag of fragment records among the records that a learner sets aside. */
const FRAGMENT_RECORD_TAG = 1;
/** Min bytes received before fragments are persisted. Fetching less than this again is faster than storing it. */
const MIN_PERSISTED_BYTES = 2 * 1024 * 1024;
/**
 * Free space required in addition to the snapshot, as a multiple of the log bytes between two snapshots. The local acceptor has priority.
 */
const FREE_SPACE_FACTOR = 2;

/**
 * Persists the fragments of an incoming snapshot, so that the transfer can resume after a restart. They are stored as aside records to
 * allow downgrades, since a learner of an older version refuses to start on unknown regular records.
 */
export class FragmentStore {
  /** The first fragments, buffered until there are enough to persist; undefined once that is decided. */
  #early: SnapshotFragment[] | undefined = [];
  #earlyBytes = 0;
  #isKeeping = false;
  /** True if no fragments are on disk. */
  #isEmpty = true;

  /**
   * `snapshotBytes` is the amount of log between two snapshots. `retained` yields the learner's other aside records, which must survive
   * `clear`.
   */
  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'freeBytes'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly snapshotBytes: number,
    private readonly retained?: Iterable<Uint8Array>,
  ) {}

  /**
   * Yields the fragments that an earlier incarnation persisted, in order of arrival. The sequence may end anywhere, and may include
   * fragments of earlier snapshots.
   */
  *recovered(): Generator<StoredFragment> {
    for (const record of this.context.recovered.aside ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() !== FRAGMENT_RECORD_TAG) continue;
      this.#isEmpty = false;
      yield keptField.read(reader);
    }
  }

  get isEmpty(): boolean {
    return this.#isEmpty;
  }

  /** Resumes persisting fragments for the recovered transfer. */
  goOn(): void {
    this.#early = undefined;
    this.#isKeeping = true;
  }

  /**
   * Adds the next fragment. Returns false if the transfer must wait for the confirmation that it is durable. `bytes` is the size of the
   * whole snapshot, as far as it is known.
   */
  add(donor: string, fragment: SnapshotFragment, bytes: number): boolean {
    if (this.#early !== undefined) {
      this.#early.push(fragment);
      this.#earlyBytes += fragment.bytes.length;
      if (this.#earlyBytes < MIN_PERSISTED_BYTES) return true;
      if (this.hasRoom(bytes)) for (const each of this.#early) this.#keep(donor, each);
      this.#early = undefined;
      return true;
    }
    if (this.#isKeeping && !this.hasRoom(bytes)) this.clear();
    if (this.#isKeeping) this.#keep(donor, fragment);
    return !this.#isKeeping;
  }

  /** True if the disk can hold a state of `bytes` twice: as fragments and as a snapshot. */
  hasRoom(bytes: number): boolean {
    return (this.context.freeBytes?.() ?? Number.POSITIVE_INFINITY) >= 2 * bytes + FREE_SPACE_FACTOR * this.snapshotBytes;
  }

  /** Deletes the stored fragments, because the state is in a durable snapshot or a different one will be fetched. */
  clear(): void {
    this.#isKeeping = false;
    if (!this.#isEmpty) this.effects.clearAside(this.retained);
    this.#isEmpty = true;
  }

  /** Resets for a new transfer. */
  begin(): void {
    this.clear();
    this.#early = [];
    this.#earlyBytes = 0;
  }

  #keep(donor: string, fragment: SnapshotFragment): void {
    this.#isKeeping = true;
    this.#isEmpty = false;
    const { transfer, fragment: number } = fragment;
    this.effects.setAside(recordOf(FRAGMENT_RECORD_TAG, keptField, { donor, fragment }), {
      kind: 'fragmentKept',
      transfer,
      fragment: number,
    });
  }
}
