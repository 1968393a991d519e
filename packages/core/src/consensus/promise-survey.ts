import type { ActorContext } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import type { Message } from '../actor/envelope.js';
import { meetsEveryPhase1, type QuorumSystem } from './quorum.js';

/**
 * Prevents ballot reuse after a restart. Before its first ballot in each incarnation, a ballot owner asks at least one acceptor of every
 * phase-1 quorum what it has promised. The owner's data may be an old copy that lacks rounds it has used. If it proposed at such a round, a
 * phase-1 quorum durably promised that round, so the owner learns of it and takes a higher one. A round at which it never proposed may be
 * reused, provided that responses identify their phase 1. (`RULES.md` §1, S1.1)
 */
export class PromiseSurvey<Question extends Message> {
  readonly #question: Question;
  readonly #nonce: number;
  readonly #answered = new Set<string>();

  /** `question` builds the protocol's request. Responses echo its nonce, which no earlier incarnation has used. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Question>,
    private readonly quorum: QuorumSystem,
    question: (nonce: number) => Question,
  ) {
    this.#nonce = context.random.uint32();
    this.#question = question(this.#nonce);
  }

  /** True if at least one acceptor of every phase-1 quorum has responded. */
  get done(): boolean {
    return meetsEveryPhase1(this.quorum, this.#answered);
  }

  /** True if the acceptor on `node` has responded. */
  has(node: string): boolean {
    return this.#answered.has(node);
  }

  /** Sends the request to the acceptors that have not responded. */
  queryAcceptors(): void {
    for (const node of this.quorum.members)
      if (!this.#answered.has(node)) this.effects.send(this.context.address('acceptor', node), this.#question);
  }

  /** Records an acceptor's response. Returns false if it was meant for an earlier incarnation. */
  recordResponse(node: string, nonce: number): boolean {
    if (nonce !== this.#nonce) return false;
    this.#answered.add(node);
    return true;
  }
}
