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
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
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
import type { AcceptorEvidence, AcceptorReply } from '../ballots/acceptor-evidence.js';
import { authors, BY_NAME, type Owners } from '../ballots/acceptor-identity.js';
import { digestOnce, digestsOf } from '../ballots/entry-digests.js';
import { type ChangingMembers, following, MembershipTracker } from '../ballots/membership-tracker.js';

/** The executable specification of a protocol with ballots and slots. */
export interface Specified {
  readonly specification: (electorate: (era: number) => Electorate) => Specification<State, Steps>;
  /**
   * The names of trace events that are checked directly as steps of this protocol's specification, in addition to the Multi-Paxos steps.
   * Each has the same name and fields as its step.
   */
  readonly steps: readonly string[];
  /**
   * True if acceptors may vote for different values in the same round, as in Fast Paxos. No-ops with different timestamps then count as
   * different values.
   */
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
  overhears: evidence.receiverRoles,
  recalls: [evidence.acceptor],
  watch: (report) => {
    if (changes === undefined) return new AsSpecified(by, () => quorum, BY_NAME, evidence, report);
    const members = new MembershipTracker(changes);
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
  readonly messageKinds: readonly string[];
  readonly #traceValidator: TraceValidator<State, Steps>;
  /** By acceptor, the highest promise that other roles have received from it. */
  readonly #receivedPromises = new Map<string, Ballot>();
  /** By acceptor, the votes that no other role has received yet, which a crash may roll back. */
  readonly #unreceivedVotes = new Map<string, CastVote[]>();
  /**
   * Votes that a restarted acceptor no longer had, kept in case they reappear. Maps acceptor, slot and ballot to the id of the value voted
   * for.
   */
  readonly #rolledBack = new Map<string, string>();
  /** Acceptors whose disks were lost. */
  readonly #lost = new Set<string>();
  /** For each executed slot, whether it had an effect. */
  readonly #effects: boolean[] = [];
  #format = 1;
  /**
   * The specification's state at the start of each read round, by node and round number. A round starts when a leader asks the acceptors to
   * confirm its leadership, or a proposer asks how far they have voted.
   */
  readonly #readRounds = new Map<string, Map<number, State>>();
  /**
   * For each leader's ballot, the slot after all entries that it recovered in phase 1. The leader puts its first new entry (its barrier)
   * there.
   */
  readonly #barrierSlots = new Map<string, number>();

  constructor(
    private readonly by: Specified,
    private readonly electorate: (era: number) => Electorate,
    private readonly owners: Owners,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
    private readonly members?: MembershipTracker,
  ) {
    this.traces = [...STEPS, ...by.steps];
    this.messageKinds = evidence.kinds;
    this.#traceValidator = new TraceValidator(by.specification(electorate));
  }

  dangers(): readonly string[] {
    return this.#traceValidator.dangers;
  }

  holdAll(nodes: readonly string[]): boolean | undefined {
    const { state } = this.#traceValidator;
    const by = nodes.map((node) => this.owners.present(node)).filter((at) => !this.#lost.has(at));
    if (this.#traceValidator.violationOf('restore', { by }) !== undefined) return false;
    const settled = this.members?.settled ?? 0;
    const isChanging = Object.keys(state.slots).some(
      (slot) => Number(slot) >= state.executed && state.slots[Number(slot)]?.some(({ value }) => value.is === 'members'),
    );
    const isQuorum = [settled, state.era].every((era) => this.electorate(era).isPhase1(new Set(by)));
    return (isQuorum && !isChanging) || undefined;
  }

  wiped(node: string): void {
    this.#lost.add(this.owners.present(node));
  }

  received({ from: { node }, message }: Envelope): void {
    const reply = this.evidence.replyIn(message);
    if (reply === undefined) return;
    const at = this.owners.author(node, reply);
    this.#receivedPromises.set(at, higherBallot(reply.ballot, this.#receivedPromises.get(at) ?? NO_BALLOT));
    this.#reinstateVotes(at, reply);
    const unreceived = this.#unreceivedVotes.get(at);
    if (unreceived === undefined || unreceived.length === 0) return;
    // A received vote is durable, and so are all votes that the acceptor wrote before it. A crash can no longer roll these back.
    const { first = 0, count = 0 } = reply;
    const isReceived = ({ ballot, slot }: CastVote): boolean =>
      compareBallots(ballot, reply.ballot) < 0 || (sameStep(ballot, reply.ballot) && slot >= first && slot < first + count);
    this.#unreceivedVotes.set(at, unreceived.slice(unreceived.findLastIndex(isReceived) + 1));
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== this.evidence.acceptor) return;
    const at = this.owners.present(node);
    const { promised, votes, truncatedBelow: forgotten } = this.evidence.began(recovered);
    const { state } = this.#traceValidator;
    const { lease } = acceptorOf(state, at);
    state.acceptors[at] = { promised: higherBallot(promised, this.#receivedPromises.get(at) ?? NO_BALLOT), forgotten, lease };
    // Do not check the reads that are in flight, because the restarted acceptor may have lost promises that it held when these reads began.
    this.#readRounds.clear();
    const unreceived = this.#unreceivedVotes.get(at) ?? [];
    // Count a vote again if it was missing at an earlier restart but is in the data recovered now. The acceptor may have run on a stale
    // disk copy in between.
    const isReinstated = ({ slot, ballot }: CastVote): boolean => this.#rolledBack.has(`${at} ${slot} ${formatBallot(ballot)}`);
    const reinstated = this.#rolledBack.size === 0 ? [] : [...votes].filter(isReinstated);
    for (const { slot, ballot } of reinstated) this.#reinstateVotes(at, { ballot, first: slot, count: 1 });
    this.#unreceivedVotes.set(at, reinstated);
    if (unreceived.length === 0) return;
    const last = new Map([...votes].map(({ slot, ballot }) => [slot, ballot]));
    for (const { slot, ballot } of unreceived)
      if (slot >= forgotten && compareSteps(last.get(slot) ?? NO_BALLOT, ballot) < 0) this.#rollBackVote(at, slot, ballot);
  }

  /** Removes the vote of acceptor `at` from the specification's state, because a crash lost the vote before any other role received it. */
  #rollBackVote(at: string, slot: number, ballot: Step): void {
    const { slots } = this.#traceValidator.state;
    slots[slot] = (slots[slot] ?? []).map((one) => {
      if (!sameStep(one.ballot, ballot) || !one.by.includes(at)) return one;
      this.#rolledBack.set(`${at} ${slot} ${formatBallot(ballot)}`, one.value.id);
      return this.#withVoters(
        one,
        one.by.filter((each) => each !== at),
      );
    });
  }

  /**
   * Adds the votes in a reply of acceptor `at` back to the specification's state, if they were removed as lost. A reply that was in flight
   * when the acceptor's disk was lost or rolled back proves that they were cast.
   */
  #reinstateVotes(at: string, { ballot, first = 0, count = 0 }: AcceptorReply): void {
    if (this.#rolledBack.size === 0) return;
    const { slots } = this.#traceValidator.state;
    for (let slot = first; slot < first + count; slot++) {
      const key = `${at} ${slot} ${formatBallot(ballot)}`;
      const id = this.#rolledBack.get(key);
      if (id === undefined) continue;
      this.#rolledBack.delete(key);
      const is = (one: Proposal): boolean => sameStep(one.ballot, ballot) && one.value.id === id && !one.by.includes(at);
      slots[slot] = (slots[slot] ?? []).map((one) => (is(one) ? this.#withVoters(one, [...one.by, at].sort()) : one));
    }
  }

  #withVoters(proposal: Proposal, by: readonly string[]): Proposal {
    const { ballot } = proposal;
    return { ...proposal, by, isChosen: this.electorate(eraOf(ballot)).isPhase2(new Set(by), (ballot as Step).step) };
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    const at = this.owners.present(node);
    switch (event.event) {
      case 'promise':
        // Lease expiry is inferred: an acceptor promises a node other than the lease holder only after the lease has expired on its clock.
        // So take the `endLease` step before such a promise.
        if ((acceptorOf(this.#traceValidator.state, at).lease?.node ?? event.ballot.node) !== event.ballot.node)
          this.#takeStep(node, 'endLease', { at });
        return this.#takeStep(node, 'promise', { at, ballot: event.ballot });
      case 'lead':
        this.#readRounds.delete(node);
        this.#barrierSlots.set(ballotName(event.ballot), event.end);
        return this.#takeStep(node, 'lead', {
          ballot: event.ballot,
          from: event.from,
          by: authors(this.owners, event),
          settled: event.settled,
        });
      case 'propose':
        for (const [slot, value] of this.#valuesIn(event)) {
          this.#takeStep(node, 'propose', { ballot: event.ballot, slot, value });
          if (value.is === 'nothing') this.#barrierOfFormat1(event.ballot, slot);
        }
        return;
      case 'vote': {
        const unreceived = this.#unreceivedVotes.getOrInsert(at, []);
        for (const [slot, value] of this.#valuesIn(event)) {
          unreceived.push({ ballot: event.ballot, slot });
          this.#takeStep(node, 'vote', { at, ballot: event.ballot, slot, value });
        }
        return;
      }
      case 'choose':
        for (const i of event.entries.keys()) this.#takeStep(node, 'choose', { ballot: event.ballot, slot: event.first + i });
        return;
      case 'truncate':
        // Check a log truncation as a step only if a leader permitted it, in which case the event has a ballot. A newly added acceptor
        // needs no permission to start its log at the slot where its membership begins.
        if (event.ballot !== undefined) return this.#takeStep(node, 'forget', { at, ballot: event.ballot, below: event.below });
        this.#traceValidator.state.acceptors[at] = { ...acceptorOf(this.#traceValidator.state, at), forgotten: event.below };
        return;
      case 'apply':
        return this.#execute(node, event);
      case 'ask':
      case 'ask quorum':
        return this.#startReadRound(node, event.round);
      case 'read':
        return this.#read(node, event);
      case 'read by quorum':
        return this.#readByQuorum(node, event);
      case 'read by lease':
        return this.#readByLease(node, event);
      case 'grantLease':
        return this.#takeStep(node, 'grantLease', { at, ballot: event.ballot });
      default:
        return this.#takeProtocolStep(node, traced as TracedEvent);
    }
  }

  /**
   * Checks a protocol-specific trace event as the specification step of the same name. The casts are safe: this observer subscribes only to
   * events that equal a step, apart from their time and location.
   */
  #takeProtocolStep(node: string, { event, at: _at, node: _node, group: _group, role: _role, ...step }: TracedEvent): void {
    this.#takeStep(node, event as never, step as never);
  }

  /**
   * If `slot` holds the first new entry (barrier) of the leader of `ballot`, records that in the specification's state. Needed for the
   * oldest log format, in which a barrier looks like any other no-op.
   */
  #barrierOfFormat1(ballot: Ballot, slot: number): void {
    const { leaders } = this.#traceValidator.state;
    const name = ballotName(ballot);
    const leader = leaders[name];
    if (leader !== undefined && this.#barrierSlots.get(name) === slot) leaders[name] = { barrier: slot, ...leader };
  }

  #startReadRound(node: string, round: number): void {
    const { state } = this.#traceValidator;
    const rounds = this.#readRounds.getOrInsertComputed(node, () => new Map());
    rounds.set(round, { ...state, acceptors: { ...state.acceptors }, slots: { ...state.slots } });
  }

  #readByLease(node: string, { ballot, index }: ReadByLeaseEvent): void {
    const step = { ballot, index };
    this.#reportIfIllegal(node, this.#traceValidator.violationOf('readByLease', step));
  }

  #read(node: string, { ballot, round, by, index }: ReadEvent): void {
    // `index` is the log position that the read waits for. It is always included in the step, although only the Fast Paxos specification
    // checks it.
    const step = { ballot, by: by.map((each) => this.owners.listed(each, ballot)), index };
    this.#checkReadRound(node, round, 'read', step);
  }

  #readByQuorum(node: string, { round, by, next, era, leader }: ReadByQuorumEvent): void {
    const ballot = { round: beginOf(era), node: '' };
    this.#checkReadRound(node, round, 'readByQuorum', { by: by.map((each) => this.owners.listed(each, ballot)), next, era, leader });
  }

  /**
   * Checks a read against the specification's state from when the read was requested, because the acceptors that confirmed it may follow
   * another leader by now.
   */
  #checkReadRound<Kind extends 'read' | 'readByQuorum'>(node: string, round: number, action: Kind, step: Steps[Kind]): void {
    const rounds = this.#readRounds.get(node);
    const stateAtRequest = rounds?.get(round);
    rounds?.delete(round);
    if (stateAtRequest !== undefined) this.#reportIfIllegal(node, this.#traceValidator.violationOf(action, step, stateAtRequest));
  }

  #takeStep<Kind extends keyof Steps>(node: string, action: Kind, step: Steps[Kind]): void {
    this.#reportIfIllegal(node, this.#traceValidator.take(action, step));
  }

  #reportIfIllegal(node: string, violation: string | undefined): void {
    if (violation !== undefined) this.report(`${node}: ${violation}`);
  }

  /**
   * Checks a slot's execution. The first learner to execute it advances the specification, and all later ones must agree on whether the
   * entry had an effect.
   */
  #execute(node: string, { slot, entry, late = false, refused = false, repeated }: ApplyEvent): void {
    const { state } = this.#traceValidator;
    const { first, ...value } = this.#valueIn(entry);
    // An empty tick only carries log time, as a no-op does, so a replica does not report it as late even if its leader was superseded.
    const isEmptyTick = entry.type === EntryType.Tick && entry.payload.length === 0;
    const effect = value.is !== 'nothing' && value.is !== 'barrier' && !isEmptyTick && !late && !refused && !repeated;
    if (slot < state.executed) {
      if (this.#effects[slot] !== effect)
        this.report(`${node} executes slot ${slot} ${effect ? 'with' : 'without'} an effect, unlike the first replica that executed it`);
      return;
    }
    if (!late) this.#format = Math.max(this.#format, formatOf(entry) ?? 1);
    this.#effects[slot] = effect;
    this.#takeStep(node, 'execute', { slot, value: this.#format >= GIVEN_UP_FORMAT ? { ...value, first } : value, effect });
    // Copy the number of the current membership configuration (era) from the real log into the specification's state, because the
    // specification models membership changes in less detail.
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
  [EntryType.Part]: 'command',
} as const;
