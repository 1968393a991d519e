import type { ActorContext } from '../../../actor/actor.js';
import type { Ballot } from '../../ballot.js';

/**
 * The acceptor's side of a leader lease. Until the lease expires on its own clock, the acceptor promises ballots only of the node that it
 * promised last. If another ballot wins anyway through the promises of other acceptors, the earlier lease must be over, and that ballot
 * takes its place. (`RULES.md` §4.3 c)
 */
export class GrantedLease {
  #until: number;

  /**
   * `longestMs` is the longest lease in ms that this acceptor may have granted before it restarted. The time of that grant is unknown, so
   * the acceptor honours it for the full duration from now.
   */
  constructor(
    private readonly context: Pick<ActorContext, 'now'>,
    private readonly promised: () => Ballot,
    longestMs = 0,
  ) {
    this.#until = context.now() + longestMs;
  }

  /** True if the lease currently forbids promising a ballot of `node`. */
  blocks(node: string): boolean {
    return node !== this.promised().node && this.context.now() < this.#until;
  }

  grant(durationMs: number): void {
    this.#until = this.context.now() + durationMs;
  }

  /** Ends the lease early, because the leader of the promised ballot has stepped down. */
  end(): void {
    this.#until = Number.NEGATIVE_INFINITY;
  }
}
