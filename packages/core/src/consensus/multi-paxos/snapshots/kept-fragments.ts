import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
import { ascii, structure } from '../../../encoding/fields.js';
import { recordOf } from '../../record.js';
import { snapshotFragment } from '../messages/any-role.js';
import type { MultiPaxosMessage, SnapshotFragment } from '../messages.js';

/** A fragment, and who sent it. */
interface Kept {
  readonly donor: string;
  readonly fragment: SnapshotFragment;
}

const keptField = structure<Kept>({ donor: ascii, fragment: snapshotFragment });
/** The kind of its records. */
const FRAGMENT = 1;
/** Of a state, fewer bytes are fetched again rather than kept: that is sooner done. */
const LEAST = 2 * 1024 * 1024;
/** So many times the bytes of log between two snapshots must be free beside a state: the acceptor of this node comes first. */
const SPARE = 2;

/**
 * The fragments of a state that is on its way to this node, on its disk: after a restart it goes on where it stopped. They are set aside, since a
 * learner of an older version, which somebody may go back to, does not start on records that it does not know.
 */
export class KeptFragments {
  /** Those that are kept once there are enough; undefined when that was decided. */
  #early: SnapshotFragment[] | undefined = [];
  #earlyBytes = 0;
  #isKeeping = false;
  /** Whether the disk has any. */
  #isEmpty = true;

  /** `snapshotBytes`: of the log, between two snapshots. `retained`: other records that the learner has set aside. */
  constructor(
    private readonly context: Pick<ActorContext, 'recovered' | 'freeBytes'>,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly snapshotBytes: number,
    private readonly retained?: Iterable<Uint8Array>,
  ) {}

  /** What an earlier life has kept, in the order in which it came. It may end anywhere, and some may be of earlier states. */
  *recovered(): Generator<Kept> {
    for (const record of this.context.recovered.aside ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() !== FRAGMENT) continue;
      this.#isEmpty = false;
      yield keptField.read(reader);
    }
  }

  get isEmpty(): boolean {
    return this.#isEmpty;
  }

  /** More of the state comes that was recovered. */
  goOn(): void {
    this.#early = undefined;
    this.#isKeeping = true;
  }

  /** The next fragment. False if the transfer must wait until the learner is told that it is durable. `bytes`: of the whole state, as far as is known. */
  add(donor: string, fragment: SnapshotFragment, bytes: number): boolean {
    if (this.#early !== undefined) {
      this.#early.push(fragment);
      this.#earlyBytes += fragment.bytes.length;
      if (this.#earlyBytes < LEAST) return true;
      if (this.hasRoom(bytes)) for (const each of this.#early) this.#keep(donor, each);
      this.#early = undefined;
      return true;
    }
    if (this.#isKeeping && !this.hasRoom(bytes)) this.clear();
    if (this.#isKeeping) this.#keep(donor, fragment);
    return !this.#isKeeping;
  }

  /** Whether the disk can take a state twice that has so many bytes: on its way, and as a snapshot. */
  hasRoom(bytes: number): boolean {
    return (this.context.freeBytes?.() ?? Number.POSITIVE_INFINITY) >= 2 * bytes + SPARE * this.snapshotBytes;
  }

  /** They are not needed any more: the state is in a durable snapshot, or will be another one. */
  clear(): void {
    this.#isKeeping = false;
    if (!this.#isEmpty) this.effects.clearAside(this.retained);
    this.#isEmpty = true;
  }

  /** Another state comes. */
  begin(): void {
    this.clear();
    this.#early = [];
    this.#earlyBytes = 0;
  }

  #keep(donor: string, fragment: SnapshotFragment): void {
    this.#isKeeping = true;
    this.#isEmpty = false;
    const { transfer, fragment: number } = fragment;
    this.effects.setAside(recordOf(FRAGMENT, keptField, { donor, fragment }), { kind: 'fragmentKept', transfer, fragment: number });
  }
}
