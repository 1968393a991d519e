import type { RecoveredRole } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import { type Checkpointed, EagerCheckpointer } from './eager-checkpointer.js';

/**
 * Durable record of the highest round that this node has used. Each round is persisted before use, so none is reused, however often the
 * node restarts. (`RULES.md` §1)
 *
 * This is the only state that a leader must remember, and its actor persists nothing else. If the data directory is a stale copy, the
 * number is too low. The owner must therefore ask the acceptors for their promises before its first ballot in each incarnation (in
 * Multi-Paxos, `PreVoteRound.answered`).
 */
export class RoundLog {
  #used = 0;
  #begun = false;
  readonly #kept: EagerCheckpointer;

  /** Recovers from the actor's `context.recovered`. Throws `MalformedError` if that contains anything but round records. */
  constructor(
    private readonly effects: Effects<Checkpointed>,
    { checkpoint = [], records }: RecoveredRole,
  ) {
    this.#kept = new EagerCheckpointer(effects, () => roundRecord(this.#used));
    for (const record of [...checkpoint, ...records]) {
      this.#begun = true;
      this.#used = Math.max(this.#used, new ByteReader(record).index());
    }
  }

  /** True if a record was persisted, in this incarnation or an earlier one. */
  get begun(): boolean {
    return this.#begun;
  }

  /** The highest round that this node has ever used; 0 if none. */
  get used(): number {
    return this.#used;
  }

  /** Persists an initial record, which states that no round has been used yet. */
  begin(): void {
    this.#begun = true;
    this.#persist();
  }

  /** Reserves and returns an unused round above `seen`. The round is durable before any later message leaves the node. */
  take(seen: number): number {
    this.#used = Math.max(this.#used, seen) + 1;
    this.#persist();
    return this.#used;
  }

  /** Handles the `checkpointed` message, which the owning role must forward. */
  checkpointed(): void {
    this.#kept.checkpointed();
  }

  #persist(): void {
    this.effects.persist(roundRecord(this.#used));
    this.#kept.persisted();
  }
}

const roundRecord = (round: number): Uint8Array => {
  const writer = new ByteWriter(8);
  writer.f64(round);
  return writer.bytes;
};
