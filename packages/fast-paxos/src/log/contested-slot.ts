import type { Entry } from '@synod/core/consensus';
import { sizeOfEntry } from '@synod/core/internal';
import { FastTallies } from '../fast-tally.js';
import type { FastQuorumSystem } from '../quorums.js';
import { sameValue } from './entry-helpers.js';

/** The proposals and votes that the coordinator has seen for one undecided log slot, in which proposers compete on the fast path. */
export class ContestedSlot {
  readonly votes: FastTallies<Entry>;
  /** All entries that were proposed or voted for in the slot. */
  readonly #values: Entry[] = [];
  #bytes = 0;
  /** Number of times that the coordinator has asked all acceptors to vote in the slot. */
  retries = 0;

  /**
   * `since` is when the coordinator's timeout for this slot began: at the slot's first proposal or vote, or the coordinator's last action
   * on it.
   */
  constructor(
    quorum: FastQuorumSystem,
    public since: number,
  ) {
    this.votes = new FastTallies(quorum, sameValue);
  }

  get values(): readonly Entry[] {
    return this.#values;
  }

  /** Total size in bytes of the distinct entries that compete for this slot. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds an entry to those that compete for this slot. Returns its size in bytes, or 0 if it was already among them. */
  addValue(value: Entry): number {
    if (this.#values.some((known) => sameValue(known, value))) return 0;
    const bytes = sizeOfEntry(value);
    this.#values.push(value);
    this.#bytes += bytes;
    return bytes;
  }
}
