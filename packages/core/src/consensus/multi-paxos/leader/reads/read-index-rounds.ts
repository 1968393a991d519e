import type { ReadIndexRequest } from '../../messages.js';

interface Round {
  readonly round: number;
  /** The leader's commit index when the reads that this heartbeat confirms arrived. */
  readonly commit: number;
  readonly reads: readonly ReadIndexRequest[];
}

/**
 * Reads that may be served, because the acceptors in `by` have confirmed that this node still leads. `end` is the slot after their last
 * vote.
 */
export interface ConfirmedReads extends Round {
  readonly by: ReadonlySet<string>;
  readonly end: number;
}

interface RoundAck {
  readonly round: number;
  readonly end: number;
}

/**
 * The read index protocol. When a read arrives, the leader notes its commit index and sends a heartbeat. Once a phase-2 quorum has
 * responded, the read may be served from that index: the quorum intersects every phase-1 quorum, so no higher ballot had chosen anything.
 * (`RULES.md` §4.3 b; Ongaro, Consensus §6.4)
 */
export class ReadIndexRounds {
  readonly #answered = new Map<string, RoundAck>();
  #waiting: Round[] = [];
  /** The sequence number of the newest heartbeat. */
  #round = 0;

  constructor(private readonly isReadQuorum: (nodes: ReadonlySet<string>) => boolean) {}

  /**
   * Returns the sequence number for a new heartbeat, whose replies will confirm for `reads` that this node still leads. The heartbeat must
   * be sent after this call.
   */
  begin(reads: readonly ReadIndexRequest[], commit: number): number {
    const round = ++this.#round;
    if (reads.length > 0) this.#waiting.push({ round, commit, reads });
    return round;
  }

  /** Removes and returns the reads that no quorum has confirmed yet. */
  takeUnconfirmed(): readonly ReadIndexRequest[] {
    return this.#waiting.splice(0).flatMap(({ reads }) => reads);
  }

  /** Returns the reads that a quorum has now confirmed, or undefined if the reply is stale or a duplicate. */
  onHeartbeatAck(node: string, round: number, end: number): readonly ConfirmedReads[] | undefined {
    if (round > this.#round || round <= (this.#answered.get(node)?.round ?? 0)) return undefined;
    this.#answered.set(node, { round, end });
    const confirmedReads: ConfirmedReads[] = [];
    while (this.#waiting.length > 0) {
      const oldest = this.#waiting[0] as Round;
      const nodes = new Set<string>();
      let end = 0;
      for (const [other, answer] of this.#answered)
        if (answer.round >= oldest.round) {
          nodes.add(other);
          end = Math.max(end, answer.end);
        }
      // Confirm the reads only once a phase-2 quorum has acknowledged their heartbeat, which shows that it had promised no higher ballot.
      // Spec rule "read: a phase-2 quorum has promised no higher ballot"
      if (!this.isReadQuorum(nodes)) break;
      confirmedReads.push({ ...oldest, by: nodes, end });
      this.#waiting.shift();
    }
    return confirmedReads;
  }
}
