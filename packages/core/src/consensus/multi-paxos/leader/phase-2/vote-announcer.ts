import { Kind } from '../../messages/kinds.js';
import { NO_ANSWER } from '../../messages.js';
import type { Phase2Context } from './phase-2-context.js';
import type { Phase2 } from './proposals.js';

/**
 * Announces the leader's durable votes to its partners: the followers with a replica that form a quorum with it. They then execute without
 * waiting for the commit index. A partner gets the votes up to its own last batch, and all while writes are confirmed. (`RULES.md` §4.15)
 */
export class VoteAnnouncer {
  /** The slots below this one may have been executed by a follower, although this leader does not know yet that they are chosen. */
  announcedEnd = 0;
  /** The slots below this one are chosen, or have this node's durable vote. */
  #votedEnd = 0;
  readonly #partners: readonly string[];
  /** By partner, a slot above its last batch. Infinity until that batch has a slot. */
  readonly #awaitedEnds = new Map<string, number>();

  constructor(
    private readonly leader: Phase2Context,
    private readonly phase2: Phase2,
    private readonly isConfirming: () => boolean,
  ) {
    const { context, placement } = leader;
    const { node: self } = context.self;
    const isPartner = (node: string): boolean =>
      node !== self && placement.learners.includes(node) && placement.quorum.isPhase2(new Set([self, node]));
    this.#partners = phase2.isHeldBackFor === undefined ? [] : placement.acceptors.filter(isPartner);
  }

  /** Call before a batch of this node is proposed. */
  onBatchFrom(origin: string): void {
    if (this.#partners.includes(origin)) this.#awaitedEnds.set(origin, Number.POSITIVE_INFINITY);
  }

  // Spec rule "announceVote: the vote is durable"
  onOwnVote(first: number, count: number): void {
    const known = Math.max(this.#votedEnd, this.phase2.commit);
    if (first > known || first + count <= known) return;
    this.#votedEnd = first + count;
    if (this.isConfirming()) for (const node of this.#partners) this.#announceTo(node);
    else this.announceAwaited();
  }

  /** Also call after proposals that were held back have been sent. */
  announceAwaited(): void {
    const { commit, next } = this.phase2;
    for (const [node, awaitedEnd] of this.#awaitedEnds) {
      const end = Math.min(awaitedEnd, next);
      if (end <= commit || (this.#announceTo(node) && end <= this.#votedEnd)) this.#awaitedEnds.delete(node);
      else this.#awaitedEnds.set(node, end);
    }
  }

  /** Returns false for a spare that lacks the proposals, because sending them now would cost it a sync. */
  #announceTo(node: string): boolean {
    const { context, effects, truncation, ballot } = this.leader;
    const { commit } = this.phase2;
    if (this.#votedEnd <= commit || this.phase2.isHeldBackFor?.(node)) return false;
    const voted = (this.announcedEnd = this.#votedEnd);
    effects.send(context.address('acceptor', node), {
      kind: Kind.heartbeat,
      ballot,
      round: NO_ANSWER,
      commit,
      truncate: truncation.below,
      voted,
    });
    return true;
  }
}
