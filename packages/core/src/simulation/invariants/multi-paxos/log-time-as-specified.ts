import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, ballotName, compareBallots, compareSteps, NO_BALLOT, type Step } from '../../../consensus/ballot.js';
import type { Prepare } from '../../../consensus/multi-paxos/messages/acceptor.js';
import type { Clocks, Invariant, Observer, ReadClocks, Report } from '../../../consensus/simulation-observer-types.js';
import type { ChooseEvent, ConsensusEvent, LeadEvent, ProposeEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { type Entry, EntryType, EXACT_FORMAT, formatOf, isSuperseded } from '../../../replication/log/entry.js';
import { type Acceptor, logTimeSpecification, type State } from '../../../specification/multi-paxos/log-time-specification.js';
import { TraceValidator } from '../../../specification/trace-validator.js';
import type { AcceptorEvidence } from '../ballots/acceptor-evidence.js';

/**
 * LogTimeAsSpecified: the acceptors' estimates of log time, a leader's starting time and its later progress are as the specification allows
 * (`../../../specification/multi-paxos/log-time-specification.ts`).
 *
 * Each step is checked in its own state, built from the clocks at that moment. A value that cannot be known exactly, such as the arrival
 * time of a promise, lies between two bounds; the checker picks a value between them that makes the step legal, if there is one.
 *
 * These steps are checked:
 * - `lead`: a leader's first own entry shows its log time, and the acceptors' estimates follow from their votes, or from `start` and their
 *   records;
 * - `vote`: the data that an incarnation starts with shows how far log time was ahead at its last vote, except for changes too small to
 *   need a record;
 * - `pass`: log time drifts little from the leader's clock between two of its entries.
 *
 * Not checked are how closely log time follows the clocks, because a leader polls them only occasionally, and the effect of an operator
 * confirming the clocks, for which the specification has no step.
 */
export const logTimeAsSpecified = (evidence: AcceptorEvidence): Invariant => ({
  name: 'LogTimeAsSpecified',
  overhears: ['leader', evidence.acceptor],
  recalls: [evidence.acceptor],
  watch: (report, clocksOf) => (clocksOf === undefined ? {} : new LogTimeAsSpecified(evidence, clocksOf, report)),
});

/**
 * Length of one time step (tick) in the log time specification. The checker scales each real interval to this length, so that one instance
 * of the specification can check intervals of any length.
 */
const SPEC_TICK_LENGTH = 8;
const specification = logTimeSpecification({ clocks: {}, quorum: 0, tick: SPEC_TICK_LENGTH, most: 1 });

/** Max change in ms of the offset between log time and an acceptor's wall clock that the acceptor need not persist. */
const MAX_UNRECORDED_OFFSET_MS = 250;
/** Max combined rounding error in ms of two log times, which are whole ms. */
const MAX_ROUNDING_ERROR_MS = 2;
/**
 * A leader's timestamps are compared with those of a reference entry, which is replaced after this many ms. The interval is long enough
 * that rounding to whole ms hardly matters.
 */
const REFERENCE_INTERVAL_MS = 1000;
/** Number of recent votes that the checker keeps per acceptor, to find the last one that survived when the acceptor restarts. */
const MAX_RETAINED_VOTES = 2000;

/** A log time, and when it was observed on the machine's monotonic clock. */
interface LogTimeSample {
  readonly time: number;
  readonly steady: number;
}

interface Vote {
  readonly ballot: Step;
  readonly slot: number;
  /** How far in ms the entry's timestamp (log time) was ahead of the acceptor's wall clock when it voted. */
  readonly ahead: number;
  /**
   * True if the acceptor had to persist the offset between log time and its wall clock with this vote. That depends on the log's format
   * version at the time.
   */
  readonly isPersisted: boolean;
}

/** The ballot and slot at which a log entry was first proposed. Entries are ordered by ballot and then by slot, to find the newest. */
interface Position {
  readonly ballot: Ballot;
  readonly slot: number;
}

const isBefore = (a: Position, b: Position): boolean => (compareBallots(a.ballot, b.ballot) || a.slot - b.slot) < 0;

class ObservedAcceptor {
  /**
   * The basis of the acceptor's estimate of log time: the timestamp of the newest entry that it has voted for since it started, and when it
   * voted. Entries of earlier leaders, and repeated or delayed ones, do not count.
   */
  voted: LogTimeSample | undefined;
  /** How far log time was ahead of the wall clock, in ms, according to the acceptor's disk when it last started. */
  ahead = 0;
  /** True once the acceptor has voted for a barrier that enables offset records, unless a crash has lost that vote. */
  persistsOffset = false;
  votes: Vote[] = [];
  /** The highest timestamp of any entry that the acceptor ever voted for. The next leader may find that entry in phase 1. */
  latest = 0;
  /**
   * The ballot of the acceptor's last vote, and the slot after its highest vote at that ballot. A vote for a lower slot at that ballot is
   * for a repeated or delayed entry.
   */
  end = { ballot: '', slot: 0 };
  /** The ballot and slot of the last entry whose timestamp the acceptor adopted as its estimate of log time. Kept across restarts. */
  source: Position | undefined;
}

/**
 * An acceptor's promise to a would-be leader. `log` is the acceptor's estimate of log time then; `acceptor` and `leader` are the readings
 * of the two machines' monotonic clocks at that moment.
 */
interface ObservedPromise {
  readonly log: number;
  readonly acceptor: number;
  readonly leader: number;
  /** The acceptor's wall clock, if its estimate follows that clock because it has not voted since it started. */
  readonly day: number | undefined;
  /** For each time that the acceptor sent this promise, how far in ms that wall clock had stepped since the first time. */
  readonly steps: number[];
}

interface LeaderTenure {
  readonly by: readonly string[];
  readonly current: readonly string[];
  /** The highest timestamp of any chosen entry when this node became leader. */
  readonly last: number;
  /** When this node became leader, on its machine's monotonic clock. */
  readonly steady: number;
  /** The slot after the last one that the leader has proposed. */
  next: number;
  /**
   * The timestamp of an earlier entry of this leader, and when it was observed. The leader's later timestamps must advance from it at about
   * the rate of the leader's clock.
   */
  base: LogTimeSample | undefined;
}

class LogTimeAsSpecified implements Observer {
  readonly traces = ['promise', 'lead', 'propose', 'vote', 'choose'];
  readonly messageKinds = ['synod:resyncLogTime', 'prepare'];
  readonly #acceptors = new Map<string, ObservedAcceptor>();
  /** The promises that the checker has observed, with their clock readings, by ballot and then by acceptor. */
  readonly #promises = new Map<string, Map<string, ObservedPromise>>();
  readonly #tenures = new Map<string, LeaderTenure>();
  /**
   * By ballot, the lowest slot in which an acceptor voted for an entry that the ballot's leader created, rather than recovered in phase 1.
   */
  readonly #firstSlots = new Map<string, number>();
  /** The highest timestamp of any chosen entry, excluding entries that a later leader has superseded. */
  #latestChosenTime = 0;
  /** The ballot and slot of the newest chosen entry, ignoring entries that were chosen only after a later leader proposed them again. */
  #newest: Position | undefined;
  /** The highest ballot with which any node has become leader. */
  #highest: Ballot = NO_BALLOT;
  #areClocksConfirmed = false;

  constructor(
    private readonly evidence: AcceptorEvidence,
    private readonly clocksOf: ReadClocks,
    private readonly report: Report,
  ) {}

  received({ to, message }: Envelope): void {
    if (message.kind === 'synod:resyncLogTime') this.#areClocksConfirmed = true;
    else if (to.role === this.evidence.acceptor) this.#onPrepare(to.node, (message as Prepare).ballot);
  }

  wiped(node: string): void {
    this.#acceptors.delete(node);
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== this.evidence.acceptor) return;
    const observed = this.#acceptorOf(node);
    observed.voted = undefined;
    const { votes, truncatedBelow, ahead: recoveredAhead } = this.evidence.began(recovered);
    const ahead = recoveredAhead ?? 0;
    observed.ahead = ahead;
    const cast = new Map([...votes].map(({ slot, ballot }) => [slot, ballot]));
    // An entry whose vote the crash has lost is new to the acceptor if it arrives again.
    let end: Position = { ballot: NO_BALLOT, slot: -1 };
    for (const [slot, ballot] of cast) if (isBefore(end, { ballot, slot })) end = { ballot, slot };
    observed.end = { ballot: ballotName(end.ballot), slot: end.slot + 1 };
    const isThere = ({ slot, ballot }: Vote): boolean => {
      const there = cast.get(slot);
      return there === undefined ? slot < truncatedBelow : compareSteps(there, ballot) >= 0;
    };
    const at = observed.votes.findLastIndex(isThere);
    const last = observed.votes[at];
    observed.persistsOffset = last?.isPersisted === true || recoveredAhead !== undefined;
    if (last === undefined || !last.isPersisted) return;
    // Find the vote whose clock offset (log time minus wall clock) the acceptor should have recovered: the last vote that survived, or a
    // later one with a matching offset. The offset is written before the vote, so it may survive a lost vote, and a missing vote may
    // reappear at the next restart.
    const recorded = observed.votes.find((vote, i) => i > at && Math.abs(vote.ahead - ahead) <= 1) ?? last;
    const acceptor = {
      isUp: true,
      day: -recorded.ahead,
      log: 0,
      ahead: clamp(recorded.ahead, ahead - MAX_UNRECORDED_OFFSET_MS, ahead + MAX_UNRECORDED_OFFSET_MS),
      isCurrent: true,
    };
    this.#checkStep(node, 'vote', { by: [node], time: 0, learns: true, saves: false }, stateOf({ [node]: acceptor }, 0, 0));
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'promise':
        return this.#promise(node, event.ballot);
      case 'lead':
        return this.#onElected(node, event);
      case 'propose':
        return this.#propose(node, event);
      case 'vote':
        return this.#vote(node, event);
      case 'choose':
        return this.#onChosen(event);
    }
  }

  #onChosen({ ballot, first, entries }: ChooseEvent): void {
    for (const [i, entry] of entries.entries())
      if (!this.#isSuperseded(entry, first + i)) this.#latestChosenTime = Math.max(this.#latestChosenTime, entry.time);
    const at = entries.findLastIndex(({ firstBallot }) => firstBallot === ballotName(ballot));
    const chosen = { ballot, slot: first + at };
    if (at >= 0 && (this.#newest === undefined || isBefore(this.#newest, chosen))) this.#newest = chosen;
  }

  /**
   * True if a later leader than the one that created `entry` has put a new entry into a slot below `slot`, which makes `entry` obsolete.
   */
  #isSuperseded(entry: Entry, slot: number): boolean {
    for (const [ballot, first] of this.#firstSlots) if (first < slot && isSuperseded(entry, ballot)) return true;
    return false;
  }

  /**
   * Returns those of `acceptors` whose estimate of log time comes from the newest chosen entry or a later one. If there are none, as after
   * a reconfiguration, returns all of them.
   */
  #upToDate(acceptors: readonly string[]): readonly string[] {
    const current = acceptors.filter((at) => {
      const { source } = this.#acceptorOf(at);
      return source !== undefined && this.#newest !== undefined && !isBefore(source, this.#newest);
    });
    return current.length > 0 ? current : acceptors;
  }

  /** Returns a node's clocks as its acceptor reads them: `steady` includes suspends. */
  #acceptorClocks(node: string): Clocks {
    const { steady, day, suspendedMs = 0 } = this.clocksOf(node);
    return { steady: steady + suspendedMs, day };
  }

  #acceptorOf(node: string): ObservedAcceptor {
    return this.#acceptors.getOrInsertComputed(node, () => new ObservedAcceptor());
  }

  #vote(node: string, { ballot, first, entries }: VoteEvent): void {
    const observed = this.#acceptorOf(node);
    const name = ballotName(ballot);
    for (const { time } of entries) observed.latest = Math.max(observed.latest, time);
    // Update the acceptor's estimate of log time only from a new entry. Entries of earlier leaders, and repeated or delayed ones, carry
    // outdated timestamps.
    const end = observed.end.ballot === name ? observed.end.slot : 0;
    const entry = entries.findLast(({ firstBallot }, i) => firstBallot === name && first + i >= end);
    observed.end = { ballot: name, slot: Math.max(end, first + entries.length) };
    if (entry === undefined) return;
    const firstOwn = first + entries.findIndex(({ firstBallot }) => firstBallot === name);
    this.#firstSlots.set(name, Math.min(this.#firstSlots.get(name) ?? firstOwn, firstOwn));
    const { steady, day } = this.#acceptorClocks(node);
    observed.voted = { time: entry.time, steady };
    observed.source = { ballot, slot: first + entries.lastIndexOf(entry) };
    observed.persistsOffset ||= entries.some(enablesOffsetRecords);
    observed.votes.push({ ballot, slot: first, ahead: entry.time - day, isPersisted: observed.persistsOffset });
    if (observed.votes.length > 2 * MAX_RETAINED_VOTES) observed.votes = observed.votes.slice(-MAX_RETAINED_VOTES);
  }

  #promise(node: string, ballot: Ballot): void {
    const { voted, ahead } = this.#acceptorOf(node);
    const { steady, day } = this.#acceptorClocks(node);
    const log = voted === undefined ? day + ahead : voted.time + steady - voted.steady;
    const name = ballotName(ballot);
    const promises = this.#promises.getOrInsertComputed(name, () => new Map());
    if (promises.has(node)) return;
    const leader = this.clocksOf(ballot.node).steady;
    promises.set(node, { log, acceptor: steady, leader, day: voted === undefined ? day : undefined, steps: [0] });
  }

  /** A repeated `Prepare` is answered with a new estimate, which includes any step of the wall clock that the estimate follows. */
  #onPrepare(node: string, ballot: Ballot): void {
    const name = ballotName(ballot);
    const promised = this.#promises.get(name)?.get(node);
    if (promised?.day === undefined || this.#tenures.has(name)) return;
    const { steady, day } = this.#acceptorClocks(node);
    promised.steps.push(day - promised.day - (steady - promised.acceptor));
  }

  #onElected(node: string, { ballot, by = [] }: LeadEvent): void {
    const acceptors = by.map((voter) => voter.split(' ')[0] as string);
    // Ignore this leader if a higher ballot already leads, because nothing can be chosen at its ballot.
    if (compareBallots(ballot, this.#highest) < 0) return;
    this.#highest = ballot;
    this.#tenures.set(ballotName(ballot), {
      ...{ by: acceptors, current: this.#upToDate(acceptors), last: this.#latestChosenTime, steady: this.clocksOf(node).steady },
      ...{ next: 0, base: undefined },
    });
  }

  #propose(node: string, { ballot, first, entries }: ProposeEvent): void {
    const name = ballotName(ballot);
    const tenure = this.#tenures.get(name);
    if (tenure === undefined) return;
    const entry = entries.findLast(({ firstBallot }, i) => firstBallot === name && first + i >= tenure.next);
    tenure.next = Math.max(tenure.next, first + entries.length);
    if (entry === undefined) return;
    const now: LogTimeSample = { time: entry.time, steady: this.clocksOf(node).steady };
    if (tenure.base === undefined) this.#checkStartTime(node, ballot, tenure, now);
    else if (!this.#areClocksConfirmed) this.#checkProgress(node, tenure.base, now);
    if (tenure.base === undefined || now.steady - tenure.base.steady >= REFERENCE_INTERVAL_MS) tenure.base = now;
  }

  /**
   * Checks the log time from which a new leader started, given the timestamp `now` of its first new entry and the time since it became
   * leader.
   */
  #checkStartTime(node: string, ballot: Ballot, { by, current, last: min, steady }: LeaderTenure, now: LogTimeSample): void {
    const promises = this.#promises.get(ballotName(ballot));
    const since = now.steady - steady;
    const maxElapsed = since * (1 + 1 / SPEC_TICK_LENGTH) + MAX_ROUNDING_ERROR_MS;
    const acceptors: Record<string, Acceptor> = {};
    for (const at of by) {
      const promised = promises?.get(at);
      if (promised === undefined) return;
      // Allow for the age of the acceptor's log time estimate: it may have been sent after the promise was traced, and then spent time in
      // transit.
      const elapsed = this.#acceptorClocks(at).steady - promised.acceptor + steady - promised.leader;
      const log = clamp(
        now.time,
        promised.log + Math.min(...promised.steps) + since * (1 - 1 / SPEC_TICK_LENGTH) - MAX_ROUNDING_ERROR_MS,
        promised.log + Math.max(...promised.steps) + elapsed + maxElapsed,
      );
      acceptors[at] = { isUp: true, day: 0, log, ahead: 0, isCurrent: current.includes(at) };
    }
    const found = Math.max(min, ...by.map((at) => this.#acceptorOf(at).latest));
    const last = clamp(now.time, min, found + maxElapsed);
    const estimates = by.map((at) => `${at} reported ${Math.round(promises?.get(at)?.log ?? 0)}`).join(', ');
    this.#checkStep(
      node,
      'lead',
      { at: node, by, time: now.time },
      stateOf(acceptors, last, now.time),
      `; ${estimates}, ${Math.round(since)} ms before`,
    );
  }

  #checkProgress(node: string, base: LogTimeSample, now: LogTimeSample): void {
    const elapsed = now.steady - base.steady;
    const gained = now.time - base.time - elapsed;
    const time =
      clamp(0, gained - MAX_ROUNDING_ERROR_MS, gained + MAX_ROUNDING_ERROR_MS) *
      (SPEC_TICK_LENGTH / Math.max(elapsed, 1 / SPEC_TICK_LENGTH));
    const acceptor = { isUp: true, day: time, log: 0, ahead: 0, isCurrent: true };
    this.#checkStep(node, 'pass', { time }, { ...stateOf({ [node]: acceptor }, 0, 0), leader: { at: node, time: 0 } });
  }

  /** Reports a violation if the log time specification forbids `step` in `state`. `inputs` is extra text for the violation message. */
  #checkStep(node: string, action: 'vote' | 'lead' | 'pass', step: object, state: State, inputs = ''): void {
    const violation = new TraceValidator(specification).violationOf(action, step as never, state);
    if (violation !== undefined) this.report(`${node}: ${violation}${inputs}`);
  }
}

const stateOf = (acceptors: Record<string, Acceptor>, last: number, time: number): State => ({
  ...{ acceptors, leader: { at: '', time }, last, latest: Number.POSITIVE_INFINITY, areRight: false },
});

const enablesOffsetRecords = (entry: Entry): boolean => entry.type === EntryType.Barrier && (formatOf(entry) ?? 1) >= EXACT_FORMAT;

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));
