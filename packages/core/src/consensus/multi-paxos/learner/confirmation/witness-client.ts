import { checksumIn, NO_CHECKSUM } from '../../../../replication/divergence/checksum-chain.js';
import type { WitnessRequest } from '../../messages/confirmation.js';
import { Kind } from '../../messages/kinds.js';
import { isKnownDown } from '../../shared/peer-liveness.js';
import type { LocalVoter } from './local-voter.js';

/**
 * Asks the witnesses to vote for this replica's checksum, while the replicas are too few or too slow to confirm it. A witness checks
 * nothing, so it is never asked to side against as many replicas as agree. (`RULES.md` §4.13, rule 7)
 */
export class WitnessClient {
  /** The witnesses that have not responded. Each gets one request at a time, because a request names the checksum that it holds. */
  readonly #asked = new Set<string>();
  /** True if the replicas have not kept up during the last timer interval. */
  #areReplicasSlow = false;

  constructor(private readonly voter: LocalVoter) {}

  /** True if more replicas share this one's writes than contradict them, not counting those that are down. */
  get mayAsk(): boolean {
    const { electorates, healthContext, peers } = this.voter;
    const present = electorates.current.replicas.filter((node) => this.#isPresent(node));
    // The others judge this replica by its vote, and must come to the same answer.
    const differs = (node: string): boolean => (node === healthContext.self ? this.voter.contradictsVote : peers.differs(node));
    return present.length > 2 * present.filter(differs).length;
  }

  #isPresent(node: string): boolean {
    const { healthContext, peers } = this.voter;
    const { standing } = peers.get(node)?.report ?? {};
    return !peers.isDown(node) && !isKnownDown(healthContext.context, node) && standing !== 'stateless' && standing !== 'copied';
  }

  onResponse(node: string): void {
    this.#asked.delete(node);
  }

  /** `end` is the position that this replica had reached one interval ago, or 0 if nothing waits for its confirmation. */
  onTimer(end: number): void {
    const { electorates, healthContext, peers } = this.voter;
    const { current } = electorates;
    const hasKeptUp = (node: string): boolean => node === healthContext.self || (peers.get(node)?.votedEnd ?? 0) >= end;
    this.#areReplicasSlow = !current.isMajority((node) => current.replicas.includes(node) && hasKeptUp(node));
    this.#asked.clear();
  }

  /** Call while something waits for unconfirmed writes. */
  askIfNeeded(): void {
    const { chain, electorates, healthContext, peers } = this.voter;
    const { current } = electorates;
    if (current.witnesses.length === 0 || !this.voter.mayVote) return;
    const areEnough = current.isMajority((node) => current.replicas.includes(node) && this.#isPresent(node) && !peers.differs(node));
    if ((areEnough && !this.#areReplicasSlow) || !this.mayAsk) return;
    for (const witness of current.witnesses) {
      const report = peers.get(witness)?.report;
      const heldEnd = report?.round === chain.round ? (report.votes[0]?.next ?? 0) : 0;
      if (this.#asked.has(witness) || heldEnd >= chain.head.next || peers.differs(witness)) continue;
      this.#asked.add(witness);
      this.voter.persist();
      const isDecisive =
        chain.head.next <= electorates.limit && current.isMajority((node) => node === healthContext.self || node === witness);
      this.#send(witness, { vote: chain.head, base: { next: heldEnd, checksum: checksumIn(chain, heldEnd) ?? 0 }, isDecisive });
    }
  }

  /** Asks all witnesses which checksum they hold. */
  poll(): void {
    for (const witness of this.voter.electorates.current.witnesses)
      this.#send(witness, { vote: undefined, base: NO_CHECKSUM, isDecisive: false });
  }

  #send(witness: string, request: Pick<WitnessRequest, 'vote' | 'base' | 'isDecisive'>): void {
    const { chain, healthContext } = this.voter;
    const message = { kind: Kind.witnessRequest, round: chain.round, confirmedEnd: chain.confirmed.next, ...request };
    healthContext.effects.send(healthContext.context.address('acceptor', witness), message);
  }
}
