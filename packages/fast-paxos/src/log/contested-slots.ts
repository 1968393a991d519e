import { type Entry, EntryType } from '@synod/core/consensus';
import type { FastQuorumSystem } from '../quorums.js';
import { ContestedSlot } from './contested-slot.js';
import { hasWaitingProposer, keyOf, sameValue } from './value.js';

/** Max number of decided batches to remember, so that a late proposal of one of them is not proposed again. */
const MAX_DECIDED_BATCHES = 4096;

/** The undecided slots of an open ballot, and the batches proposed in them. The caller must bound the number of slots. */
export class ContestedSlots {
  readonly #slots = new Map<number, ContestedSlot>();
  /** Keys of the batches that are proposed but not decided. */
  readonly #open = new Set<string>();
  readonly #decided = new Set<string>();
  #bytes = 0;

  constructor(private readonly quorum: FastQuorumSystem) {}

  /** Total size in bytes of the entries proposed in the undecided slots. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Entries that a proposer is waiting for and that have not won a slot yet. */
  get undecided(): readonly Entry[] {
    return [...this.#slots.values()].flatMap(({ values }) => values.filter(hasWaitingProposer));
  }

  isOpen(session: number, seq: number): boolean {
    return this.#open.has(keyOf({ session, seq }));
  }

  wasDecided(entry: Entry): boolean {
    return this.#decided.has(keyOf(entry));
  }

  /** Returns the state of a slot, creating it with the start time `now` if necessary. */
  at(slot: number, now: number): ContestedSlot {
    let contested = this.#slots.get(slot);
    if (contested === undefined) this.#slots.set(slot, (contested = new ContestedSlot(this.quorum, now)));
    return contested;
  }

  /** Records a proposal of an entry in a slot, and marks the entry as open. */
  proposed(contested: ContestedSlot, entry: Entry): void {
    this.heard(contested, entry);
    this.#open.add(keyOf(entry));
  }

  /** Adds an entry to a slot's known values, without marking it as open. */
  heard(contested: ContestedSlot, entry: Entry): void {
    this.#bytes += contested.proposed(entry);
  }

  /** Records that the slot is decided for `value`. Returns the other entries that were proposed in it. */
  settle(slot: number, value: Entry): readonly Entry[] {
    const { values, bytes } = this.#slots.get(slot) ?? { values: [], bytes: 0 };
    this.#slots.delete(slot);
    this.#bytes -= bytes;
    if (value.type === EntryType.Batch) this.#remember(keyOf(value));
    for (const one of values) this.#open.delete(keyOf(one));
    return values.filter((one) => !sameValue(one, value));
  }

  #remember(key: string): void {
    this.#decided.add(key);
    if (this.#decided.size > MAX_DECIDED_BATCHES) this.#decided.delete(this.#decided.values().next().value as string);
  }
}
