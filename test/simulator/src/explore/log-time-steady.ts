import type { Ballot, Entry } from '@synod/core/consensus';
import { ballotName, lowerMedian } from '@synod/core/internal';
import type { Invariant } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { logTimeSpecification, MAX_TIME_FAULTS } from '../../../../packages/core/dist/specification/multi-paxos/log-time-specification.js';

/** The resolution of the check: correct wall clocks differ by up to 4 s in a walk, and log time with them. */
const TOLERANCE_MS = 5000;
/** The maximum relative difference between the rates of log time and real time. */
const MAX_SLEW = 1 / 8;
/** A vote is durable after this many ms. */
const DURABLE_MS = 10;

const { invariants } = logTimeSpecification({ clocks: {}, quorum: 0, tick: 1, most: MAX_SLEW });

type Entries = { readonly entries?: readonly Entry[] };
type ObservedEvent = TracedEvent & Entries & { readonly ballot?: Ballot; readonly message?: Entries };

/** The offset of log time, and the time at which it was observed. */
interface Offset {
  readonly at: number;
  readonly ahead: number;
}

/** How far log time may have moved from `since` by `at`. */
const slackAt = (at: number, since: Offset): number => TOLERANCE_MS + MAX_SLEW * (at - since.at);

/**
 * LogTimeSteady: the invariants of `logTimeSpecification`, evaluated in real time at every proposal. This class only translates events into the state of
 * the specification, and counts faults to know whether its assumption holds. For one walk.
 */
export class LogTimeSteady {
  /** Acceptors with a wrong clock: it was set since their last durable vote, so they cannot know by how much. */
  readonly #wrongClocks = new Set<string>();
  /** Acceptors whose last vote was late. */
  readonly #lateVoters = new Set<string>();
  #hasLateVotes = false;
  readonly #votedAt = new Map<string, number>();
  /** When each log time was first seen. */
  readonly #proposedAt = new Map<number, number>();
  /** The log times that leaders have sent. */
  readonly #leaderTimes = new Set<number>();
  /** The chosen entry that bounds log time most, against real time: `latest` in the specification. */
  #earliestChosen: Offset | undefined;
  /** The lowest offset of log time against the wall clocks since they were set. */
  #lowest: Offset | undefined;
  /** The highest round with a new entry: the specification has only that leader. Lower rounds count once a later leader finds their entries. */
  #round = 0;
  /** When the assumption last failed. Entries from before bound nothing. */
  #restartedAt = Number.NEGATIVE_INFINITY;
  /** The largest offset of most wall clocks against real time, or of log time when the assumption failed. */
  #clocksAhead = 0;

  /** `now`: real time, ms. `clocks`: the wall clocks, ms since 1970. */
  constructor(
    private readonly now: () => number,
    private readonly clocks: () => readonly number[],
  ) {}

  /** Their clocks were set, or they lost the record of how wrong these are. */
  recordClockFault(nodes: Iterable<string>): void {
    for (const node of nodes) this.#wrongClocks.add(node);
    this.#readClocks();
    this.#lowest = undefined;
  }

  /** Returns the violation, in words. */
  observe({ event, node, role, at, ballot, entries, message }: ObservedEvent): string | undefined {
    if (event === 'send' && role === 'leader') for (const { time } of message?.entries ?? []) this.#leaderTimes.add(time);
    if (event === 'crash' && at - (this.#votedAt.get(node) ?? Number.NEGATIVE_INFINITY) < DURABLE_MS) this.#wrongClocks.add(node);
    if (ballot === undefined || entries === undefined) return undefined;
    // An entry that is proposed again has an old time. All steps of a round of Fast Paxos have the same proposals.
    const name = ballotName({ node: ballot.node, round: ballot.round });
    const entry = entries.findLast(({ firstBallot }) => firstBallot === name);
    if (entry === undefined) return undefined;
    // What a proposer sends to all acceptors is not traced, so the first vote stands for it.
    const proposedAt = this.#proposedAt.getOrInsertComputed(entry.time, () => at);
    if (event === 'vote') this.#vote(node, at, at - proposedAt, entry);
    if (event === 'choose' && this.#leaderTimes.has(entry.time)) this.#choose({ at: proposedAt, ahead: entry.time - proposedAt });
    if (event !== 'propose' || ballot.round < this.#round) return undefined;
    this.#round = ballot.round;
    return this.#propose(node, at, entry.time);
  }

  /** No command is executed at a time that most clocks have not reached yet, whatever the protocol. */
  readonly invariant: Invariant = {
    name: 'LogTimeSteady',
    watch: (report) => ({
      traces: [],
      booted: () => this.#readClocks(),
      applied: ({ node, op, time }) => {
        this.#readClocks();
        const early = time - this.now() - this.#clocksAhead;
        if (early > TOLERANCE_MS && this.#wrongClocks.size <= MAX_TIME_FAULTS)
          report(`${node} executes ${op} at a time that will come only in ${Math.round(early / 1000)} s`);
      },
    }),
  };

  #vote(node: string, at: number, age: number, { time, until = Number.POSITIVE_INFINITY }: Entry): void {
    // Acceptors must refuse a proposer's entry after its deadline, so such a vote is no fault of the network.
    if (!this.#leaderTimes.has(time) && time + age > until + TOLERANCE_MS / 2) return;
    this.#wrongClocks.delete(node);
    this.#votedAt.set(node, at);
    if (age > TOLERANCE_MS / 2) this.#lateVoters.add(node);
    else this.#lateVoters.delete(node);
    this.#hasLateVotes ||= this.#lateVoters.size > 0;
  }

  #choose(chosen: Offset): void {
    if (chosen.at < this.#restartedAt) return;
    const bound = ({ at, ahead }: Offset): number => ahead - MAX_SLEW * at;
    if (this.#earliestChosen === undefined || bound(chosen) < bound(this.#earliestChosen)) this.#earliestChosen = chosen;
  }

  #propose(node: string, at: number, time: number): string | undefined {
    const current = { at, ahead: time - this.#median };
    const lowest = this.#lowest ?? current;
    if (current.ahead <= lowest.ahead) this.#lowest = current;
    if (this.#wrongClocks.size + Number(this.#hasLateVotes) > MAX_TIME_FAULTS) {
      this.#earliestChosen = undefined;
      this.#restartedAt = at;
      this.#clocksAhead = Math.max(this.#clocksAhead, time - at);
      return undefined;
    }
    // In the specification, times are offsets, and 0 is right.
    const behind = lowest.ahead - current.ahead;
    const offset = behind > slackAt(at, lowest) ? -behind : 0;
    const chosen = this.#earliestChosen;
    const room = chosen === undefined ? Number.POSITIVE_INFINITY : chosen.ahead + slackAt(at, chosen) - (time - at);
    const state = {
      ...{ acceptors: {}, leader: { at: node, time: offset }, last: Number.NEGATIVE_INFINITY, latest: offset + room },
      areRight: this.#wrongClocks.size + this.#lateVoters.size === 0,
    };
    const [broken] = Object.entries(invariants).find(([, holds]) => !holds(state)) ?? [];
    const by = room < 0 ? `${Math.round(-room)} ms too late` : `${Math.round(behind)} ms behind the clocks`;
    return broken && `${node} proposes at a log time that is ${by}, against the invariant "${broken}"`;
  }

  get #median(): number {
    return lowerMedian(this.clocks()) ?? 0;
  }

  #readClocks(): void {
    this.#clocksAhead = Math.max(this.#clocksAhead, this.#median - this.now());
  }
}
