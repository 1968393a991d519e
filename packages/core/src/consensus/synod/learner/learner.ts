import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/role.js';
import type { SynodLearnerGauges } from '../../../status/built-in-gauges.js';
import { BackOff } from '../../back-off.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import { type ConfigPhase, InheritedMembership } from '../../membership/inherited-membership.js';
import { PendingCalls } from '../client/pending-calls.js';
import { finishing, ProposerSelector } from '../client/proposer-selector.js';
import type {
  Accepted,
  CallExpiryAndRetryTimer,
  Chosen,
  Learn,
  LearnerMessage,
  Propose,
  ProposerRedirect,
  SynodMessage,
  VoteQueryTimer,
  WatchDecision,
} from '../messages.js';
import type { SynodOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { DecisionPoller } from './decision-poller.js';

/** Max backoff between requests to proposers, as a multiple of the `retry` option. */
const MAX_BACKOFF_FACTOR = 16;

/**
 * The learner role of single-decree Paxos. It learns the decision (`DecisionPoller`), and is the entry point for clients. A caller that proposes a
 * value also wants the decision, so the learner forwards values to a proposer (`PendingCalls`). It owns no ballots.
 */
export class Learner implements Role<LearnerMessage> {
  readonly #decisionPoller: DecisionPoller;
  readonly #callers: PendingCalls;
  readonly #members: InheritedMembership;
  #proposerHint: ProposerSelector;
  /**
   * The learners to which acceptors send no votes. This learner is a distinguished learner, which does get the votes, so it forwards the
   * decision to them.
   */
  readonly #otherLearners: readonly string[];
  /** True if a subscriber is waiting for the decision without a deadline. */
  #isWatched = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SynodMessage>,
    private readonly placement: Placement,
    { retry }: Pick<SynodOptions, 'retry'>,
  ) {
    const { voteReceivers, learners, proposers } = placement;
    const { self, random } = context;
    this.#members = new InheritedMembership(placement);
    this.#proposerHint = new ProposerSelector(self.node, proposers, random);
    this.#decisionPoller = new DecisionPoller(context, effects, placement, retry, (value) => this.#onLearned(value), this.#members);
    this.#callers = new PendingCalls(context, effects, {
      role: 'proposer',
      belief: { setHint: (node) => this.#proposerHint.setHint(node), next: () => this.#proposerHint.next() },
      pauses: new BackOff(2 * retry, MAX_BACKOFF_FACTOR * retry, random),
    });
    this.#otherLearners = voteReceivers.includes(self.node) ? learners.filter((node) => !voteReceivers.includes(node)) : [];
  }

  start(): void {
    // A learner outside the topology is sent no votes. It starts querying only when a local caller needs the decision.
    if (this.placement.learners.includes(this.context.self.node)) this.#decisionPoller.start();
    this.#decisionPoller.updateGauges();
    this.#callers.updateGauges();
    this.#updateGauges();
  }

  members({ membership }: MembershipUpdate): void {
    if (!this.#members.learn(membership)) return;
    const { self, random } = this.context;
    const { proposers } = this.#members.in(this.#members.settled) as ConfigPhase;
    this.#proposerHint = new ProposerSelector(self.node, proposers, random);
    if (membersWithRole(membership.newest, 'learner').some(({ node }) => node === self.node)) this.#decisionPoller.queryNow();
    this.#updateGauges();
  }

  #updateGauges(): void {
    const gauges: SynodLearnerGauges = this.context.gauges;
    gauges.members = this.#members.canChange ? this.#members.members : undefined;
  }

  // ── from the client ────────────────────────────────────────────────────────────────────────────────────────────────

  propose({ call }: Propose): void {
    this.#decisionPoller.start();
    this.#callers.add(call);
  }

  learn({ call }: Learn): void {
    this.#decisionPoller.queryNow();
    this.#callers.add(call);
  }

  watch(_watch: WatchDecision): void {
    this.#isWatched = true;
    if (this.#decisionPoller.value !== undefined) this.#callers.notifyClient(this.#decisionPoller.value);
    else this.#decisionPoller.start();
  }

  // ── learning the decision ──────────────────────────────────────────────────────────────────────────────────────────

  accepted(vote: Accepted, acceptor: Address): void {
    this.#decisionPoller.accepted(vote, acceptor);
  }

  chosen(message: Chosen): void {
    this.#decisionPoller.chosen(message);
  }

  askTimer(_timer: VoteQueryTimer): void {
    this.#decisionPoller.queryAcceptors();
    if (this.#isWatched && this.#decisionPoller.isStalled)
      this.effects.send(this.context.address('proposer', this.#proposerHint.next()), finishing(this.context.self.node));
  }

  // ── requests to proposers ──────────────────────────────────────────────────────────────────────────────────────────

  leaderIs(message: ProposerRedirect): void {
    this.#callers.onRedirect(message);
  }

  lookTimer(_timer: CallExpiryAndRetryTimer): void {
    this.#callers.expireAndRetry();
  }

  #onLearned(value: Uint8Array): void {
    this.#callers.decided(value);
    for (const node of this.#otherLearners) this.effects.send(this.context.address('learner', node), { kind: 'chosen', value });
  }
}
