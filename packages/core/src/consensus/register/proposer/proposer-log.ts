import type { RecoveredRole } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader, ByteWriter } from '../../../encoding/bytes.js';
import { text } from '../../../encoding/fields.js';
import { type Checkpointed, EagerCheckpointer } from '../../eager-checkpointer.js';

/** Number of rounds reserved at a time, so that most changes need no storage record. */
const ROUNDS_PER_RESERVATION = 4096;

/**
 * A register proposer's durable state: the rounds that it may have used, its age (how often it was made to forget a key), and the keys that
 * it still has to delete. This ensures that it never reuses a round, however often it restarts. (`RULES.md` §1) Each record holds the
 * complete state.
 */
export class ProposerLog {
  #used = 0;
  /** The end of the reserved block: the last record guarantees that no higher round was used. */
  #ceiling = 0;
  #age = 0;
  readonly #deleting = new Set<string>();
  readonly #kept: EagerCheckpointer;

  constructor(
    private readonly effects: Effects<Checkpointed>,
    { checkpoint = [], records }: RecoveredRole,
  ) {
    this.#kept = new EagerCheckpointer(effects, () => this.#record());
    for (const record of [...checkpoint, ...records]) this.#read(new ByteReader(record));
    this.#used = this.#ceiling;
  }

  get age(): number {
    return this.#age;
  }

  /** Returns the highest round that the proposer has used or seen. */
  used(): number {
    return this.#used;
  }

  /** The keys whose tombstones the proposer still has to remove. */
  get deleting(): ReadonlySet<string> {
    return this.#deleting;
  }

  /** Allocates an unused round. Its reservation is durable before any later message is sent. */
  take(): number {
    this.#used++;
    if (this.#used > this.#ceiling) this.#persist(() => (this.#ceiling = this.#used + ROUNDS_PER_RESERVATION));
    return this.#used;
  }

  /** Records a round that another node has used, so that only higher rounds are allocated. */
  seen(round: number): void {
    this.#used = Math.max(this.#used, round);
  }

  /** Persists a new age, and that only rounds above `round` are used from now on. */
  growOlder(round: number, age = this.#age + 1): void {
    this.seen(round);
    this.#persist(() => {
      this.#ceiling = Math.max(this.#ceiling, this.#used);
      this.#age = Math.max(this.#age, age);
    });
  }

  toDelete(key: string): void {
    if (!this.#deleting.has(key)) this.#persist(() => this.#deleting.add(key));
  }

  deleted(key: string): void {
    if (this.#deleting.has(key)) this.#persist(() => this.#deleting.delete(key));
  }

  checkpointed(): void {
    this.#kept.checkpointed();
  }

  #persist(change: () => void): void {
    change();
    this.effects.persist(this.#record());
    this.#kept.persisted();
  }

  #record(): Uint8Array {
    let size = 8 + 8 + 4;
    for (const key of this.#deleting) size += text.size(key);
    const writer = new ByteWriter(size);
    writer.f64(this.#ceiling);
    writer.f64(this.#age);
    writer.u32(this.#deleting.size);
    for (const key of this.#deleting) text.write(key, writer);
    return writer.bytes;
  }

  #read(reader: ByteReader): void {
    this.#ceiling = Math.max(this.#ceiling, reader.index());
    this.#age = Math.max(this.#age, reader.index());
    this.#deleting.clear();
    for (let left = reader.count(4); left > 0; left--) this.#deleting.add(text.read(reader));
  }
}
