import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, NO_BALLOT, sameBallot } from '../../../consensus/ballot.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Report } from '../../../consensus/simulation-observer-types.js';
import { recoverAcceptor } from '../../../consensus/synod/acceptor/acceptor-log.js';
import type { Accepted, Promise1b } from '../../../consensus/synod/messages.js';
import { describeTraceValue } from '../../../consensus/synod/transcript-templates.js';
import type { ChooseEvent, ConsensusEvent, ProposeEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { FOUNDER_GENERATION } from '../../../replication/log/membership.js';
import type { Specification } from '../../../specification/specification.js';
import { changingSynodSpecification, type Quorum, type State, type Steps } from '../../../specification/synod/changing-specification.js';
import { acceptorOf, type Proposal } from '../../../specification/synod/specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';
import { authors, BY_NAME, type Owners } from '../ballots/acceptor-identity.js';
import { type DependentGroupOptions, dependentGroupObserver, type TermObserver } from '../ballots/inherited-membership-observer.js';
import { evidence } from './acceptor-evidence.js';

/** AsSpecified: every step that the roles take is allowed in that state by the Synod's specification (`../../../specification/synod/specification.ts`). */
export const asSpecified = (members: QuorumSystem | DependentGroupOptions): Invariant => ({
  name: 'AsSpecified',
  overhears: evidence.receiverRoles,
  recalls: [evidence.acceptor],
  watch: (report) =>
    'log' in members
      ? dependentGroupObserver(members, (membersInLog, owners) => new AsSpecified((era) => membersInLog.electorate(era), owners, report))
      : new AsSpecified(() => members, BY_NAME, report),
});

class AsSpecified implements TermObserver {
  readonly traces = ['promise', 'lead', 'propose', 'vote', 'choose'];
  readonly messageKinds = evidence.kinds;
  readonly #specification: Specification<State, Steps>;
  readonly #traceValidator: TraceValidator<State, Steps>;
  /** The acceptors' promises and votes that some other role has received. No crash can roll these back. */
  readonly #receivedState: State;
  /** The acceptors whose promises completed the latest phase 1. The proposal that is traced next is checked against their promises. */
  #promisers: readonly string[] = [];

  constructor(
    quorum: (era: number) => Quorum,
    private readonly owners: Owners,
    private readonly report: Report,
  ) {
    this.#specification = changingSynodSpecification(quorum);
    this.#traceValidator = new TraceValidator(this.#specification);
    this.#receivedState = this.#specification.begin();
  }

  received({ from: { node }, message }: Envelope): void {
    const reply = message as Promise1b | Accepted;
    const isPromise = reply.kind === 'promise';
    const voted = isPromise ? reply.voted : reply.ballot;
    const at = isPromise
      ? this.owners.author(node, { ballot: reply.ballot, by: reply.by ?? FOUNDER_GENERATION })
      : this.owners.listed(node, reply.ballot);
    // Record an acceptor's received reply in the specification's current state as well as in the state that survives crashes, because the
    // acceptor may have lost its data while the reply was in flight.
    for (const state of [this.#receivedState, this.#traceValidator.state]) this.#recordReply(state, at, reply.ballot, voted, reply.value);
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== evidence.acceptor) return;
    const at = this.owners.present(node);
    const { promised, voted, value } = recoverAcceptor(recovered);
    const { state } = this.#traceValidator;
    state.acceptors[at] = acceptorOf(this.#receivedState, at);
    this.#recordReply(state, at, promised, voted, value);
  }

  onTermStart(term: number): void {
    this.#takeStep('the log', 'begin', { term });
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const at = this.owners.present(node);
    switch (event.event) {
      case 'promise':
        return this.#takeStep(node, 'promise', { at, ballot: event.ballot });
      case 'lead':
        this.#promisers = authors(this.owners, event);
        return;
      case 'propose':
        return this.#takeStep(node, 'accept', { ...proposalIn(event), by: this.#promisers });
      case 'vote':
        return this.#takeStep(node, 'accepted', { ...proposalIn(event), at });
      case 'choose':
        return this.#takeStep(node, 'learn', proposalIn(event));
    }
  }

  /** Records in `state` that acceptor `at` promised `ballot`, and that its last vote was for `value` at the ballot `voted`. */
  #recordReply(state: State, at: string, ballot: Ballot, voted: Ballot, value: Uint8Array): void {
    const { promise, accepted } = this.#specification.actions;
    promise.does(state, { at, ballot });
    if (!sameBallot(voted, NO_BALLOT)) accepted.does(state, { at, ballot: voted, value: describeTraceValue(value) });
  }

  #takeStep<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    const violation = this.#traceValidator.take(action, step);
    if (violation !== undefined) this.report(`${node}: ${violation}`);
  }
}

const proposalIn = ({ ballot, entries: [entry] }: ProposeEvent | VoteEvent | ChooseEvent): Proposal => ({
  ballot,
  value: describeTraceValue(entry?.payload),
});
