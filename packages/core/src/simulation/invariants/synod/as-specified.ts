import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, NO_BALLOT, sameBallot } from '../../../consensus/ballot.js';
import type { Invariant, Report } from '../../../consensus/observer.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import { recoverAcceptor } from '../../../consensus/synod/acceptor/acceptor-log.js';
import type { Accepted, Promise1b } from '../../../consensus/synod/messages.js';
import { describeTraceValue } from '../../../consensus/synod/phrases.js';
import type { ChooseEvent, ConsensusEvent, ProposeEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { FOUNDER_GENERATION } from '../../../replication/log/membership.js';
import type { Specification } from '../../../specification/specification.js';
import { changingSynodSpecification, type Quorum, type State, type Steps } from '../../../specification/synod/changing-specification.js';
import { acceptorOf, type Proposal } from '../../../specification/synod/specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';
import { type DependentGroupOptions, dependentGroupObserver, type TermObserver } from '../ballots/dependent-group.js';
import { authors, BY_NAME, type Owners } from '../ballots/owners.js';
import { evidence } from './evidence.js';

/** AsSpecified: every step that the roles take is allowed in that state by the Synod's specification (`../../../specification/synod/specification.ts`). */
export const asSpecified = (members: QuorumSystem | DependentGroupOptions): Invariant => ({
  name: 'AsSpecified',
  overhears: evidence.hearers,
  recalls: [evidence.acceptor],
  watch: (report) =>
    'log' in members
      ? dependentGroupObserver(members, (inLog, owners) => new AsSpecified((era) => inLog.electorate(era), owners, report))
      : new AsSpecified(() => members, BY_NAME, report),
});

class AsSpecified implements TermObserver {
  readonly traces = ['promise', 'lead', 'propose', 'vote', 'choose'];
  readonly hears = evidence.kinds;
  readonly #specification: Specification<State, Steps>;
  readonly #traceValidator: TraceValidator<State, Steps>;
  /** The acceptors' promises and votes that some other role has received. No crash can roll these back. */
  readonly #heard: State;
  /** The acceptors that promised the ballot of the next proposal. */
  #promisers: readonly string[] = [];

  constructor(
    quorum: (era: number) => Quorum,
    private readonly owners: Owners,
    private readonly report: Report,
  ) {
    this.#specification = changingSynodSpecification(quorum);
    this.#traceValidator = new TraceValidator(this.#specification);
    this.#heard = this.#specification.begin();
  }

  received({ from: { node }, message }: Envelope): void {
    const said = message as Promise1b | Accepted;
    const isPromise = said.kind === 'promise';
    const voted = isPromise ? said.voted : said.ballot;
    const at = isPromise
      ? this.owners.author(node, { ballot: said.ballot, by: said.by ?? FOUNDER_GENERATION })
      : this.owners.listed(node, said.ballot);
    // The acceptor may have lost its data while this message was in flight.
    for (const state of [this.#heard, this.#traceValidator.state]) this.#says(state, at, said.ballot, voted, said.value);
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== evidence.acceptor) return;
    const at = this.owners.present(node);
    const { promised, voted, value } = recoverAcceptor(recovered);
    const { state } = this.#traceValidator;
    state.acceptors[at] = acceptorOf(this.#heard, at);
    this.#says(state, at, promised, voted, value);
  }

  begun(term: number): void {
    this.#take('the log', 'begin', { term });
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const at = this.owners.present(node);
    switch (event.event) {
      case 'promise':
        return this.#take(node, 'promise', { at, ballot: event.ballot });
      case 'lead':
        this.#promisers = authors(this.owners, event);
        return;
      case 'propose':
        return this.#take(node, 'accept', { ...proposalIn(event), by: this.#promisers });
      case 'vote':
        return this.#take(node, 'accepted', { ...proposalIn(event), at });
      case 'choose':
        return this.#take(node, 'learn', proposalIn(event));
    }
  }

  /** Records in `state` that acceptor `at` promised `ballot`, and last voted at `voted` for `value`. */
  #says(state: State, at: string, ballot: Ballot, voted: Ballot, value: Uint8Array): void {
    const { promise, accepted } = this.#specification.actions;
    promise.does(state, { at, ballot });
    if (!sameBallot(voted, NO_BALLOT)) accepted.does(state, { at, ballot: voted, value: describeTraceValue(value) });
  }

  #take<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    const wrong = this.#traceValidator.take(action, step);
    if (wrong !== undefined) this.report(`${node}: ${wrong}`);
  }
}

const proposalIn = ({ ballot, entries: [entry] }: ProposeEvent | VoteEvent | ChooseEvent): Proposal => ({
  ballot,
  value: describeTraceValue(entry?.payload),
});
