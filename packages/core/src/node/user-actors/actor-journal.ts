import type { RecoveredRole } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import { concatBytes } from '../../encoding/concat-bytes.js';
import { encodeCommands as joinChunks, decodeCommands as splitChunks } from '../../replication/log/batch-encoding.js';

/** Timer message that starts a compaction, which moves a user actor's records from the node's log to a storage checkpoint. */
export interface Compact {
  readonly kind: 'compact';
}

/** Message that ends a compaction: the storage checkpoint that now holds a user actor's records is durable. */
export interface Compacted {
  readonly kind: 'compacted';
}

/** The first byte of each stored entry of a user actor, which marks the entry as a record or as a checkpoint. */
const RECORD = Uint8Array.of(0);
const CHECKPOINT = Uint8Array.of(1);

const isCheckpoint = (entry: Uint8Array | undefined): boolean => entry?.[0] === CHECKPOINT[0];

const MIN_COMPACTION_DELAY_MS = 10_000;
/**
 * Max average rate, in bytes per ms, at which a user actor's records are rewritten into checkpoints (compaction). Bounds the disk bandwidth
 * that a long history uses.
 */
const COMPACTION_BYTES_PER_MS = 1000;

/**
 * Persists the records of a user actor. All roles of a node share one log, and a record keeps its log segment from being deleted. So the
 * journal moves the records to a storage checkpoint soon after they were written, whether or not the actor emits checkpoints itself.
 */
export class ActorJournal {
  /**
   * The newest checkpoint of the actor and its records since then, each after its type byte. They stay in memory, because a storage is read
   * only when the node starts, and an actor can restart at any time.
   */
  #entries: Uint8Array[] = [];
  #bytes = 0;
  /**
   * True if the user actor has records in the node's log that are newer than its last storage checkpoint, so that another checkpoint is
   * needed.
   */
  #dirty = false;
  /** True if a storage checkpoint of the user actor's records (a compaction) is scheduled or being written. */
  #compacting = false;

  constructor(
    recovered: RecoveredRole,
    private readonly effects: Effects,
  ) {
    const records = [...recovered.records];
    for (const entries of [recovered.checkpoint ?? [], records]) for (const entry of entries) this.#add(new Uint8Array(entry));
    if (records.length > 0) this.#scheduleCompaction();
  }

  /** Returns a copy of the history for a starting actor. */
  recovered(): RecoveredRole {
    const contents = this.#entries.map((entry) => entry.slice(1));
    if (!isCheckpoint(this.#entries[0])) return { records: contents };
    return { checkpoint: splitChunks(contents[0] as Uint8Array), records: contents.slice(1) };
  }

  /**
   * Appends a user actor's record to the node's write-ahead log. Once it is durable, `then` is delivered to the `Supervisor` that runs the
   * actor.
   */
  persist(record: Uint8Array, then: Message | undefined): void {
    this.effects.persist(this.#add(concatBytes([RECORD, record])), then);
    this.#scheduleCompaction();
  }

  /**
   * Writes a user actor's checkpoint as an ordinary log record, not as a storage checkpoint. The actor's later messages thus wait until it
   * is durable, and the actor may emit checkpoints at any rate.
   */
  checkpoint(chunks: readonly Uint8Array[], then: Message | undefined): void {
    this.effects.persist(this.#add(concatBytes([CHECKPOINT, joinChunks(chunks)])), then);
    this.#scheduleCompaction();
  }

  compact(): void {
    this.#dirty = false;
    this.effects.checkpoint([...this.#entries], { kind: 'compacted' } satisfies Compacted);
  }

  compacted(): void {
    this.#compacting = false;
    if (this.#dirty) this.#scheduleCompaction();
  }

  #add(entry: Uint8Array): Uint8Array {
    if (isCheckpoint(entry)) {
      this.#entries = [];
      this.#bytes = 0;
    }
    this.#entries.push(entry);
    this.#bytes += entry.length;
    return entry;
  }

  #scheduleCompaction(): void {
    this.#dirty = true;
    if (this.#compacting) return;
    this.#compacting = true;
    const delay = Math.max(MIN_COMPACTION_DELAY_MS, this.#bytes / COMPACTION_BYTES_PER_MS);
    this.effects.startTimer('compact', delay, { kind: 'compact' } satisfies Compact);
  }
}
