import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import type { TracedEvent } from '../../../actor/tracer.js';
import {
  type Ballot,
  ballotName,
  ballotNamed,
  beginOf,
  compareBallots,
  compareSteps,
  eraOf,
  formatBallot,
  higherBallot,
  NO_BALLOT,
  type Step,
  sameStep,
} from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type {
  ApplyEvent,
  ConsensusEvent,
  ProposeEvent,
  ReadByLeaseEvent,
  ReadByQuorumEvent,
  ReadEvent,
  VoteEvent,
} from '../../../consensus/trace-events.js';
import { type Entry, EntryType, formatOf, GIVEN_UP_FORMAT } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';
import {
  acceptorOf,
  type Electorate,
  multiPaxosSpecification,
  NOOP_VALUE,
  type Proposal,
  type State,
  type Steps,
  type Value,
} from '../../../specification/multi-paxos/specification.js';
import type { Specification } from '../../../specification/specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';
import type { AcceptorEvidence, Told } from '../ballots/acceptor-evidence.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';
import { digestOnce, digestsOf } from '../ballots/entries.js';
import { authors, BY_NAME, type Owners } from '../ballots/owners.js';

/** The executable specification of a protocol with ballots and slots. */
export interface Specified {
  readonly specification: (electorate: (era: number) => Electorate) => Specification<State, Steps>;
  /** Trace events that map directly to additional steps of this specification, with the same names and fields. */
  readonly steps: readonly string[];
  /** True if acceptors may vote for several values at once. No-ops with different times are then different values. */
  readonly hasFastSteps: boolean;
}

const MULTI_PAXOS: Specified = { specification: multiPaxosSpecification, steps: [], hasFastSteps: false };

/**
 * AsSpecified: every step that the roles take is allowed by the specification in that state. The default specification is that of
 * Multi-Paxos (`../../../specification/multi-paxos/specification.ts`). A history fails at the first illegal step, even if it has no consequences.
 */
export const asSpecified = (
  quorum: QuorumSystem,
  evidence: AcceptorEvidence,
  changes?: ChangingMembers,
  by: Specified = MULTI_PAXOS,
): Invariant => ({
  name: 'AsSpecified',
  overhears: evidence.hearers,
  recalls: [evidence.acceptor],
  watch: (report) => {
    if (changes === undefined) return new AsSpecified(by, () => quorum, BY_NAME, evidence, report);
    const members = new MembersInLog(changes);
    return following(members, new AsSpecified(by, (era) => members.electorate(era), members, evidence, report, members));
  },
});

interface CastVote {
  readonly ballot: Step;
  readonly slot: number;
}

const STEPS = [
  ...(['promise', 'lead', 'propose', 'vote', 'choose', 'truncate', 'apply'] as const),
  ...(['ask', 'read', 'read by lease', 'grantLease', 'ask quorum', 'read by quorum'] as const),
];

class AsSpecified implements Observer {
  readonly traces: readonly string[];
  readonly hears: readonly string[];
  readonly #traceValidator: TraceValidator<State, Steps>;
  /**
   * By acceptor, the highest promise that others have received (`#told`), and the votes not received yet, which a crash may roll back
   * (`#untold`).
   */
  readonly #told = new Map<string, Ballot>();
  readonly #untold = new Map<string, CastVote[]>();
  /** The value of each rolled-back vote, by acceptor, slot and ballot. */
  readonly #takenBack = new Map<string, string>();
  /** Acceptors whose disks were lost. */
  readonly #lost = new Set<string>();
  /** For each executed slot, whether it had an effect. */
  readonly #effects: boolean[] = [];
  #format = 1;
  /**
   * By node and round, the specification's state when the leader asked to confirm its leadership for reads, or the proposer asked how far
   * acceptors had voted.
   */
  readonly #asked = new Map<string, Map<number, State>>();
  /** For each leading ballot, the slot after everything that phase 1 found, which is the slot of its barrier. */
  readonly #ends = new Map<string, number>();

  constructor(
    private readonly by: Specified,
    private readonly electorate: (era: number) => Electorate,
    private readonly owners: Owners,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
    private readonly members?: MembersInLog,
  ) {
    this.traces = [...STEPS, ...by.steps];
    this.hears = evidence.kinds;
    this.#traceValidator = new TraceValidator(by.specification(electorate));
  }

  dangers(): readonly string[] {
    return this.#traceValidator.dangers;
  }

  holdAll(nodes: readonly string[]): boolean | undefined {
    const { state } = this.#traceValidator;
    const by = nodes.map((node) => this.owners.present(node)).filter((at) => !this.#lost.has(at));
    if (this.#traceValidator.wrong('restore', { by }) !== undefined) return false;
    const settled = this.members?.settled ?? 0;
    const isChanging = Object.keys(state.slots).some(
      (slot) => Number(slot) >= state.executed && state.slots[Number(slot)]?.some(({ value }) => value.is === 'members'),
    );
    const isAnyway = [settled, state.era].every((era) => this.electorate(era).isPhase1(new Set(by)));
    return (isAnyway && !isChanging) || undefined;
  }

  wiped(node: string): void {
    this.#lost.add(this.owners.present(node));
  }

  received({ from: { node }, message }: Envelope): void {
    const told = this.evidence.told(message);
    if (told === undefined) return;
    const at = this.owners.author(node, told);
    this.#told.set(at, higherBallot(told.ballot, this.#told.get(at) ?? NO_BALLOT));
    this.#wasCast(at, told);
    const untold = this.#untold.get(at);
    if (untold === undefined || untold.length === 0) return;
    // Votes written before a received one are durable too.
    const { first = 0, count = 0 } = told;
    const isTold = ({ ballot, slot }: CastVote): boolean =>
      compareBallots(ballot, told.ballot) < 0 || (sameStep(ballot, told.ballot) && slot >= first && slot < first + count);
    this.#untold.set(at, untold.slice(untold.findLastIndex(isTold) + 1));
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== this.evidence.acceptor) return;
    const at = this.owners.present(node);
    const { promised, votes, truncatedBelow: forgotten } = this.evidence.began(recovered);
    const { state } = this.#traceValidator;
    const { lease } = acceptorOf(state, at);
    state.acceptors[at] = { promised: higherBallot(promised, this.#told.get(at) ?? NO_BALLOT), forgotten, lease };
    // Discard the pending read rounds, because the acceptor may have lost the promises that it had when they started.
    this.#asked.clear();
    const untold = this.#untold.get(at) ?? [];
    // The previous incarnation may have run on a stale copy, which lacked votes that the newest data has.
    const isBack = ({ slot, ballot }: CastVote): boolean => this.#takenBack.has(`${at} ${slot} ${formatBallot(ballot)}`);
    const back = this.#takenBack.size === 0 ? [] : [...votes].filter(isBack);
    for (const { slot, ballot } of back) this.#wasCast(at, { ballot, first: slot, count: 1 });
    this.#untold.set(at, back);
    if (untold.length === 0) return;
    const last = new Map([...votes].map(({ slot, ballot }) => [slot, ballot]));
    for (const { slot, ballot } of untold)
      if (slot >= forgotten && compareSteps(last.get(slot) ?? NO_BALLOT, ballot) < 0) this.#takeBack(at, slot, ballot);
  }

  /** Rolls back a vote that is missing from the acceptor's data and was never received. */
  #takeBack(at: string, slot: number, ballot: Step): void {
    const { slots } = this.#traceValidator.state;
    slots[slot] = (slots[slot] ?? []).map((one) => {
      if (!sameStep(one.ballot, ballot) || !one.by.includes(at)) return one;
      this.#takenBack.set(`${at} ${slot} ${formatBallot(ballot)}`, one.value.id);
      return this.#votedFor(
        one,
        one.by.filter((each) => each !== at),
      );
    });
  }

  /** Reinstates rolled-back votes. A reply that was in flight when the disk was lost or rolled back proves that they were cast. */
  #wasCast(at: string, { ballot, first = 0, count = 0 }: Told): void {
    if (this.#takenBack.size === 0) return;
    const { slots } = this.#traceValidator.state;
    for (let slot = first; slot < first + count; slot++) {
      const key = `${at} ${slot} ${formatBallot(ballot)}`;
      const id = this.#takenBack.get(key);
      if (id === undefined) continue;
      this.#takenBack.delete(key);
      const is = (one: Proposal): boolean => sameStep(one.ballot, ballot) && one.value.id === id && !one.by.includes(at);
      slots[slot] = (slots[slot] ?? []).map((one) => (is(one) ? this.#votedFor(one, [...one.by, at].sort()) : one));
    }
  }

  #votedFor(proposal: Proposal, by: readonly string[]): Proposal {
    const { ballot } = proposal;
    return { ...proposal, by, isChosen: this.electorate(eraOf(ballot)).isPhase2(new Set(by), (ballot as Step).step) };
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const at = this.owners.present(node);
    switch (event.event) {
      case 'promise':
        // A promise to another node implies that the lease has expired on the acceptor's clock.
        if ((acceptorOf(this.#traceValidator.state, at).lease?.node ?? event.ballot.node) !== event.ballot.node)
          this.#take(node, 'endLease', { at });
        return this.#take(node, 'promise', { at, ballot: event.ballot });
      case 'lead':
        this.#asked.delete(node);
        this.#ends.set(ballotName(event.ballot), event.end);
        return this.#take(node, 'lead', {
          ballot: event.ballot,
          from: event.from,
          by: authors(this.owners, event),
          settled: event.settled,
        });
      case 'propose':
        for (const [slot, value] of this.#valuesIn(event)) {
          this.#take(node, 'propose', { ballot: event.ballot, slot, value });
          if (value.is === 'nothing') this.#barrierOfFormat1(event.ballot, slot);
        }
        return;
      case 'vote': {
        const untold = this.#untold.get(at) ?? [];
        this.#untold.set(at, untold);
        for (const [slot, value] of this.#valuesIn(event)) {
          untold.push({ ballot: event.ballot, slot });
          this.#take(node, 'vote', { at, ballot: event.ballot, slot, value });
        }
        return;
      }
      case 'choose':
        for (const i of event.entries.keys()) this.#take(node, 'choose', { ballot: event.ballot, slot: event.first + i });
        return;
      case 'truncate':
        // A new acceptor starts at the beginning of its era, without a leader's permission to truncate.
        if (event.ballot !== undefined) return this.#take(node, 'forget', { at, ballot: event.ballot, below: event.below });
        this.#traceValidator.state.acceptors[at] = { ...acceptorOf(this.#traceValidator.state, at), forgotten: event.below };
        return;
      case 'apply':
        return this.#execute(node, event);
      case 'ask':
      case 'ask quorum':
        return this.#ask(node, event.round);
      case 'read':
        return this.#read(node, event);
      case 'read by quorum':
        return this.#readByQuorum(node, event);
      case 'read by lease':
        return this.#readByLease(node, event);
      case 'grantLease':
        return this.#take(node, 'grantLease', { at, ballot: event.ballot });
      default:
        return this.#takeOwn(node, traced as TracedEvent);
    }
  }

  /**
   * Takes a protocol-specific step. The casts are safe: `traces` admits only events that equal a step, apart from their time and location.
   */
  #takeOwn(node: string, { event, at: _at, node: _node, group: _group, role: _role, ...step }: TracedEvent): void {
    this.#take(node, event as never, step as never);
  }

  /** Records the barrier in a log of format 1, where it is only a no-op. */
  #barrierOfFormat1(ballot: Ballot, slot: number): void {
    const { leaders } = this.#traceValidator.state;
    const name = ballotName(ballot);
    const leader = leaders[name];
    if (leader !== undefined && this.#ends.get(name) === slot) leaders[name] = { barrier: slot, ...leader };
  }

  #ask(node: string, round: number): void {
    const { state } = this.#traceValidator;
    let asked = this.#asked.get(node);
    if (asked === undefined) this.#asked.set(node, (asked = new Map()));
    asked.set(round, { ...state, acceptors: { ...state.acceptors }, slots: { ...state.slots } });
  }

  #readByLease(node: string, { ballot, index }: ReadByLeaseEvent): void {
    const step = { ballot, index };
    this.#judge(node, this.#traceValidator.wrong('readByLease', step));
  }

  #read(node: string, { ballot, round, by, index }: ReadEvent): void {
    // The index is needed for Fast Paxos.
    const step = { ballot, by: by.map((each) => this.owners.listed(each, ballot)), index };
    this.#judgeAsked(node, round, 'read', step);
  }

  #readByQuorum(node: string, { round, by, next, era, leader }: ReadByQuorumEvent): void {
    const ballot = { round: beginOf(era), node: '' };
    this.#judgeAsked(node, round, 'readByQuorum', { by: by.map((each) => this.owners.listed(each, ballot)), next, era, leader });
  }

  /** Checks a read against the state at the time of the request, because the acceptors that replied may follow another leader by now. */
  #judgeAsked<Kind extends 'read' | 'readByQuorum'>(node: string, round: number, action: Kind, step: Steps[Kind]): void {
    const asked = this.#asked.get(node);
    const then = asked?.get(round);
    asked?.delete(round);
    if (then !== undefined) this.#judge(node, this.#traceValidator.wrong(action, step, then));
  }

  #take<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    this.#judge(node, this.#traceValidator.take(action, step));
  }

  #judge(node: string, wrong: string | undefined): void {
    if (wrong !== undefined) this.report(`${node}: ${wrong}`);
  }

  /** Checks a slot's execution. The first learner to execute it takes the step, and all others must have the same outcome. */
  #execute(node: string, { slot, entry, late = false, refused = false, repeated }: ApplyEvent): void {
    const { state } = this.#traceValidator;
    const { first, ...value } = this.#valueIn(entry);
    const effect = value.is !== 'nothing' && value.is !== 'barrier' && !late && !refused && !repeated;
    if (slot < state.executed) {
      if (this.#effects[slot] !== effect)
        this.report(`${node} executes slot ${slot} ${effect ? 'with' : 'without'} an effect, unlike the first replica that executed it`);
      return;
    }
    if (!late) this.#format = Math.max(this.#format, formatOf(entry) ?? 1);
    this.#effects[slot] = effect;
    this.#take(node, 'execute', { slot, value: this.#format >= GIVEN_UP_FORMAT ? { ...value, first } : value, effect });
    // Take the era from the log, whose membership rules are more detailed than the specification's.
    if (this.members === undefined || this.members.newest === state.era) return;
    state.era = this.members.newest;
    state.eraSince = slot + 1;
  }

  #valueIn(entry: Entry, digest = digestOnce(entry)): Value {
    const is = ENTRY_TYPE_LABELS[entry.type];
    if (is === 'nothing') return this.by.hasFastSteps ? { ...NOOP_VALUE, id: `nothing ${digest}` } : NOOP_VALUE;
    const first = entry.firstBallot === undefined ? undefined : ballotNamed(entry.firstBallot);
    return { id: `${is} ${digest}`, is, first, ...(is === 'settled' && { floor: settledIn(entry).floor }) };
  }

  #valuesIn({ first, entries }: ProposeEvent | VoteEvent): readonly (readonly [slot: number, Value])[] {
    const digests = digestsOf(entries);
    return entries.map((entry, i) => [first + i, this.#valueIn(entry, digests[i])]);
  }
}

const ENTRY_TYPE_LABELS = {
  [EntryType.Noop]: 'nothing',
  [EntryType.Tick]: 'command',
  [EntryType.Open]: 'command',
  [EntryType.Batch]: 'command',
  [EntryType.Barrier]: 'barrier',
  [EntryType.Members]: 'members',
  [EntryType.Settled]: 'settled',
} as const;
