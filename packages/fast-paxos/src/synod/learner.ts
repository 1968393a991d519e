import type { ActorContext, Address, Effects, Role } from '@synod/core/consensus';
import { finishing } from '@synod/core/internal';
import { type Chosen, DecisionPoller, ProposerSelector, type VoteQueryTimer } from '@synod/core/synod';
import type { Accepted, FastSynodMessage, LearnerMessage, SeekDecision } from './messages.js';
import type { FastSynodOptions } from './options.js';
import type { Placement } from './placement.js';

/**
 * The single-decree learner. It determines the decided value from the votes of a quorum in one round, querying the acceptors if necessary
 * (`DecisionPoller`), and notifies its node's proposer. (Lamport, Fast Paxos §2.2; `RULES.md`, rule 4)
 */
export class Learner implements Role<LearnerMessage> {
  readonly #decisionPoller: DecisionPoller;
  /** The proposer on the same node, or undefined if there is none. */
  readonly #proposer: Address | undefined;
  readonly #proposerSelector: ProposerSelector;
  /** True if a caller is waiting for the decision without a timeout. */
  #isWatched = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastSynodMessage>,
    private readonly placement: Placement,
    { retry }: Pick<FastSynodOptions, 'retry'>,
  ) {
    this.#decisionPoller = new DecisionPoller(context, effects, placement, retry, (value) => this.#notifyProposer(value));
    const proposes = placement.proposers.includes(context.self.node) || !this.#isListed;
    this.#proposer = proposes ? context.address('proposer') : undefined;
    const { coordinators } = placement;
    this.#proposerSelector = new ProposerSelector(coordinators[0] as string, coordinators, context.random);
  }

  start(): void {
    // Acceptors do not notify a learner outside the topology. It starts asking once a caller on its node wants the decision.
    if (this.#isListed) this.#decisionPoller.start();
    this.#decisionPoller.updateGauges();
  }

  /** True if the topology lists this learner. Nodes outside the topology also run a learner. */
  get #isListed(): boolean {
    return this.placement.learners.includes(this.context.self.node);
  }

  seek({ soon, watches }: SeekDecision): void {
    this.#isWatched ||= watches;
    if (this.#decisionPoller.value !== undefined) this.#notifyProposer(this.#decisionPoller.value);
    else if (soon) this.#decisionPoller.queryNow();
    else this.#decisionPoller.start();
  }

  accepted(vote: Accepted, acceptor: Address): void {
    this.#decisionPoller.accepted(vote, acceptor);
  }

  chosen(message: Chosen): void {
    this.#decisionPoller.chosen(message);
  }

  askTimer(_timer: VoteQueryTimer): void {
    this.#decisionPoller.queryAcceptors();
    if (this.#isWatched && this.#decisionPoller.isStalled)
      this.effects.send(this.context.address('coordinator', this.#proposerSelector.next()), finishing(this.context.self.node));
  }

  #notifyProposer(value: Uint8Array): void {
    if (this.#proposer !== undefined) this.effects.send(this.#proposer, { kind: 'decided', value });
  }
}
