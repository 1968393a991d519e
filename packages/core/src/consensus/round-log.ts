import type { RecoveredRole } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import { ByteReader, ByteWriter } from '../encoding/byte-reader-writer.js';
import { type CheckpointDurable, EagerCheckpointer } from './eager-checkpointer.js';

/**
 * Durable record of the highest round that this node has used. Each round is persisted before use, so none is reused, however often the
 * node restarts. (`RULES.md` §1)
 *
 * This is the only state that a leader must remember, and its actor persists nothing else. If the data directory is a stale copy, the
 * number is too low. The owner must therefore ask the acceptors for their promises before its first ballot in each incarnation (in
 * Multi-Paxos, `PreVoteRound.answered`).
 */
export class RoundLog {
  #highestRound = 0;
  #initialized = false;
  readonly #checkpointer: EagerCheckpointer;

  /**
   * Restores the highest used ballot round from the actor's stored data. Throws `MalformedError` if that data holds any other kind of
   * record.
   */
  constructor(
    private readonly effects: Effects<CheckpointDurable>,
    { checkpoint = [], records }: RecoveredRole,
  ) {
    this.#checkpointer = new EagerCheckpointer(effects, () => roundRecord(this.#highestRound));
    for (const record of [...checkpoint, ...records]) {
      this.#initialized = true;
      this.#highestRound = Math.max(this.#highestRound, new ByteReader(record).index());
    }
  }

  /** True once this node has persisted a highest used ballot round, even 0, in this run or an earlier one. */
  get isInitialized(): boolean {
    return this.#initialized;
  }

  /** The highest round that this node has ever used; 0 if none. */
  get used(): number {
    return this.#highestRound;
  }

  /** Persists an initial record, which states that no round has been used yet. */
  initialize(): void {
    this.#initialized = true;
    this.#persist();
  }

  /** Reserves and returns an unused round above `seen`. The round is durable before any later message leaves the node. */
  reserveRound(seen: number): number {
    this.#highestRound = Math.max(this.#highestRound, seen) + 1;
    this.#persist();
    return this.#highestRound;
  }

  /** Called when a checkpoint of the round log is durable. The owning role must forward its `checkpointed` message here. */
  checkpointed(): void {
    this.#checkpointer.checkpointed();
  }

  #persist(): void {
    this.effects.persist(roundRecord(this.#highestRound));
    this.#checkpointer.persisted();
  }
}

const roundRecord = (round: number): Uint8Array => {
  const writer = new ByteWriter(8);
  writer.f64(round);
  return writer.bytes;
};
