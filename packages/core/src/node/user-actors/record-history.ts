import type { RecoveredRole } from '../../actor/actor.js';
import { encodeCommands as joinChunks, decodeCommands as splitChunks } from '../../replication/log/batch-encoding.js';

/** The first byte of each stored entry of a user actor, which marks the entry as a record or as a checkpoint. */
const RECORD = 0;
const CHECKPOINT = 1;

const entryOf = (type: number, bytes: Uint8Array): Uint8Array => {
  const entry = new Uint8Array(1 + bytes.length);
  entry[0] = type;
  entry.set(bytes, 1);
  return entry;
};

/**
 * The newest checkpoint of a user actor and its records since then. They stay in memory, because a storage is read only when the node starts,
 * and an actor can restart at any time. Each is stored as one entry: a type byte, then the content.
 */
export class RecordHistory {
  #entries: Uint8Array[] = [];
  #bytes = 0;

  constructor({ checkpoint = [], records }: RecoveredRole) {
    for (const entries of [checkpoint, records]) for (const entry of entries) this.#add(new Uint8Array(entry));
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a user actor's record to the in-memory history. Returns the bytes to write to the log: a type byte, then the record. */
  addRecord(record: Uint8Array): Uint8Array {
    return this.#add(entryOf(RECORD, record));
  }

  /** Replaces the history with a checkpoint. Returns the entry to persist. */
  addCheckpoint(chunks: readonly Uint8Array[]): Uint8Array {
    return this.#add(entryOf(CHECKPOINT, joinChunks(chunks)));
  }

  /**
   * Returns the user actor's last checkpoint and later records in their stored form, to be written as the chunks of one storage checkpoint.
   */
  entries(): readonly Uint8Array[] {
    return [...this.#entries];
  }

  /** Returns a copy of the history for a starting actor. */
  recovered(): RecoveredRole {
    const contents = this.#entries.map((entry) => entry.slice(1));
    if (this.#entries[0]?.[0] !== CHECKPOINT) return { records: contents };
    return { checkpoint: splitChunks(contents[0] as Uint8Array), records: contents.slice(1) };
  }

  #add(entry: Uint8Array): Uint8Array {
    if (entry[0] === CHECKPOINT) {
      this.#entries = [];
      this.#bytes = 0;
    }
    this.#entries.push(entry);
    this.#bytes += entry.length;
    return entry;
  }
}
