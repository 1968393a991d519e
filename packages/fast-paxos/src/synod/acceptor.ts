import {
  type ActorContext,
  type Address,
  type Admitting,
  compareBallots,
  type Effects,
  isPlausible,
  NO_BALLOT,
  type Step,
  sameBallot,
  type VoterAdmission,
} from '@synod/core/consensus';
import { compareSteps, sameBytes } from '@synod/core/internal';
import { type Accept, DurableVoter, type LastVoteRequest, type Prepare, type PromisedBallotRequest } from '@synod/core/synod';
import { UncoordinatedRecovery } from '../uncoordinated-recovery.js';
import type { Accepted, AcceptorMessage, Any, FastSynodMessage, Proposal } from './messages.js';
import type { FastSynodOptions } from './options.js';
import type { Placement } from './placement.js';

/** Time that acceptors wait for more votes after a collision, as a fraction of the retransmission interval (`retry`). */
const VOTE_WAIT_FRACTION = 1 / 10;

interface PendingProposal {
  readonly value: Uint8Array;
  readonly proposer: string;
}

/**
 * The single-decree Fast Paxos acceptor. It behaves as in the Synod protocol, but also votes for proposers' values once a coordinator has
 * opened a ballot. (Lamport, Fast Paxos §2.2; `RULES.md`, rules 2 and 3)
 *
 * It does not persist that a ballot is open, so after a restart it waits for the coordinator to announce that again. It persists its votes,
 * so it never votes twice.
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly admission: VoterAdmission;
  readonly #voter: DurableVoter;
  readonly #collisions = new UncoordinatedRecovery<Uint8Array>(sameBytes);
  readonly #firstStep: number;
  /**
   * The ballot for which the coordinator has sent "any", which lets this acceptor vote for a proposer's value. `NO_BALLOT` if there is
   * none.
   */
  #openBallot = NO_BALLOT;
  /** A proposer's value that arrived before the coordinator allowed fast votes. It is kept until a ballot is opened. */
  #pendingProposal: PendingProposal | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastSynodMessage>,
    private readonly placement: Placement,
    private readonly options: Pick<FastSynodOptions, 'retry' | 'uncoordinated'>,
  ) {
    const { retry, uncoordinated } = options;
    this.#voter = new DurableVoter(context, effects, placement, retry);
    this.admission = this.#voter.admission;
    this.#firstStep = -1 - uncoordinated;
  }

  start(): void {
    this.#voter.updateGauges();
  }

  /** Handles phase 1a. */
  prepare(message: Prepare, coordinator: Address): void {
    this.#voter.prepare(message, coordinator);
  }

  /** Handles phase 2a of a classic step. */
  accept(message: Accept, coordinator: Address): void {
    // Broadcast the vote even if this Accept is a duplicate, since a recipient may have missed the first broadcast.
    if (this.#voter.accept(message, coordinator)) this.#broadcastVote();
  }

  /** Handles the "any" message, which starts phase 2 of a fast step. */
  any({ ballot }: Any, coordinator: Address): void {
    if (!this.#voter.promise('any', ballot, coordinator)) return;
    this.#openBallot = ballot;
    const waiting = this.#pendingProposal;
    this.#pendingProposal = undefined;
    if (waiting !== undefined) this.#propose(waiting);
  }

  proposal({ value }: Proposal, { node: proposer }: Address): void {
    this.#propose({ value, proposer });
  }

  /**
   * Handles another acceptor's vote, for uncoordinated recovery. If the votes of a fast round collide and the ballot has another fast
   * round, each acceptor picks the value to vote for in it.
   */
  accepted({ ballot: at, value }: Accepted, { node }: Address): void {
    if ((at.step ?? 0) >= -1 || !isPlausible(at, this.#voter.state.promised)) return;
    this.#countVote(node, at, value);
  }

  gatherTimer(): void {
    this.#recover();
  }

  ask(question: LastVoteRequest, learner: Address): void {
    this.#voter.reportLastVote(question, learner);
  }

  probe(question: PromisedBallotRequest, coordinator: Address): void {
    this.#voter.reportPromise(question, coordinator);
  }

  checkpointed(): void {
    this.#voter.checkpointed();
  }

  /**
   * Votes for the first value that a proposer sends while the ballot is open. A proposer whose value arrives later is sent the existing
   * vote instead.
   */
  #propose({ value, proposer }: PendingProposal): void {
    const { promised, voted } = this.#voter.state;
    if (sameBallot(this.#openBallot, NO_BALLOT) || !sameBallot(this.#openBallot, promised)) {
      this.#pendingProposal = { value: value.slice(), proposer };
      return this.#voter.ignore('proposal', 'no fast step is open');
    }
    const at: Step = { ...promised, step: this.#firstStep };
    if (compareSteps(at, voted) > 0) {
      this.#voter.vote(at, value);
      this.#broadcastVote(proposer);
    } else this.ask({ kind: 'ask' }, this.context.address('learner', proposer));
  }

  #countVote(voter: string, at: Step, value: Uint8Array): void {
    this.#collisions.add(voter, at, value.slice(), this.placement.quorum);
    if (this.#collisions.hasAllVotes) this.#recover();
    else if (this.#collisions.next !== undefined)
      this.effects.startTimer('gather', this.options.retry * VOTE_WAIT_FRACTION, { kind: 'gatherTimer' });
  }

  /** Uncoordinated recovery: picks a value and votes for it at the next step, as if the coordinator had proposed it. */
  #recover(): void {
    const next = this.#collisions.next;
    if (next === undefined || !this.admission.mayVote) return;
    this.effects.stopTimer('gather');
    const { promised, voted } = this.#voter.state;
    if (compareBallots(next.at, promised) < 0 || compareSteps(next.at, voted) <= 0) return;
    this.#voter.vote(next.at, next.value);
    this.#broadcastVote();
  }

  /**
   * Sends the last vote to the ballot's coordinator, the learners, the given proposer, and the other acceptors if they may have to recover
   * from a collision.
   */
  #broadcastVote(proposer?: string): void {
    const { context, effects, placement } = this;
    const { voted, value } = this.#voter.state;
    const vote: Accepted = { kind: 'accepted', ballot: voted, value };
    effects.send(context.address('coordinator', voted.node), vote);
    for (const node of placement.learners) effects.send(context.address('learner', node), vote);
    if (proposer !== undefined && !placement.learners.includes(proposer)) effects.send(context.address('learner', proposer), vote);
    if ((voted.step ?? 0) >= -1) return;
    for (const node of placement.acceptors) if (node !== context.self.node) effects.send(context.address('acceptor', node), vote);
    // Count this acceptor's own vote toward collision recovery before it is durable. That is safe: any follow-up vote that results is sent
    // only once both votes are on disk.
    this.#countVote(context.self.node, voted, value);
  }
}
