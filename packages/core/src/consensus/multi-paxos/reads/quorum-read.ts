import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Ballot, higherBallot, NO_BALLOT } from '../../ballot.js';
import type { QuorumSystem } from '../../quorum.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Roster } from '../members/roster.js';
import type { EndIs, MultiPaxosMessage, ToldByQuorum } from '../messages.js';

/** The part of the roster that a proposer needs for reads. */
export type KnownMembers = Pick<Roster, 'acceptors' | 'learners' | 'membership' | 'quorum'>;

/**
 * A linearizable quorum read, which bypasses the leader. A quorum of acceptors report where their votes end. One of them has voted for each
 * entry chosen earlier, so a learner that has executed all slots below the highest end misses nothing. (`RULES.md` §4.3 d; Charapko,
 * Ailijiang and Demirbas, Linearizable Quorum Reads in Paxos, 2019)
 */
export class QuorumRead implements ToldByQuorum {
  readonly by = new Set<string>();
  promised: Ballot = NO_BALLOT;
  /** The slot after the highest vote reported so far. */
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
    // readByQuorum: that era is settled
    if (settled.era < newest.era || !learners.includes(context.self.node)) return undefined;
    if (context.tracing) effects.trace({ event: 'ask quorum', round: id } satisfies ConsensusEvent);
    for (const node of acceptors) effects.send(context.address('acceptor', node), { kind: 'askEnd', id, era: newest.era, silence });
    return new QuorumRead(newest.era, quorum);
  }

  /** Records an acceptor's response. Returns true once a quorum has responded. */
  told({ end, promised }: EndIs, node: string): boolean {
    this.by.add(node);
    this.end = Math.max(this.end, end);
    this.promised = higherBallot(this.promised, promised);
    // readByQuorum: they are a phase-1 quorum of that era
    return this.quorum.isPhase1(this.by);
  }
}
