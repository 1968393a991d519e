import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { type Field, index, list, structure, trailing, u32 } from '../../encoding/field-codecs.js';
import { type Entry, EntryType, emptyEntry } from './entry.js';
import type { LeaderFence } from './leader-fence.js';

/** The verdict on a batch: the commands that are skipped. From log format 10, a verdict without commands lets the batch stand. */
export interface SkippedCommands {
  readonly slot: number;
  /** The indexes of the skipped commands in the batch, in order. */
  readonly commands: readonly number[];
}

export const skippedCommandsField: Field<SkippedCommands> = structure<SkippedCommands>({ slot: index, commands: list(u32, 4) });

/**
 * Creates the log entry that records which commands of an earlier batch are skipped, encoded as a `Tick` entry with a payload. Older
 * releases would ignore the payload, but never reach the entry, because they stop at the batch that threw.
 */
export const skippedCommandsEntry = (time: number, firstBallot: string | undefined, skipped: SkippedCommands): Entry => {
  const payload = encodeField(skippedCommandsField, skipped);
  return { ...emptyEntry(EntryType.Tick, time), firstBallot, payload };
};

/** Returns the skipped commands that an entry records, if it is a `skippedCommandsEntry`. Throws `MalformedError`. */
export const skippedCommandsIn = ({ type, payload }: Entry): SkippedCommands | undefined =>
  type === EntryType.Tick && payload.length > 0 ? skippedCommandsField.read(new ByteReader(payload)) : undefined;

/** Scans later log slots for a record of the commands to skip in a batch, before that batch is executed. */
export class LookAhead {
  /** The next log slot to search for an entry that lists the batch's commands to skip. */
  next: number;

  /**
   * `slot` holds the batch. `leaderFence` identifies the leader in effect at that slot, so that deposed leaders' entries are ignored; the
   * scan mutates it.
   */
  constructor(
    private readonly slot: number,
    private readonly leaderFence: LeaderFence,
  ) {
    this.next = slot + 1;
  }

  /**
   * Scans the chosen entries after the batch for one that records which of its commands to skip. Returns their indexes, or undefined if no
   * such entry is chosen yet.
   */
  scan(entryAt: (slot: number) => Entry | undefined): readonly number[] | undefined {
    for (let entry = entryAt(this.next); entry !== undefined; entry = entryAt(++this.next)) {
      this.leaderFence.follow(entry);
      const skipped = skippedCommandsIn(entry);
      if (skipped?.slot === this.slot && !this.leaderFence.isAbandoned(entry, true)) return skipped.commands;
    }
    return undefined;
  }
}

/**
 * Max number of batches that `SkipHistory` remembers as having skipped commands. A bound is safe, because the log entry that records a skip
 * follows soon after its batch.
 */
const MAX_REMEMBERED_BATCHES = 10_000;

const slotsField = list(index, 8);
const historyField = structure<{ since: number; slots: readonly number[]; upheld?: readonly number[] | undefined }>({
  since: index,
  slots: slotsField,
  upheld: trailing(slotsField),
});

/** Adds a slot to a bounded set. Returns the slot that it evicts, or -1. */
const addBounded = (slots: Set<number>, slot: number): number => {
  slots.add(slot);
  const evicted = slots.size > MAX_REMEMBERED_BATCHES ? (slots.values().next().value as number) : -1;
  slots.delete(evicted);
  return evicted;
};

/**
 * The most recent batches in which commands were skipped. They are stored in snapshots, because a node that installs a snapshot may still
 * reach the entries that record the skips, and must know whether its state agrees with them.
 */
export class SkipHistory {
  #slots = new Set<number>();
  /**
   * The slot from which this history is valid. Skips in earlier batches are unknown, because they were evicted, or the state came from a
   * snapshot of an older release, which did not record them.
   */
  #since = 0;
  /** The most recent batches that a verdict has let stand. Later verdicts on them have no effect. */
  #upheld = new Set<number>();

  add(slot: number): void {
    this.#since = Math.max(this.#since, addBounded(this.#slots, slot) + 1);
  }

  uphold(slot: number): void {
    addBounded(this.#upheld, slot);
  }

  isUpheld(slot: number): boolean {
    return this.#upheld.has(slot);
  }

  /** Returns false if every command of the batch in `slot` is known to have taken effect. */
  has(slot: number): boolean {
    return slot < this.#since || this.#slots.has(slot);
  }

  encode(): Uint8Array {
    const upheld = this.#upheld.size > 0 ? [...this.#upheld] : undefined;
    return encodeField(historyField, { since: this.#since, slots: [...this.#slots], upheld });
  }

  /**
   * Restores the record of which batches had skipped commands, from a snapshot of all slots below `next`. `saved` is the encoded record in
   * that snapshot, if any. Throws `MalformedError`.
   */
  restore(next: number, saved: Uint8Array | undefined): void {
    const { since, slots, upheld } = saved === undefined ? { since: next, slots: [], upheld: [] } : decodeField(historyField, saved);
    this.#upheld = new Set(upheld);
    this.#since = since;
    this.#slots = new Set(slots);
  }
}
