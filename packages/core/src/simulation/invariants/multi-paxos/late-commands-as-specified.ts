import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import type { TracedEvent } from '../../../actor/tracer.js';
import { ballotName, ballotNamed } from '../../../consensus/ballot.js';
import type { MultiPaxosMessage } from '../../../consensus/multi-paxos/messages.js';
import type { MultiPaxosOptions } from '../../../consensus/multi-paxos/shared/options.js';
import type { Invariant, Observer, ReadClocks, Report } from '../../../consensus/simulation-observer-types.js';
import type { ChooseEvent, ConsensusEvent, LeadEvent, NeverEvent, ProposeEvent, SendEvent } from '../../../consensus/trace-events.js';
import { type Entry, EntryType, isLowerBallot } from '../../../replication/log/entry.js';
import {
  lateCommandsSpecification,
  type ReceivedLeaderClock,
  type State,
  type Steps,
} from '../../../specification/multi-paxos/late-commands-specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';

/**
 * LateCommandsAsSpecified: proposers and leaders handle a batch that may arrive late as the specification allows
 * (`../../../specification/multi-paxos/late-commands-specification.ts`). Each batch has its own state, with times in ms on its proposer's clock and the
 * deadline at 0.
 *
 * These steps are checked:
 * - `hear`, when a leader itself reports how long it has led. Other nodes use their own clocks, which may be wrong;
 * - `send` and `ask`, where a proposer's margin for clock drift must not exceed the allowed one;
 * - `propose`, against the leader's clock and the requests that the proposer had sent by then. It does not matter which copy reached the
 *   leader;
 * - `choose`, insofar as it reports the ballot at which a copy was too late;
 * - `conclude`.
 *
 * Not checked are `pass`, `fail` and `goOn`, which state assumptions about machines; `lead`, which `as-specified.ts` checks; and batches
 * with a copy whose lateness depends on log time, as in logs of format 1.
 */
export const lateCommandsAsSpecified = ({ clockDrift }: Pick<MultiPaxosOptions, 'clockDrift'>): Invariant => ({
  name: 'LateCommandsAsSpecified',
  overhears: [PROPOSER],
  watch: (report, clocksOf) => (clocksOf === undefined ? {} : new LateCommandsAsSpecified(Math.min(clockDrift, 0.5), clocksOf, report)),
});

const specification = lateCommandsSpecification({ deadline: 0, election: 0 });

const PROPOSER = 'proposer';

/** The period during which one node leads with one ballot. */
interface LeaderTenure {
  readonly node: string;
  /** When the node became leader, on its scheduler's clock. */
  readonly since: number;
  /** When the node became leader, on its machine's monotonic clock. */
  readonly steady: number;
  /**
   * The slot after the last one that the leader has proposed. A proposal for a lower slot is a retransmission, so its commands' deadline is
   * not checked again.
   */
  next: number;
}

class LateCommandsAsSpecified implements Observer {
  readonly traces = ['lead', 'send batch', 'ask outcome', 'propose', 'choose', 'never happened'];
  readonly messageKinds = ['synod:leaderTimeInOffice', 'synod:deadlineMissed'];
  readonly #ballots = new BallotNumbers();
  readonly #tenures = new Map<string, LeaderTenure>();
  /**
   * By proposer and ballot, the report that the proposer has received of how long that ballot's leader has led. Of several reports, the one
   * that implies the longest time is kept.
   */
  readonly #leaderClocks = new Map<string, Map<string, ReceivedLeaderClock>>();
  /** The specification's state for each batch, by session and number. Undefined if the batch is not checked. */
  readonly #batches = new Map<string, TraceValidator<State, Steps> | undefined>();
  #barrier = 0;

  constructor(
    private readonly clockDrift: number,
    private readonly clocksOf: ReadClocks,
    private readonly report: Report,
  ) {}

  booted(node: string): void {
    this.#leaderClocks.delete(node);
  }

  received({ from, to: { node, role }, message }: Envelope): void {
    if (role !== PROPOSER) return;
    const typed = message as MultiPaxosMessage;
    if (typed.kind === 'synod:leaderTimeInOffice') this.#onLeaderTimeInOffice(node, from.node, typed.ballot, typed.time);
    if (typed.kind !== 'synod:deadlineMissed') return;
    const batch = this.#batches.get(`${typed.session} ${typed.seq}`);
    if (batch === undefined) return;
    const tells = this.#ballots.numberOf(typed.ballot);
    batch.state.barrier = this.#barrier;
    this.#reportIfIllegal(node, batch.violationOf('choose', { tells }));
    batch.state.late = Math.max(batch.state.late, tells);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent & TracedEvent;
    switch (event.event) {
      case 'lead':
        return this.#onElected(node, event);
      case 'send batch':
      case 'ask outcome':
        return this.#send(node, event);
      case 'propose':
        return this.#propose(node, event);
      case 'choose':
        return this.#onChosen(event);
      case 'never happened': {
        const { session, seq } = event as NeverEvent;
        this.#reportIfIllegal(node, this.#batches.get(`${session} ${seq}`)?.violationOf('conclude', {}));
      }
    }
  }

  #onElected(node: string, { ballot, at }: LeadEvent & TracedEvent): void {
    this.#tenures.set(ballotName(ballot), { node, since: at, steady: this.clocksOf(node).steady, next: 0 });
  }

  #onLeaderTimeInOffice(node: string, from: string, name: string, age: number): void {
    const tenure = this.#tenures.get(name);
    const ballot = this.#ballots.numberOf(name);
    if (tenure !== undefined && from === ballotNamed(name).node) {
      const state = { ...specification.begin(), reign: reignOf(ballot, ageOf(this.clocksOf(tenure.node).steady - tenure.steady, 'most')) };
      this.#reportIfIllegal(node, new TraceValidator(specification).violationOf('hear', { ballot, age }, state));
    }
    const at = this.clocksOf(node).steady;
    const clocks = this.#leaderClocks.getOrInsertComputed(node, () => new Map());
    const known = clocks.get(name);
    if (known === undefined || age - at > known.age - known.at) clocks.set(name, { ballot, age, at, isNew: false });
  }

  #send(node: string, { event, session, seq, deadline, ballot: name, until, at }: SendEvent & TracedEvent): void {
    const batch = this.#batchOf(`${session} ${seq}`);
    if (name === undefined || until === undefined) this.#batches.set(`${session} ${seq}`, undefined);
    if (batch === undefined || name === undefined || until === undefined) return;
    const ballot = this.#ballots.numberOf(name);
    const past = at - deadline;
    const leaderClock = this.#leaderClocks.get(node)?.get(name);
    // In the specification's state, the batch's deadline is time 0. From the deadline on, add 1 ms to the current time, so that a caller
    // exactly at its deadline counts as timed out.
    batch.state.now = past < 0 ? past : past + 1;
    batch.state.told = leaderClock && { ...leaderClock, at: leaderClock.at - this.clocksOf(node).steady + past };
    if (event === 'ask outcome') return this.#reportIfIllegal(node, batch.take('ask', { ballot, until }));
    this.#reportIfIllegal(node, batch.violationOf('send', { ballot, until: this.#withDrift(until, batch.state.told) }));
    specification.actions.send.does(batch.state, { ballot, until });
  }

  /**
   * Adds back to a request's deadline `until` the safety margin that the proposer subtracted for clock drift, because the specification
   * assumes no drift. Adds at most the allowed margin.
   */
  #withDrift(until: number, leaderClock: ReceivedLeaderClock | undefined): number {
    if (leaderClock === undefined) return until;
    const max = until - 2 * this.clockDrift * leaderClock.at + 2;
    return clamp(leaderClock.age - leaderClock.at, until, max);
  }

  #batchOf(name: string): TraceValidator<State, Steps> | undefined {
    if (this.#batches.has(name)) return this.#batches.get(name);
    const batch = new TraceValidator(specification);
    this.#batches.set(name, batch);
    return batch;
  }

  #propose(node: string, { ballot, first, entries, at }: ProposeEvent & TracedEvent): void {
    const name = ballotName(ballot);
    const reign = this.#tenures.get(name);
    if (reign === undefined) return;
    const number = this.#ballots.numberOf(name);
    for (let i = Math.max(0, reign.next - first); i < entries.length; i++) {
      const entry = entries[i] as Entry;
      if (entry.type !== EntryType.Batch || entry.firstBallot !== name) continue;
      const batch = this.#batches.get(`${entry.session} ${entry.seq}`);
      if (batch === undefined) continue;
      const is = entry.payload.length === 0 ? 'question' : 'command';
      batch.state.reign = reignOf(number, ageOf(at - reign.since, is === 'command' ? 'least' : 'most'));
      this.#reportIfIllegal(node, batch.violationOf('propose', { is, ...requestIn(batch.state, is, number) }));
    }
    reign.next = Math.max(reign.next, first + entries.length);
  }

  #onChosen({ entries }: ChooseEvent): void {
    for (const { type, firstBallot } of entries)
      if (type === EntryType.Barrier && firstBallot !== undefined)
        this.#barrier = Math.max(this.#barrier, this.#ballots.numberOf(firstBallot));
  }

  #reportIfIllegal(node: string, violation: string | undefined): void {
    if (violation !== undefined) this.report(`${node}: ${violation}`);
  }
}

/**
 * Returns the ballot and deadline of the command, or the query for its outcome (`question`), that the proposer sent to the leader of
 * `ballot`. If it sent none, returns ballot 0, which stands for a request to another leader.
 */
const requestIn = ({ sent, asked }: State, is: 'command' | 'question', ballot: number): { ballot: number; until: number } => {
  if (is === 'question') return asked[ballot] === undefined ? { ballot: 0, until: 0 } : { ballot, until: asked[ballot] };
  const until = sent[ballot]?.until;
  return until === undefined ? { ballot: 0, until: 0 } : { ballot, until };
};

const reignOf = (ballot: number, age: number): State['reign'] => ({ ballot, is: 'up', began: 0, age, wasSuspended: false });

/** Floating-point tolerance in ms. Times are fractional, so their difference may miss a whole number by this much either way. */
const FLOAT_TOLERANCE_MS = 1e-6;

/**
 * Rounds the ms since a node became leader to the whole number that the leader itself counts. Floating-point error makes two results
 * possible; `is` selects the higher ('most') or the lower ('least').
 */
const ageOf = (ms: number, is: 'most' | 'least'): number =>
  Math.floor(is === 'most' ? ms + FLOAT_TOLERANCE_MS : ms - FLOAT_TOLERANCE_MS) + 1;

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));

/**
 * Maps ballots to the plain ordered numbers that the specification uses. A ballot that is seen late gets a number between its neighbours.
 */
class BallotNumbers {
  readonly #names: string[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const at = this.#names.findLastIndex((one) => isLowerBallot(one, name)) + 1;
    const [below, above] = [this.#names[at - 1], this.#names[at]].map((one) => (one === undefined ? undefined : this.#numbers.get(one)));
    const number = above === undefined ? (below ?? 0) + 1 : ((below ?? 0) + above) / 2;
    this.#names.splice(at, 0, name);
    this.#numbers.set(name, number);
    return number;
  }
}
