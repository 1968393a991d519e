import type { RecoveredRole } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader, ByteWriter } from '../../../encoding/byte-reader-writer.js';
import { text } from '../../../encoding/field-codecs.js';
import { type CheckpointDurable, EagerCheckpointer } from '../../eager-checkpointer.js';

/** Number of rounds reserved at a time, so that most changes need no storage record. */
const ROUNDS_PER_RESERVATION = 4096;

/**
 * A register proposer's durable state: the rounds that it may have used, its age (how often it was made to forget a key), and the keys that
 * it still has to delete. This ensures that it never reuses a round, however often it restarts. (`RULES.md` §1) Each record holds the
 * complete state.
 */
export class ProposerLog {
  #highestRound = 0;
  /** The highest round reserved on disk. No higher round has been used, so a restarted proposer continues above it. */
  #reservedUpTo = 0;
  #age = 0;
  readonly #deleting = new Set<string>();
  readonly #checkpointer: EagerCheckpointer;

  constructor(
    private readonly effects: Effects<CheckpointDurable>,
    { checkpoint = [], records }: RecoveredRole,
  ) {
    this.#checkpointer = new EagerCheckpointer(effects, () => this.#encodeRecord());
    for (const record of [...checkpoint, ...records]) this.#read(new ByteReader(record));
    this.#highestRound = this.#reservedUpTo;
  }

  get age(): number {
    return this.#age;
  }

  /** Returns the highest round that the proposer has used or seen. */
  used(): number {
    return this.#highestRound;
  }

  get keysToDelete(): ReadonlySet<string> {
    return this.#deleting;
  }

  /** Allocates an unused round. Its reservation is durable before any later message is sent. */
  allocateRound(): number {
    this.#highestRound++;
    if (this.#highestRound > this.#reservedUpTo) this.#persist(() => (this.#reservedUpTo = this.#highestRound + ROUNDS_PER_RESERVATION));
    return this.#highestRound;
  }

  /** Records a round that another node has used, so that only higher rounds are allocated. */
  observeRound(round: number): void {
    this.#highestRound = Math.max(this.#highestRound, round);
  }

  /**
   * Persists a new age (how often this proposer was made to forget a deleted key), and that only rounds above `round` are used from now on.
   */
  raiseFencingCounter(round: number, age = this.#age + 1): void {
    this.observeRound(round);
    this.#persist(() => {
      this.#reservedUpTo = Math.max(this.#reservedUpTo, this.#highestRound);
      this.#age = Math.max(this.#age, age);
    });
  }

  addPendingDeletion(key: string): void {
    if (!this.#deleting.has(key)) this.#persist(() => this.#deleting.add(key));
  }

  removePendingDeletion(key: string): void {
    if (this.#deleting.has(key)) this.#persist(() => this.#deleting.delete(key));
  }

  checkpointed(): void {
    this.#checkpointer.checkpointed();
  }

  #persist(change: () => void): void {
    change();
    this.effects.persist(this.#encodeRecord());
    this.#checkpointer.persisted();
  }

  #encodeRecord(): Uint8Array {
    let size = 8 + 8 + 4;
    for (const key of this.#deleting) size += text.size(key);
    const writer = new ByteWriter(size);
    writer.f64(this.#reservedUpTo);
    writer.f64(this.#age);
    writer.u32(this.#deleting.size);
    for (const key of this.#deleting) text.write(key, writer);
    return writer.bytes;
  }

  #read(reader: ByteReader): void {
    this.#reservedUpTo = Math.max(this.#reservedUpTo, reader.index());
    this.#age = Math.max(this.#age, reader.index());
    this.#deleting.clear();
    for (let left = reader.count(4); left > 0; left--) this.#deleting.add(text.read(reader));
  }
}
