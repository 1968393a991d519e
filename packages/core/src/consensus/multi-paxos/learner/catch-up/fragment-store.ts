import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { ByteReader } from '../../../../encoding/byte-reader-writer.js';
import { ascii, structure } from '../../../../encoding/field-codecs.js';
import { recordOf } from '../../../storage-records.js';
import { snapshotFragment } from '../../messages/any-role.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, SnapshotFragment } from '../../messages.js';

interface StoredFragment {
  readonly donor: string;
  readonly fragment: SnapshotFragment;
}

const storedFragmentField = structure<StoredFragment>({ donor: ascii, fragment: snapshotFragment });
/** The first byte of a snapshot fragment record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const FRAGMENT_RECORD_TAG = 1;
/** Min bytes received before fragments are persisted. Fetching less than this again is faster than storing it. */
const MIN_PERSISTED_BYTES = 2 * 1024 * 1024;
/**
 * Free disk space that must remain beyond what an incoming snapshot needs, as a multiple of the log bytes between two snapshots. It is left
 * for the local acceptor, whose writes have priority.
 */
const FREE_SPACE_FACTOR = 2;

/**
 * Persists the fragments of an incoming snapshot, so that the transfer can resume after a restart. They are stored as auxiliary
 * (`setAside`) records to allow downgrades, since a learner of an older version refuses to start on unknown regular records.
 */
export class FragmentStore {
  /**
   * The first fragments of a transfer, held in memory until they reach `MIN_PERSISTED_BYTES`. Undefined afterwards, and for a resumed
   * transfer.
   */
  #buffered: SnapshotFragment[] | undefined = [];
  #bufferedBytes = 0;
  #isPersisting = false;
  isEmpty = true;

  /**
   * `snapshotBytes` is the amount of log between two snapshots. `retained` yields the learner's other records that share the auxiliary
   * (`setAside`) storage with the fragments, and must survive when those are deleted.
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
      this.isEmpty = false;
      yield storedFragmentField.read(reader);
    }
  }

  /** Continues a snapshot transfer that was interrupted by a restart: further fragments are written to disk after those already there. */
  resume(): void {
    this.#buffered = undefined;
    this.#isPersisting = true;
  }

  /**
   * Adds the next fragment. Returns false if the transfer must wait for the confirmation that it is durable. `bytes` is the size of the
   * whole snapshot, as far as it is known.
   */
  add(donor: string, fragment: SnapshotFragment, bytes: number): boolean {
    if (this.#buffered !== undefined) {
      this.#buffered.push(fragment);
      this.#bufferedBytes += fragment.bytes.length;
      if (this.#bufferedBytes < MIN_PERSISTED_BYTES) return true;
      if (this.hasDiskSpace(bytes)) for (const each of this.#buffered) this.#persist(donor, each);
      this.#buffered = undefined;
      return true;
    }
    if (this.#isPersisting && !this.hasDiskSpace(bytes)) this.clear();
    if (this.#isPersisting) this.#persist(donor, fragment);
    return !this.#isPersisting;
  }

  /** True if the disk can hold a state of `bytes` twice: as fragments and as a snapshot. */
  hasDiskSpace(bytes: number): boolean {
    return (this.context.freeBytes?.() ?? Number.POSITIVE_INFINITY) >= 2 * bytes + FREE_SPACE_FACTOR * this.snapshotBytes;
  }

  /** Deletes the stored fragments, because the state is in a durable snapshot or a different one will be fetched. */
  clear(): void {
    this.#isPersisting = false;
    if (!this.isEmpty) this.effects.clearAside(this.retained);
    this.isEmpty = true;
  }

  /** Deletes the stored fragments of any earlier snapshot, and starts buffering those of a new transfer in memory. */
  startNewSnapshot(): void {
    this.clear();
    this.#buffered = [];
    this.#bufferedBytes = 0;
  }

  #persist(donor: string, fragment: SnapshotFragment): void {
    this.#isPersisting = true;
    this.isEmpty = false;
    const { transfer, fragment: number } = fragment;
    this.effects.setAside(recordOf(FRAGMENT_RECORD_TAG, storedFragmentField, { donor, fragment }), {
      kind: Kind.fragmentDurable,
      transfer,
      fragment: number,
    });
  }
}
