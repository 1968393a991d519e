import type { ActorContext } from '@synod/core/consensus';
import type { Request } from '@synod/core/multi-paxos';

/** Time in ms for which no batch waits, after one has waited in vain. */
const BACKOFF_MS = 2000;

/** Sends a batch directly to the acceptors if it can, and otherwise to the leader. Returns true in the first case. */
type Send = () => boolean;

/**
 * Holds a proposer's new batches while its earlier ones are with the leader. The leader would propose those in the same slots, and each
 * loser would return to it and collide with the next batch. (`RULES.md`)
 */
export class DirectProposalGate {
  #session: number | undefined;
  readonly #withLeader = new Set<number>();
  /** By sequence number. The session limits the number of batches in flight, and its retry takes a batch to the leader. */
  readonly #held = new Map<number, Send>();
  #holdsFrom = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Pick<ActorContext, 'now'>) {}

  get hasBatchesWithLeader(): boolean {
    return this.#withLeader.size > 0;
  }

  /** True if a new batch must wait. */
  get isHolding(): boolean {
    return this.hasBatchesWithLeader && this.clock.now() >= this.#holdsFrom;
  }

  /** Call before each attempt. Forgets the earlier attempt, and the batches that have ended without a reply. */
  onAttempt({ session, seq, floor }: Request): void {
    const hasEnded = (other: number): boolean => session !== this.#session || other < floor || other === seq;
    for (const batches of [this.#withLeader, this.#held]) for (const other of batches.keys()) if (hasEnded(other)) batches.delete(other);
    this.#session = session;
  }

  onSentToLeader({ seq }: Request): void {
    if (seq > 0) this.#withLeader.add(seq);
  }

  onReply(session: number, seq: number): void {
    if (session === this.#session) this.#withLeader.delete(seq);
  }

  hold({ seq }: Request, send: Send): void {
    this.#held.set(seq, send);
  }

  /** Sends the held batches in order, if the leader has none left. */
  release(): void {
    if (this.hasBatchesWithLeader) return;
    for (const [seq, send] of this.#held) {
      this.#held.delete(seq);
      if (!send()) this.#holdsFrom = this.clock.now() + BACKOFF_MS;
    }
  }
}
