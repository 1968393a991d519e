import type { RecoveredRole } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import { RecordHistory } from './record-history.js';

/** The timer that starts a compaction has fired. */
export interface Compact {
  readonly kind: 'compact';
}

/** The storage checkpoint of a compaction is durable. */
export interface Compacted {
  readonly kind: 'compacted';
}

const MIN_COMPACTION_DELAY_MS = 10_000;
/** Max average rate of compaction writes, in bytes per ms. Bounds the disk bandwidth used to rewrite a long history. */
const COMPACTION_BYTES_PER_MS = 1000;

/**
 * Persists the records of a user actor. All roles of a node share one log, and a record keeps its log segment from being deleted. So the
 * journal moves the records to a storage checkpoint soon after they were written, whether or not the actor emits checkpoints itself.
 */
export class ActorJournal {
  readonly #history: RecordHistory;
  /** True if the log has entries that no started compaction covers. */
  #dirty = false;
  /** True if a compaction is scheduled or running. */
  #compacting = false;

  constructor(
    recovered: RecoveredRole,
    private readonly effects: Effects,
  ) {
    const records = [...recovered.records];
    this.#history = new RecordHistory({ checkpoint: recovered.checkpoint ?? [], records });
    if (records.length > 0) this.#scheduleCompaction();
  }

  recovered(): RecoveredRole {
    return this.#history.recovered();
  }

  /** Persists a record. The supervisor receives `then` once the record is durable. */
  persist(record: Uint8Array, then: Message | undefined): void {
    this.effects.persist(this.#history.addRecord(record), then);
    this.#scheduleCompaction();
  }

  /** Writes the checkpoint to the log like a record, so later messages wait for it and checkpoints can follow each other at any rate. */
  checkpoint(pieces: readonly Uint8Array[], then: Message | undefined): void {
    this.effects.persist(this.#history.addCheckpoint(pieces), then);
    this.#scheduleCompaction();
  }

  compact(): void {
    this.#dirty = false;
    this.effects.checkpoint(this.#history.entries(), { kind: 'compacted' } satisfies Compacted);
  }

  compacted(): void {
    this.#compacting = false;
    if (this.#dirty) this.#scheduleCompaction();
  }

  #scheduleCompaction(): void {
    this.#dirty = true;
    if (this.#compacting) return;
    this.#compacting = true;
    const delay = Math.max(MIN_COMPACTION_DELAY_MS, this.#history.bytes / COMPACTION_BYTES_PER_MS);
    this.effects.startTimer('compact', delay, { kind: 'compact' } satisfies Compact);
  }
}
