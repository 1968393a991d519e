import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Membership } from '../../../../replication/log/membership.js';
import type { Voters } from '../../../membership/joint-quorum.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';

/**
 * Checks that the acceptors are ready for the leader to move to the next configuration. Before the leader stops serving in the current one,
 * a phase-1 and a phase-2 quorum of the new acceptors and a phase-1 quorum of the old ones must know the new configuration and respond.
 * (`RULES.md` §4.5, C3)
 */
export class ReconfigurationReadiness {
  readonly #nonce: number;
  readonly #ready = new Set<string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    readonly membership: Membership,
    private readonly voters: Voters,
    private readonly before: Voters,
  ) {
    this.#nonce = context.random.uint32();
  }

  /** The acceptors that have not responded, from each configuration that still lacks a quorum. */
  get awaitedAcceptors(): readonly string[] {
    const waitedFor = [...(this.#isNextReady ? [] : [this.voters]), ...(this.#isPreviousReady ? [] : [this.before])];
    return [...new Set(waitedFor.flatMap((voters) => voters.nodes.filter((node) => !voters.hasAnswered(node, this.#ready))))];
  }

  /**
   * Returns the acceptors that a stalled reconfiguration should name to the operator: the unreachable ones among those that have not
   * responded, or else all of those. Reachable ones may merely be unable to vote until the unreachable ones have answered their startup
   * check for data loss (enrolment).
   */
  unresponsiveAcceptors(isResponsive: (node: string) => boolean): readonly string[] {
    const { awaitedAcceptors: missing } = this;
    const silent = missing.filter((node) => node !== this.context.self.node && !isResponsive(node));
    return silent.length > 0 ? silent : missing;
  }

  sendProbes(): void {
    const { membership } = this;
    for (const node of this.awaitedAcceptors) {
      const acceptor = this.context.address('acceptor', node);
      this.effects.send(acceptor, { kind: Kind.membershipUpdate, membership });
      this.effects.send(acceptor, { kind: Kind.preVote, nonce: this.#nonce, silence: 0, era: membership.newest.era });
    }
  }

  hasNonce(nonce: number): boolean {
    return nonce === this.#nonce;
  }

  /** Returns true once enough old and new acceptors know the new configuration for the leader to switch. */
  onReply(voter: string): boolean {
    this.#ready.add(voter);
    return this.#isNextReady && this.#isPreviousReady;
  }

  get #isNextReady(): boolean {
    return this.voters.isPhase1(this.#ready) && this.voters.isPhase2(this.#ready);
  }

  get #isPreviousReady(): boolean {
    return this.before.isPhase1(this.#ready);
  }
}
