import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import { type Ballot, ballotName, compareBallots, compareSteps, NO_BALLOT, type Step } from '../../../consensus/ballot.js';
import type { Invariant, Observer, ReadClocks, Report } from '../../../consensus/observer.js';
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
  overhears: ['leader'],
  recalls: [evidence.acceptor],
  watch: (report, clocksOf) => (clocksOf === undefined ? {} : new LogTimes(evidence, clocksOf, report)),
});

/** Length of a tick in the specification. Every elapsed interval is scaled to one tick, so that a single specification serves all steps. */
const SPEC_TICK_LENGTH = 8;
const specification = logTimeSpecification({ clocks: {}, quorum: 0, tick: SPEC_TICK_LENGTH, most: 1 });

/** Max change in ms of the offset between log time and a wall clock that needs no record. */
const MAX_UNRECORDED_OFFSET_MS = 250;
/** Max combined rounding error in ms of two log times, which are whole ms. */
const MAX_ROUNDING_ERROR_MS = 2;
/**
 * Interval in ms after which a newer entry becomes the reference for checking a leader's clock. It is long enough that rounding hardly
 * matters.
 */
const REFERENCE_INTERVAL_MS = 1000;
/** Number of recent votes retained per acceptor, to match against its recovered data. */
const MAX_RETAINED_VOTES = 2000;

/** A log time, and when it was observed on the machine's monotonic clock. */
interface LogTimeSample {
  readonly time: number;
  readonly steady: number;
}

interface Vote {
  readonly ballot: Step;
  readonly slot: number;
  /** How far log time was ahead of the acceptor's wall clock. */
  readonly ahead: number;
  /** True if the log's format allowed that offset to be recorded. */
  readonly isKept: boolean;
}

/** The ballot and slot at which an entry was first proposed. */
interface Position {
  readonly ballot: Ballot;
  readonly slot: number;
}

const isBefore = (a: Position, b: Position): boolean => (compareBallots(a.ballot, b.ballot) || a.slot - b.slot) < 0;

class ObservedAcceptor {
  /** The newest entry that this incarnation voted for and that indicates the log time. */
  voted: LogTimeSample | undefined;
  /** The offset of log time that was on disk when this incarnation started. */
  ahead = 0;
  votes: Vote[] = [];
  /** The latest time of any entry that the acceptor ever voted for. The next leader may find that entry. */
  latest = 0;
  /** The slot after all of the acceptor's votes at its last ballot. */
  end = { ballot: '', slot: 0 };
  /** The newest vote from which the acceptor took a log time, in any incarnation. */
  source: Position | undefined;
}

/** A promise: the acceptor's estimate of log time, and when it was made on the acceptor's and the leader's clocks. */
interface ObservedPromise {
  readonly log: number;
  readonly acceptor: number;
  readonly leader: number;
}

interface LeaderTenure {
  readonly by: readonly string[];
  readonly current: readonly string[];
  /** The latest time of a chosen entry when the leader took office (`last`), and that moment on its clock (`steady`). */
  readonly last: number;
  readonly steady: number;
  /** The slot after the last one that the leader has proposed. */
  next: number;
  /** The leader's own entry that its later entries are compared with. */
  base: LogTimeSample | undefined;
}

class LogTimes implements Observer {
  readonly traces = ['promise', 'lead', 'propose', 'vote', 'choose'];
  readonly hears = ['believeClocks'];
  readonly #acceptors = new Map<string, ObservedAcceptor>();
  /** Promises by ballot, and then by acceptor. */
  readonly #promises = new Map<string, Map<string, ObservedPromise>>();
  readonly #reigns = new Map<string, LeaderTenure>();
  /** By ballot, the lowest slot with a vote for a new entry of that ballot. */
  readonly #firstSlots = new Map<string, number>();
  /** The latest time of a chosen entry. */
  #last = 0;
  /** The newest entry that was chosen at the ballot of its proposal. */
  #newest: Position | undefined;
  /** The highest ballot that has led. */
  #highest: Ballot = NO_BALLOT;
  #isBelieved = false;

  constructor(
    private readonly evidence: AcceptorEvidence,
    private readonly clocksOf: ReadClocks,
    private readonly report: Report,
  ) {}

  received(): void {
    this.#isBelieved = true;
  }

  wiped(node: string): void {
    this.#acceptors.delete(node);
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role !== this.evidence.acceptor) return;
    const known = this.#knownOf(node);
    known.voted = undefined;
    const { votes, truncatedBelow, ahead = 0 } = this.evidence.began(recovered);
    known.ahead = ahead;
    const cast = new Map([...votes].map(({ slot, ballot }) => [slot, ballot]));
    const isThere = ({ slot, ballot }: Vote): boolean => {
      const there = cast.get(slot);
      return there === undefined ? slot < truncatedBelow : compareSteps(there, ballot) >= 0;
    };
    const at = known.votes.findLastIndex(isThere);
    const last = known.votes[at];
    if (last === undefined || !last.isKept) return;
    // The offset is written before the vote, so it may survive a lost vote. A vote that is missing now may reappear in the next
    // incarnation.
    const recorded = known.votes.find((vote, i) => i > at && Math.abs(vote.ahead - ahead) <= 1) ?? last;
    const acceptor = {
      isUp: true,
      day: -recorded.ahead,
      log: 0,
      ahead: near(recorded.ahead, ahead - MAX_UNRECORDED_OFFSET_MS, ahead + MAX_UNRECORDED_OFFSET_MS),
      isCurrent: true,
    };
    this.#judge(node, 'vote', { by: [node], time: 0, learns: true, saves: false }, stateOf({ [node]: acceptor }, 0, 0));
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'promise':
        return this.#promise(node, event.ballot);
      case 'lead':
        return this.#lead(node, event);
      case 'propose':
        return this.#propose(node, event);
      case 'vote':
        return this.#vote(node, event);
      case 'choose':
        return this.#choose(event);
    }
  }

  #choose({ ballot, first, entries }: ChooseEvent): void {
    for (const [i, entry] of entries.entries()) if (!this.#isSuperseded(entry, first + i)) this.#last = Math.max(this.#last, entry.time);
    const at = entries.findLastIndex(({ firstBallot }) => firstBallot === ballotName(ballot));
    const chosen = { ballot, slot: first + at };
    if (at >= 0 && (this.#newest === undefined || isBefore(this.#newest, chosen))) this.#newest = chosen;
  }

  /** True if a later leader has placed an entry of its own before this one. */
  #isSuperseded(entry: Entry, slot: number): boolean {
    for (const [ballot, first] of this.#firstSlots) if (first < slot && isSuperseded(entry, ballot)) return true;
    return false;
  }

  /** Those of these acceptors that have voted for the newest chosen entry or a later one; all, if none has, as after a change of members. */
  #current(acceptors: readonly string[]): readonly string[] {
    const current = acceptors.filter((at) => {
      const { source } = this.#knownOf(at);
      return source !== undefined && this.#newest !== undefined && !isBefore(source, this.#newest);
    });
    return current.length > 0 ? current : acceptors;
  }

  #knownOf(node: string): ObservedAcceptor {
    let known = this.#acceptors.get(node);
    if (known === undefined) this.#acceptors.set(node, (known = new ObservedAcceptor()));
    return known;
  }

  #vote(node: string, { ballot, first, entries }: VoteEvent): void {
    const known = this.#knownOf(node);
    const name = ballotName(ballot);
    for (const { time } of entries) known.latest = Math.max(known.latest, time);
    // Old entries do not indicate the log time: skip entries of earlier leaders, and repeated or delayed ones.
    const end = known.end.ballot === name ? known.end.slot : 0;
    const entry = entries.findLast(({ firstBallot }, i) => firstBallot === name && first + i >= end);
    known.end = { ballot: name, slot: Math.max(end, first + entries.length) };
    if (entry === undefined) return;
    const firstOwn = first + entries.findIndex(({ firstBallot }) => firstBallot === name);
    this.#firstSlots.set(name, Math.min(this.#firstSlots.get(name) ?? firstOwn, firstOwn));
    const { steady, day } = this.clocksOf(node);
    known.voted = { time: entry.time, steady };
    known.source = { ballot, slot: first + entries.lastIndexOf(entry) };
    const isKept = known.votes.at(-1)?.isKept === true || entries.some(isOfKeptFormat);
    known.votes.push({ ballot, slot: first, ahead: entry.time - day, isKept });
    if (known.votes.length > 2 * MAX_RETAINED_VOTES) known.votes = known.votes.slice(-MAX_RETAINED_VOTES);
  }

  #promise(node: string, ballot: Ballot): void {
    const { voted, ahead } = this.#knownOf(node);
    const { steady, day } = this.clocksOf(node);
    const log = voted === undefined ? day + ahead : voted.time + steady - voted.steady;
    const name = ballotName(ballot);
    const promises = this.#promises.get(name) ?? new Map<string, ObservedPromise>();
    this.#promises.set(name, promises);
    if (!promises.has(node)) promises.set(node, { log, acceptor: steady, leader: this.clocksOf(ballot.node).steady });
  }

  #lead(node: string, { ballot, by = [] }: LeadEvent): void {
    const acceptors = by.map((voter) => voter.split(' ')[0] as string);
    // A higher ballot already leads, so nothing is chosen at this one.
    if (compareBallots(ballot, this.#highest) < 0) return;
    this.#highest = ballot;
    this.#reigns.set(ballotName(ballot), {
      ...{ by: acceptors, current: this.#current(acceptors), last: this.#last, steady: this.clocksOf(node).steady },
      ...{ next: 0, base: undefined },
    });
  }

  #propose(node: string, { ballot, first, entries }: ProposeEvent): void {
    const name = ballotName(ballot);
    const reign = this.#reigns.get(name);
    if (reign === undefined) return;
    const entry = entries.findLast(({ firstBallot }, i) => firstBallot === name && first + i >= reign.next);
    reign.next = Math.max(reign.next, first + entries.length);
    if (entry === undefined) return;
    const now: LogTimeSample = { time: entry.time, steady: this.clocksOf(node).steady };
    if (reign.base === undefined) this.#begin(node, ballot, reign, now);
    else if (!this.#isBelieved) this.#goOn(node, reign.base, now);
    if (reign.base === undefined || now.steady - reign.base.steady >= REFERENCE_INTERVAL_MS) reign.base = now;
  }

  /** Checks a leader's starting log time, allowing for the time that has passed since it took office. */
  #begin(node: string, ballot: Ballot, { by, current, last: least, steady }: LeaderTenure, now: LogTimeSample): void {
    const promises = this.#promises.get(ballotName(ballot));
    const since = now.steady - steady;
    const most = since * (1 + 1 / SPEC_TICK_LENGTH) + MAX_ROUNDING_ERROR_MS;
    const acceptors: Record<string, Acceptor> = {};
    for (const at of by) {
      const promised = promises?.get(at);
      if (promised === undefined) return;
      // The estimate may have been sent after the promise was traced, and then spent time in transit.
      const passed = this.clocksOf(at).steady - promised.acceptor + steady - promised.leader;
      const log = near(now.time, promised.log + since * (1 - 1 / SPEC_TICK_LENGTH) - MAX_ROUNDING_ERROR_MS, promised.log + passed + most);
      acceptors[at] = { isUp: true, day: 0, log, ahead: 0, isCurrent: current.includes(at) };
    }
    const found = Math.max(least, ...by.map((at) => this.#knownOf(at).latest));
    const last = near(now.time, least, found + most);
    const told = by.map((at) => `${at} reported ${Math.round(promises?.get(at)?.log ?? 0)}`).join(', ');
    this.#judge(
      node,
      'lead',
      { at: node, by, time: now.time },
      stateOf(acceptors, last, now.time),
      `; ${told}, ${Math.round(since)} ms before`,
    );
  }

  #goOn(node: string, base: LogTimeSample, now: LogTimeSample): void {
    const passed = now.steady - base.steady;
    const gained = now.time - base.time - passed;
    const time =
      near(0, gained - MAX_ROUNDING_ERROR_MS, gained + MAX_ROUNDING_ERROR_MS) * (SPEC_TICK_LENGTH / Math.max(passed, 1 / SPEC_TICK_LENGTH));
    const acceptor = { isUp: true, day: time, log: 0, ahead: 0, isCurrent: true };
    this.#judge(node, 'pass', { time }, { ...stateOf({ [node]: acceptor }, 0, 0), leader: { at: node, time: 0 } });
  }

  /** Checks one step. `known` describes its inputs for the violation message. */
  #judge(node: string, action: 'vote' | 'lead' | 'pass', step: object, state: State, known = ''): void {
    const wrong = new TraceValidator(specification).wrong(action, step as never, state);
    if (wrong !== undefined) this.report(`${node}: ${wrong}${known}`);
  }
}

const stateOf = (acceptors: Record<string, Acceptor>, last: number, time: number): State => ({
  ...{ acceptors, leader: { at: '', time }, last, latest: Number.POSITIVE_INFINITY, areRight: false },
});

const isOfKeptFormat = (entry: Entry): boolean => entry.type === EntryType.Barrier && (formatOf(entry) ?? 1) >= EXACT_FORMAT;

/** Clamps `wanted` to the range from `least` to `most`. */
const near = (wanted: number, least: number, most: number): number => Math.max(least, Math.min(most, wanted));
