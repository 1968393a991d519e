import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { assertionFailed } from '../../../assertion.js';
import { sameBytes } from '../../../encoding/byte-reader-writer.js';
import type { SynodAcceptorGauges } from '../../../status/built-in-gauges.js';
import { type Ballot, ballotOf, compareBallots, formatBallot, NO_BALLOT, type Step, sameBallot, sameStep } from '../../ballot.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type {
  Accept,
  Accepted,
  LastVoteRequest,
  Nack,
  Prepare,
  Promise1b,
  PromisedBallotRequest,
  PromisedBallotResponse,
} from '../messages.js';
import { entryOf, SLOT } from '../trace-helpers.js';
import { type AcceptorState, promiseRecord, voteRecord } from './acceptor-log.js';

/** The three fields of a textbook Paxos acceptor: the highest promised ballot, and the ballot and value of its last vote. */
export type Triple = Pick<AcceptorState, 'promised' | 'voted' | 'value'>;

/** Callbacks through which a real node extends the textbook acceptor rules: to check whether it may vote, and to act on persisted votes. */
export interface AcceptorHooks {
  /** Returns a human-readable reason to ignore a message at this ballot, or undefined if the message may be handled. */
  refuses(ballot: Ballot, counts: 'may vote' | 'may promise', proposer: Address): string | undefined;
  /** The random id of the acceptor's data directory (its generation), if it became a member after the cluster was formed. */
  readonly by: string | undefined;
  /** Called after a promise or a vote was persisted. */
  used(): void;
}

/** No-op hooks for use outside a deployment: every acceptor may answer. */
export const NO_OP_HOOKS: AcceptorHooks = { refuses: () => undefined, by: undefined, used: () => {} };

/**
 * The bare rules of a single-decree Paxos acceptor. (Paxos Made Simple §2.2; `RULES.md` §2, rules 1 and 2)
 *
 * The node holds back each reply until the promise or vote is durable. The user of this class decides where votes are sent, and whether
 * nodes other than a ballot's owner may request one.
 */
export class AcceptorRules {
  constructor(
    private readonly context: Pick<ActorContext, 'tracing' | 'gauges'>,
    private readonly effects: Effects<Promise1b | Accepted | Nack | PromisedBallotResponse>,
    private readonly state: Triple,
    private readonly hooks: AcceptorHooks = NO_OP_HOOKS,
  ) {}

  /** Handles a phase-1 request: promises the ballot if allowed, and replies with the last vote. */
  prepare({ ballot, nonce }: Prepare, proposer: Address): void {
    if (!this.promise('prepare', ballot, proposer)) return;
    const { voted, value } = this.state;
    this.effects.send(proposer, { kind: 'promise', ballot, nonce, voted, value, by: this.hooks.by });
  }

  /**
   * Handles an ordinary phase-2 request from the ballot's owner. Returns true if the acceptor has voted for this proposal, now or earlier;
   * the caller must then send out the vote.
   */
  accept({ ballot, value }: Accept, proposer: Address): boolean {
    if (this.#rejectIfNotAllowed('accept', ballot, proposer, 'may vote')) return false;
    if (!sameStep(ballot, this.state.voted)) this.vote(ballot, value);
    else if (!sameBytes(value, this.state.value)) {
      this.ignore('accept', `a second value at ballot ${formatBallot(ballot)}`);
      return false;
    }
    return true;
  }

  /**
   * Answers a learner's query with this acceptor's last vote, if any. It does so even while it may not cast new votes, since old ones still
   * count.
   */
  reportLastVote(_request: LastVoteRequest, learner: Address): void {
    const { voted: ballot, value } = this.state;
    if (!sameBallot(ballot, NO_BALLOT)) this.effects.send(learner, { kind: 'accepted', ballot, value });
  }

  reportPromise({ nonce }: PromisedBallotRequest, proposer: Address): void {
    this.effects.send(proposer, { kind: 'probed', nonce, promised: this.state.promised, by: this.hooks.by });
  }

  /**
   * Promises `ballot` unless it is already promised. Returns false if it must be refused. `message` is the kind of the request, for traces.
   */
  promise(message: string, ballot: Ballot, proposer: Address): boolean {
    if (this.#rejectIfNotAllowed(message, ballot, proposer, 'may promise')) return false;
    if (sameBallot(ballot, this.state.promised)) return true;
    this.state.promised = ballot;
    this.#persist(promiseRecord(ballot));
    if (this.context.tracing) this.effects.trace({ event: 'promise', ballot } satisfies ConsensusEvent);
    return true;
  }

  /** Records a vote, which also promises its ballot. The caller must have checked that the vote is allowed. */
  vote(at: Step, value: Uint8Array): void {
    const { promised } = this.state;
    if (compareBallots(at, promised) < 0) assertionFailed('a promise never decreases', { promised, ballot: at });
    this.state.promised = ballotOf(at);
    this.state.voted = at;
    // Copy the value, because the received bytes are a view into a frame.
    this.state.value = value.slice();
    this.#persist(voteRecord(at, value));
    if (this.context.tracing)
      this.effects.trace({ event: 'vote', ballot: at, first: SLOT, entries: [entryOf(this.state.value)] } satisfies ConsensusEvent);
  }

  ignore(message: string, reason: string): void {
    if (this.context.tracing) this.effects.trace({ event: 'ignore', message, reason } satisfies ConsensusEvent);
  }

  updateGauges(): void {
    const gauges: SynodAcceptorGauges = this.context.gauges;
    gauges.promised = formatBallot(this.state.promised);
    gauges.voted = formatBallot(this.state.voted);
  }

  /** Returns true if the message must be refused. Sends the proposer a Nack if the ballot is below the promise. */
  #rejectIfNotAllowed(message: string, ballot: Ballot, proposer: Address, counts: 'may vote' | 'may promise'): boolean {
    const { promised } = this.state;
    const reason = this.hooks.refuses(ballot, counts, proposer);
    if (reason !== undefined) this.ignore(message, reason);
    else if (compareBallots(ballot, promised) < 0) this.effects.send(proposer, { kind: 'nack', ballot, promised });
    else return false;
    return true;
  }

  #persist(record: Uint8Array): void {
    this.effects.persist(record);
    this.hooks.used();
    this.updateGauges();
  }
}
