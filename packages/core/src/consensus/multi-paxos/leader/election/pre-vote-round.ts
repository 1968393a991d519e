import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { JointQuorum } from '../../../membership/joint-quorum.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import type { BallotAllocator } from './ballot-allocator.js';

/**
 * Pre-vote: before phase 1, a candidate asks the acceptors whether they would support it, which changes no state. It starts phase 1 only if
 * a phase-1 quorum would, so a partitioned node cannot disrupt the others. (`RULES.md` §9)
 */
export class PreVoteRound {
  readonly #nonce: number;
  /** When each acceptor last reported that it would support this node. */
  readonly #support = new Map<string, number>();
  /** The era (configuration number) of the upcoming ballot, as far as it is known. It determines which acceptors are asked. */
  #era: number;
  #jointQuorum: JointQuorum;
  #replyTtlMs = 0;
  #silenceMs = 0;
  #from: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly ballots: BallotAllocator,
  ) {
    this.#era = ballots.era;
    this.#jointQuorum = membershipView.electorate(this.#era);
    this.#nonce = context.random.uint32();
  }

  /**
   * Asks the acceptors that do not support this node yet. A reply, to this call or an earlier one, counts for `replyTtlMs` ms from its
   * arrival, however long it was in transit: otherwise no leader could be elected on a slow network. `silence` is the time in ms without a
   * leader that an acceptor requires before it supports this node. `from` is the slot at which phase 1 would start.
   */
  requestVotes(replyTtlMs: number, silence: number, from?: number): void {
    this.#replyTtlMs = replyTtlMs;
    this.#silenceMs = silence;
    this.#from = from;
    this.#era = this.ballots.era;
    this.#jointQuorum = this.membershipView.electorate(this.#era);
    const supporters = this.#supporters();
    // Round up the time for which an acceptor must have had no leader contact, because the message encodes it as whole ms.
    const probe = { kind: Kind.preVote, nonce: this.#nonce, silence: Math.ceil(silence), era: this.#era || undefined, from } as const;
    for (const node of this.#jointQuorum.nodes) {
      if (this.#jointQuorum.hasAnswered(node, supporters)) continue;
      this.membershipView.sendWithMembership(node, probe, this.context, this.effects);
    }
  }

  hasNonce(nonce: number): boolean {
    return this.#nonce === nonce;
  }

  /**
   * Records whether an acceptor would support this node. Returns true once a phase-1 quorum would.
   *
   * Before an incarnation's first ballot, enough acceptors to intersect every phase-1 quorum must also have reported their promises,
   * whether or not they support it. This node's data may be a stale copy that lacks rounds it has used. If it proposed at such a round, a
   * phase-1 quorum has durably promised it, so this node learns of the round and picks a higher one. If all phase-1 quorums overlap, as
   * majorities do, the supporters already suffice.
   *
   * Do not call this for a promise in an era that is not known here, which cannot be interpreted yet.
   */
  onReply(voter: string, supports: boolean): boolean {
    this.ballots.reportedVoters.add(voter);
    if (supports) this.#support.set(voter, this.context.now());
    else this.#support.delete(voter);
    // Repeat the pre-vote if this node now campaigns in another membership configuration (era), whose quorums have other acceptors.
    if (this.ballots.era !== this.#era) this.requestVotes(this.#replyTtlMs, this.#silenceMs, this.#from);
    const { reportedVoters, hasTaken } = this.ballots;
    return this.#jointQuorum.isPhase1(this.#supporters()) && (hasTaken || this.#jointQuorum.meetsEveryPhase1(reportedVoters));
  }

  #supporters(): ReadonlySet<string> {
    const now = this.context.now();
    const nodes = new Set<string>();
    for (const [node, at] of this.#support) if (now - at <= this.#replyTtlMs) nodes.add(node);
    return nodes;
  }
}
