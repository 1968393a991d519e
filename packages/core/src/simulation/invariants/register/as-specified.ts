import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, ballotName, higherBallot, NO_BALLOT } from '../../../consensus/ballot.js';
import { NO_REGISTER, recoverAcceptor } from '../../../consensus/register/acceptor/acceptor-log.js';
import type { ChooseEvent, EraseEvent, FenceEvent, ProposeEvent, RegisterEvent, VoteEvent } from '../../../consensus/register/events.js';
import type { Accepted, Promised } from '../../../consensus/register/messages.js';
import { decodeState } from '../../../consensus/register/state.js';
import type { Invariant, Report } from '../../../consensus/simulation-observer-types.js';
import { FOUNDER_GENERATION } from '../../../replication/log/membership.js';
import {
  acceptorOf,
  EMPTY_VALUE,
  type EraQuorums,
  registerSpecification,
  type State,
  type Steps,
  type Value,
} from '../../../specification/register/specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';
import { authors, BY_NAME, type Owners } from '../ballots/acceptor-identity.js';
import { type DependentGroupOptions, dependentGroupObserver, type TermObserver } from '../ballots/inherited-membership-observer.js';

/**
 * The AsSpecified invariant: every step that the roles take is allowed in that state by the register specification (`../../../specification/register/specification.ts`).
 */
export const asSpecified = (members: EraQuorums | DependentGroupOptions): Invariant => ({
  name: 'AsSpecified',
  overhears: ['proposer'],
  recalls: ['acceptor'],
  watch: (report) =>
    'log' in members
      ? dependentGroupObserver(members, (membersInLog, owners) => new AsSpecified((era) => membersInLog.electorate(era), owners, report))
      : new AsSpecified(() => members, BY_NAME, report),
});

/** The checker's state for one key. */
interface Key {
  readonly follower: TraceValidator<State, Steps>;
  /** The key's values, by version. */
  readonly values: Map<number, Value>;
  /** By acceptor, the highest promise that other nodes have received. A crash cannot roll that back. */
  readonly reported: Map<string, Ballot>;
  /**
   * After this key is deleted, the ballot at or below which a proposer may no longer propose for it. Keyed by the proposer and its age,
   * which counts how often it has had to drop its state for a deleted key.
   */
  readonly forgotten: Map<string, Ballot>;
}

class AsSpecified implements TermObserver {
  readonly traces = ['promise', 'propose', 'vote', 'choose', 'fence', 'erase', 'end'];
  readonly messageKinds = ['promise', 'accepted'];
  readonly #keys = new Map<string, Key>();
  /** The latest term (phase of a membership change) that has started. */
  #term = 0;
  /** By acceptor, the lowest term (phase of a membership change) in which it still votes. */
  readonly #ended = new Map<string, number>();

  constructor(
    private readonly electorate: (era: number) => EraQuorums,
    private readonly owners: Owners,
    private readonly report: Report,
  ) {}

  received({ from: { node }, message }: Envelope): void {
    const reply = message as Promised | Accepted;
    const { reported } = this.#stateOf(reply.key);
    const at =
      reply.kind === 'promise'
        ? this.owners.author(node, { ...reply, by: reply.by ?? FOUNDER_GENERATION })
        : this.owners.listed(node, reply.ballot);
    const ballot = reply.kind === 'accepted' ? higherBallot(reply.ballot, reply.next) : reply.ballot;
    reported.set(at, higherBallot(ballot, reported.get(at) ?? NO_BALLOT));
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== 'acceptor') return;
    const at = this.owners.present(node);
    const { registers, members } = recoverAcceptor(recovered);
    const term = members?.least ?? 0;
    this.#ended.set(at, term);
    for (const [name, { follower, values, reported }] of this.#keys) {
      const { promised, accepted, state } = registers.get(name) ?? NO_REGISTER;
      const value = values.get(decodeState(state).version) ?? EMPTY_VALUE;
      follower.state.acceptors[at] = {
        ...acceptorOf(follower.state, at),
        promised: higherBallot(promised, reported.get(at) ?? NO_BALLOT),
        voted: { ballot: accepted, value },
        term,
      };
    }
  }

  onTermStart(term: number): void {
    this.#term = term;
    for (const key of this.#keys.keys()) this.#takeStep('the log', key, 'begin', { term });
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as RegisterEvent;
    const at = this.owners.present(node);
    switch (event.event) {
      case 'promise':
        return this.#takeStep(node, event.key, 'promise', { at, ballot: event.ballot });
      case 'propose':
        return this.#propose(node, event);
      case 'vote':
        return this.#takeStep(node, event.key, 'vote', { at, ballot: event.ballot, value: this.#valueIn(event) });
      case 'choose':
        return this.#takeStep(node, event.key, 'choose', { ballot: event.ballot, value: this.#valueIn(event) });
      case 'fence':
        return this.#forget(node, event);
      case 'erase':
        return this.#erase(node, at, event);
      case 'end':
        this.#ended.set(at, event.term);
        for (const key of this.#keys.keys()) this.#takeStep(node, key, 'end', { at, term: event.term });
    }
  }

  #propose(node: string, event: ProposeEvent): void {
    const { key, ballot, next, from, state } = event;
    const { values } = this.#stateOf(key);
    const { version, value: content } = decodeState(state);
    if (version !== from) {
      const { id, isEmpty } = values.get(from) ?? EMPTY_VALUE;
      values.set(version, { id: ballotName(ballot), of: { id, isEmpty }, isEmpty: content === undefined });
    }
    const value = values.get(version) ?? EMPTY_VALUE;
    this.#takeStep(node, key, 'propose', { ballot, by: authors(this.owners, event), value, next: next.round === 0 ? undefined : next });
  }

  #valueIn({ key, state }: VoteEvent | ChooseEvent): Value {
    return this.#stateOf(key).values.get(decodeState(state).version) ?? EMPTY_VALUE;
  }

  #forget(node: string, { key, ballot, age }: FenceEvent): void {
    const upTo = { round: ballot.round, node };
    this.#stateOf(key).forgotten.set(`${node} ${age}`, upTo);
    this.#takeStep(node, key, 'forget', { at: node, upTo });
  }

  #erase(node: string, at: string, { key, ballot, ages }: EraseEvent): void {
    const keyState = this.#stateOf(key);
    const forgotten = ages.flatMap(({ node, age }) => {
      const upTo = keyState.forgotten.get(`${node} ${age}`);
      return upTo === undefined ? [] : [[node, upTo] as const];
    });
    keyState.reported.delete(at);
    this.#takeStep(node, key, 'erase', { at, ballot, forgotten: Object.fromEntries(forgotten) });
  }

  #takeStep<Kind extends keyof Steps>(node: string, key: string, action: Kind, step: Steps[Kind]): void {
    const violation = this.#stateOf(key).follower.take(action, step);
    if (violation !== undefined) this.report(`${node}, ${JSON.stringify(key)}: ${violation}`);
  }

  #stateOf(name: string): Key {
    return this.#keys.getOrInsertComputed(name, () => {
      const validator = new TraceValidator(registerSpecification(this.electorate));
      validator.state.term = this.#term;
      for (const [at, term] of this.#ended) validator.take('end', { at, term });
      return { follower: validator, values: new Map(), reported: new Map(), forgotten: new Map() };
    });
  }
}
