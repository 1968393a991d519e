import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Admitting, VoterAdmission } from '../../enrolment/voter-admission.js';
import { membersWithRole } from '../../membership/configuration-helpers.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import { InheritedMembership } from '../../membership/inherited-membership.js';
import type { Accept, Accepted, AcceptorMessage, LastVoteRequest, Prepare, PromisedBallotRequest, SynodMessage } from '../messages.js';
import type { SynodOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { DurableVoter } from './durable-voter.js';

/** The acceptor role of single-decree Paxos. It votes by the rules of `DurableVoter`, and sends its votes to the proposer and the learners. */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly admission: VoterAdmission;
  readonly #voter: DurableVoter;
  readonly #members: InheritedMembership;
  #learners: readonly Address[];

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<SynodMessage>,
    private readonly placement: Placement,
    { retry }: Pick<SynodOptions, 'retry'>,
  ) {
    this.#members = new InheritedMembership(placement);
    this.#voter = new DurableVoter(context, effects, placement, retry, this.#members);
    this.admission = this.#voter.admission;
    this.#learners = placement.voteReceivers.map((node) => context.address('learner', node));
  }

  start(): void {
    this.#voter.updateGauges();
  }

  members({ membership }: MembershipUpdate): void {
    this.#voter.learn(membership);
    if (this.placement.notifiesAllLearners)
      this.#learners = membersWithRole(this.#members.membership.newest, 'learner').map(({ node }) => this.context.address('learner', node));
  }

  /** Handles a proposer's phase-1 request: promises its ballot if allowed, and replies with this acceptor's last vote. */
  prepare(message: Prepare, proposer: Address): void {
    this.#voter.prepare(message, proposer);
  }

  accept(message: Accept, proposer: Address): void {
    if (!this.#voter.accept(message, proposer)) return;
    sendVote(this.effects, { ballot: message.ballot, value: this.#voter.state.value }, proposer, this.#learners);
  }

  ask(request: LastVoteRequest, learner: Address): void {
    this.#voter.reportLastVote(request, learner);
  }

  probe(request: PromisedBallotRequest, proposer: Address): void {
    this.#voter.reportPromise(request, proposer);
  }

  checkpointed(): void {
    this.#voter.checkpointed();
  }
}

/** Phase 2b: sends a vote to the proposer and the learners. A repeated Accept resends it to all of them, since any may have missed it. */
export const sendVote = (
  effects: Effects<Accepted>,
  { ballot, value }: Omit<Accepted, 'kind'>,
  proposer: Address,
  learners: readonly Address[],
): void => {
  const vote: Accepted = { kind: 'accepted', ballot, value };
  effects.send(proposer, vote);
  for (const learner of learners) effects.send(learner, vote);
};
