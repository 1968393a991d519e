import { type Entry, EntryType } from '@synod/core/consensus';
import { sameDraft, sizeOfEntry } from '@synod/core/internal';
import { FastTallies } from '../fast-tally.js';
import type { FastQuorumSystem } from '../quorums.js';
import { hasWaitingProposer, keyOf, sameValue } from './entry-helpers.js';

/**
 * Max number of decided batches to remember, so that the coordinator does not find another slot for a batch whose proposal arrives after it
 * was decided.
 */
const MAX_DECIDED_BATCHES = 4096;

/** The proposals and votes that the coordinator has seen for one undecided log slot. */
export interface ContestedSlot {
  readonly votes: FastTallies<Entry>;
  /** All distinct entries that were proposed or voted for in the slot. */
  readonly values: Entry[];
  /** Total size of `values` in bytes. */
  bytes: number;
  /** Number of times that the coordinator has asked all acceptors to vote in the slot. */
  retries: number;
  /** When the coordinator's timeout for this slot began: at the slot's first proposal or vote, or the coordinator's last action on it. */
  since: number;
}

/**
 * The coordinator's table of the undecided slots in which proposers compete on the fast path, and of the batches proposed in them. The
 * table has no size limit of its own, so the coordinator must bound the number of slots.
 */
export class ContestedSlotTable {
  readonly #slots = new Map<number, ContestedSlot>();
  /** Keys of the batches that are proposed but not decided. */
  readonly #open = new Set<string>();
  /** The last decided entry's draft, by the key of its batch. */
  readonly #decided = new Map<string, Uint8Array | undefined>();
  #bytes = 0;

  constructor(private readonly quorum: FastQuorumSystem) {}

  /** Total size in bytes of the entries proposed in the undecided slots. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The entries in undecided slots whose proposers are still waiting for an outcome. */
  get undecided(): readonly Entry[] {
    return [...this.#slots.values()].flatMap(({ values }) => values.filter(hasWaitingProposer));
  }

  isOpen(session: number, seq: number): boolean {
    return this.#open.has(keyOf({ session, seq }));
  }

  /** Returns true if the entry has won a slot. Another draft of the same batch does not count, because it may have been outdated. */
  wasDecided(entry: Entry): boolean {
    const key = keyOf(entry);
    return this.#decided.has(key) && sameDraft(this.#decided.get(key), entry.draft);
  }

  /** Returns the state of a slot, creating it with the start time `now` if necessary. */
  at(slot: number, now: number): ContestedSlot {
    return this.#slots.getOrInsertComputed(slot, () => ({
      votes: new FastTallies(this.quorum, sameValue),
      values: [],
      bytes: 0,
      retries: 0,
      since: now,
    }));
  }

  /** Records a proposal of an entry in a slot, and marks the entry as in flight (`isOpen`) until that slot is decided. */
  addProposal(contested: ContestedSlot, entry: Entry): void {
    this.addValue(contested, entry);
    this.#open.add(keyOf(entry));
  }

  /**
   * Adds an entry to a slot's candidate values, such as one seen in a vote. Unlike `addProposal`, it does not mark the entry as in flight.
   */
  addValue(contested: ContestedSlot, entry: Entry): void {
    if (contested.values.some((known) => sameValue(known, entry))) return;
    const bytes = sizeOfEntry(entry);
    contested.values.push(entry);
    contested.bytes += bytes;
    this.#bytes += bytes;
  }

  /** Removes a slot that was decided for `value`, and returns the other entries that competed for it. */
  decide(slot: number, value: Entry): readonly Entry[] {
    const { values, bytes } = this.#slots.get(slot) ?? { values: [], bytes: 0 };
    this.#slots.delete(slot);
    this.#bytes -= bytes;
    if (value.type === EntryType.Batch) this.#rememberDecided(value);
    for (const one of values) this.#open.delete(keyOf(one));
    return values.filter((one) => !sameValue(one, value));
  }

  #rememberDecided(entry: Entry): void {
    this.#decided.set(keyOf(entry), entry.draft);
    if (this.#decided.size > MAX_DECIDED_BATCHES) this.#decided.delete(this.#decided.keys().next().value as string);
  }
}
