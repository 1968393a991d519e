import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { type Ballot, higherBallot, NO_BALLOT } from '../../../ballot.js';
import type { QuorumSystem } from '../../../quorum.js';
import type { ConsensusEvent } from '../../../trace-events.js';
import { Kind } from '../../messages/kinds.js';
import type { LogEndResponse, MultiPaxosMessage, QuorumReadConfirmation } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';

/** The part of `MembershipView` that a proposer needs for reads. */
export type KnownMembers = Pick<MembershipView, 'acceptors' | 'learners' | 'membership' | 'quorum'>;

/**
 * A linearizable quorum read, which bypasses the leader. Each acceptor of a quorum reports the slot after its last vote. Every entry chosen
 * earlier has a vote in that quorum, so a learner that has executed all slots below the highest reported slot misses nothing. (`RULES.md`
 * §4.3 d; Charapko, Ailijiang and Demirbas, Linearizable Quorum Reads in Paxos, 2019)
 */
export class QuorumRead implements QuorumReadConfirmation {
  readonly by = new Set<string>();
  promised: Ballot = NO_BALLOT;
  /** One past the highest slot in which any acceptor that has responded has voted. It becomes the read index. */
  end = 0;

  private constructor(
    readonly era: number,
    private readonly quorum: QuorumSystem,
  ) {}

  /**
   * Starts quorum read `id` by querying the acceptors. Returns undefined if the read must go through the leader. Acceptors that have had no
   * leader contact for `silence` ms do not respond.
   */
  static begin(
    id: number,
    silence: number,
    { acceptors, learners, membership: { newest, settled }, quorum }: KnownMembers,
    context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
  ): QuorumRead | undefined {
    // A quorum read requires that no reconfiguration is in progress, and that this node has a learner.
    // Spec rule "readByQuorum: that era is settled"
    if (settled.era < newest.era || !learners.includes(context.self.node)) return undefined;
    if (context.tracing) effects.trace({ event: 'ask quorum', round: id } satisfies ConsensusEvent);
    for (const node of acceptors)
      effects.send(context.address('acceptor', node), { kind: Kind.logEndRequest, id, era: newest.era, silence });
    return new QuorumRead(newest.era, quorum);
  }

  /** Records an acceptor's response. Returns true once a quorum has responded. */
  onResponse({ end, promised }: LogEndResponse, node: string): boolean {
    this.by.add(node);
    this.end = Math.max(this.end, end);
    this.promised = higherBallot(this.promised, promised);
    // The read index is final once a phase-1 quorum of the read's configuration has responded.
    // Spec rule "readByQuorum: they are a phase-1 quorum of that era"
    return this.quorum.isPhase1(this.by);
  }
}
