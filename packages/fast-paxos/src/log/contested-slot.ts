import { type Entry, sizeOfEntry } from '@synod/core/consensus';
import type { FastQuorumSystem } from '../quorums.js';
import { FastTallies } from '../tally.js';
import { sameValue } from './value.js';

/** The coordinator's view of one undecided slot that is open to proposers. */
export class ContestedSlot {
  readonly votes: FastTallies<Entry>;
  /** All entries that were proposed or voted for in the slot. */
  readonly #values: Entry[] = [];
  #bytes = 0;
  /** Number of times that the coordinator has asked all acceptors to vote in the slot. */
  nudges = 0;

  /** `since` is the time of the slot's first proposal or vote, or of the coordinator's last action on it. */
  constructor(
    quorum: FastQuorumSystem,
    public since: number,
  ) {
    this.votes = new FastTallies(quorum, sameValue);
  }

  get values(): readonly Entry[] {
    return this.#values;
  }

  /** Total size of the values in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a value if it is new, and returns the number of bytes added. */
  proposed(value: Entry): number {
    if (this.#values.some((known) => sameValue(known, value))) return 0;
    const bytes = sizeOfEntry(value);
    this.#values.push(value);
    this.#bytes += bytes;
    return bytes;
  }
}
