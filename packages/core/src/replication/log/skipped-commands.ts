import { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { type Field, index, list, structure, u32 } from '../../encoding/fields.js';
import { type Entry, EntryType, emptyEntry } from './entry.js';
import type { LeaderFence } from './leader-fence.js';

/** The commands of a batch that are skipped because the state machine threw while applying them. */
export interface SkippedCommands {
  readonly slot: number;
  /** The indexes of the skipped commands in the batch, in order. */
  readonly commands: readonly number[];
}

export const skippedCommandsField: Field<SkippedCommands> = structure<SkippedCommands>({ slot: index, commands: list(u32, 4) });

/**
 * Creates the entry that records skipped commands, in a slot after their batch. It is a tick with a payload. Versions that do not know this
 * payload would ignore it, and never reach the entry because they stop at the batch.
 */
export const skippedCommandsEntry = (time: number, firstBallot: string | undefined, passed: SkippedCommands): Entry => {
  const writer = new ByteWriter(skippedCommandsField.size(passed));
  skippedCommandsField.write(passed, writer);
  return { ...emptyEntry(EntryType.Tick, time), firstBallot, payload: writer.bytes };
};

/** Returns the skipped commands that an entry records, if it is a `skippedCommandsEntry`. Throws `MalformedError`. */
export const skippedCommandsIn = ({ type, payload }: Entry): SkippedCommands | undefined =>
  type === EntryType.Tick && payload.length > 0 ? skippedCommandsField.read(new ByteReader(payload)) : undefined;

/** Scans later log slots for a record of the commands to skip in a batch, before that batch is executed. */
export class LookAhead {
  /** The next slot to scan. */
  next: number;

  /** `leaderFence` is the leader fence as of the batch's slot. The scan mutates it. */
  constructor(
    private readonly slot: number,
    private readonly leaderFence: LeaderFence,
  ) {
    this.next = slot + 1;
  }

  /**
   * Scans the chosen entries that follow the batch for its skip mark. Returns the indexes of the commands to skip, or undefined if no mark
   * is chosen yet.
   */
  look(entryAt: (slot: number) => Entry | undefined): readonly number[] | undefined {
    for (let entry = entryAt(this.next); entry !== undefined; entry = entryAt(++this.next)) {
      this.leaderFence.follow(entry);
      const passed = skippedCommandsIn(entry);
      if (passed?.slot === this.slot && !this.leaderFence.isOver(entry, true)) return passed.commands;
    }
    return undefined;
  }
}

/** Max number of batches to remember. The log records skipped commands soon after their batch. */
const MAX_REMEMBERED_BATCHES = 10_000;

const rememberedField = structure<{ readonly since: number; readonly slots: readonly number[] }>({ since: index, slots: list(index, 8) });

/**
 * The most recent batches in which commands were skipped. They are stored in snapshots, because a node that installs a snapshot may still
 * reach the entries that record the skips, and must know whether its state agrees with them.
 */
export class SkipHistory {
  #slots = new Set<number>();
  /** Nothing is known about batches below this slot, because an older version wrote the snapshot. */
  #since = 0;

  add(slot: number): void {
    this.#slots.add(slot);
    if (this.#slots.size > MAX_REMEMBERED_BATCHES) this.#slots.delete(this.#slots.values().next().value as number);
  }

  /** Returns false if every command of the batch in `slot` is known to have taken effect. */
  has(slot: number): boolean {
    return slot < this.#since || this.#slots.has(slot);
  }

  saved(): Uint8Array {
    const remembered = { since: this.#since, slots: [...this.#slots] };
    const writer = new ByteWriter(rememberedField.size(remembered));
    rememberedField.write(remembered, writer);
    return writer.bytes;
  }

  /**
   * Resets the set after the state was replaced by a snapshot of all slots below `next`. `saved` is the set stored in that snapshot. Throws
   * `MalformedError`.
   */
  restore(next: number, saved: Uint8Array | undefined): void {
    const { since, slots } = saved === undefined ? { since: next, slots: [] } : rememberedField.read(new ByteReader(saved));
    this.#since = since;
    this.#slots = new Set(slots);
  }
}
