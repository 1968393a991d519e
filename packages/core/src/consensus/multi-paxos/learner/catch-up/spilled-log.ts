import { ByteReader, ByteWriter } from '../../../../encoding/byte-reader-writer.js';
import { type Entry, entriesField, sizeOfEntry } from '../../../../replication/log/entry.js';
import type { ScratchBlock, ScratchSpace } from '../../../../replication/state-machine.js';

/** Consecutive entries. The newest block is still in memory. */
interface Block {
  readonly first: number;
  /** The total size in bytes of the entries that were added before this block. */
  readonly offset: number;
  contents: Entry[] | ScratchBlock;
}

/** Max fraction of the free disk space for entries. The log and the state must still be able to grow. */
const MAX_DISK_FRACTION = 1 / 4;

/**
 * Executed entries that have left a `LogTail`, in the scratch space of an on-disk state. They spare a lagging learner a copy of that state.
 * They need not be durable: if any are lost, all are dropped, and the learner fetches a snapshot.
 */
export class SpilledLog {
  readonly #blocks: Block[] = [];
  /** The total size in bytes of all entries ever added. */
  #end = 0;

  constructor(
    private readonly space: ScratchSpace,
    private readonly blockBytes: number,
    /** Returns the size of the state. A longer log would cost more than another snapshot. */
    private readonly stateBytes: () => number,
  ) {}

  /** The oldest slot that is retained; undefined if none is. */
  get first(): number | undefined {
    return this.#blocks[0]?.first;
  }

  /** The total size in bytes up to which entries should be added. */
  get capacity(): number {
    return Math.min(this.stateBytes(), this.#availableBytes * MAX_DISK_FRACTION);
  }

  /** Returns the size in bytes of the entries from the block of `slot` on. */
  bytesFrom(slot: number): number {
    return this.#end - (this.#blocks[this.#indexOf(slot)]?.offset ?? this.#end);
  }

  /** Adds the entry that follows the last one. */
  push(slot: number, entry: Entry): void {
    let block = this.#blocks.at(-1);
    if (!Array.isArray(block?.contents)) this.#blocks.push((block = { first: slot, offset: this.#end, contents: [] }));
    const entries = block.contents as Entry[];
    entries.push(entry);
    this.#end += sizeOfEntry(entry);
    if (this.#end - block.offset < this.blockBytes) return;
    const writer = new ByteWriter(entriesField.size(entries));
    entriesField.write(entries, writer);
    const written = this.space.write(writer.bytes);
    if (written === undefined) this.clear();
    else block.contents = written;
  }

  /** Returns the entries from a retained `slot` to the end of its block. Returns none if they cannot be read. */
  from(slot: number): readonly Entry[] {
    const { first, contents } = this.#blocks[this.#indexOf(slot)] as Block;
    if (Array.isArray(contents)) return contents.slice(slot - first);
    const bytes = contents.read();
    if (bytes !== undefined) return entriesField.read(new ByteReader(bytes)).slice(slot - first);
    this.clear();
    return [];
  }

  /** Drops the oldest blocks beyond `maxBytes`, or beyond half of the disk space that is available. */
  trim(maxBytes: number): void {
    const minOffset = this.#end - Math.min(maxBytes, this.#availableBytes / 2);
    const count = this.#blocks.findIndex(({ offset }) => offset >= minOffset);
    if (count !== 0) this.#drop(count < 0 ? this.#blocks.length : count);
  }

  clear(): void {
    this.#drop(this.#blocks.length);
  }

  get #availableBytes(): number {
    return this.space.freeBytes() + this.bytesFrom(0);
  }

  #drop(count: number): void {
    for (const { contents } of this.#blocks.splice(0, count)) if (!Array.isArray(contents)) contents.release();
  }

  /** Returns the index of the last block that begins at or before `slot`, or else 0. */
  #indexOf(slot: number): number {
    let [low, high] = [0, this.#blocks.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.#blocks[middle] as Block).first <= slot) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
