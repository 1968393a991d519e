import { type Ballot, ballotName, type Entry, lowerMedian } from '@synod/core/consensus';
import type { Invariant } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';

/** ms by which right clocks may differ, and log time with them. */
const NEAR = 5000;
/** By this part of real time, log time may gain on it or lose to it, to follow clocks that were set. */
const FOLLOWS = 1 / 8;
/** ms after which a vote is on disk. */
const DURABLE = 10;

type Entries = { readonly entries?: readonly Entry[] };
type Heard = TracedEvent & Entries & { readonly ballot?: Ballot; readonly message?: Entries };

/** How far log time was ahead, and when. */
interface Seen {
  readonly at: number;
  readonly ahead: number;
}

/**
 * LogTimeSteady: log time follows clocks slowly that are set, also if nodes start again, and however long they were down. If it was ahead, leases would end
 * while their holders rely on them; if it was behind, all deadlines would be late.
 */
export class LogTimeSteady {
  /** Those whose clocks were set since they voted last: they cannot know by how much. */
  readonly #misled = new Set<string>();
  readonly #votedAt = new Map<string, number>();
  /** When each log time was heard of first. */
  readonly #proposedAt = new Map<number, number>();
  /** The log times at which leaders have proposed. */
  readonly #ofLeaders = new Set<number>();
  /** Those whose last vote was late, as the specification calls it: one of them can hold log time back. */
  readonly #late = new Set<string>();
  /** The most by which log time was ahead of real time. */
  #most: Seen | undefined;
  /** The least by which it was ahead of the clocks, since these were set. */
  #least: Seen | undefined;
  /** The highest round in which a new entry was proposed. */
  #round = 0;

  /** `now`: real time, ms. `clocks`: what they show now, ms since 1970. They may be behind real time: some stand still at times. */
  constructor(
    private readonly now: () => number,
    private readonly clocks: () => readonly number[],
  ) {}

  /** The most by which most clocks, or log time because of them, were ahead of real time, ms. As far ahead it may still be, since it does not go back. */
  #clocksAhead = 0;
  /** When log time may last have jumped because so many clocks were set that nobody could know better, ms. */
  jumpedAt = Number.NEGATIVE_INFINITY;

  /** Their clocks were set, or the data from which they knew how wrong these are has gone. */
  misled(nodes: Iterable<string>): void {
    for (const node of nodes) this.#misled.add(node);
    this.#look();
    this.#least = undefined;
  }

  /** Returns what is wrong, in words. */
  heard({ event, node, role, at, ballot, entries, message }: Heard): string | undefined {
    if (event === 'send' && role === 'leader') for (const { time } of message?.entries ?? []) this.#ofLeaders.add(time);
    if (event === 'crash' && at - (this.#votedAt.get(node) ?? Number.NEGATIVE_INFINITY) < DURABLE) this.#misled.add(node);
    if (ballot === undefined || entries === undefined) return undefined;
    // What is proposed again tells an old time. All steps of a round of Fast Paxos have the same proposals.
    const proposedAt = ballotName({ node: ballot.node, round: ballot.round });
    const entry = entries.findLast(({ firstBallot }) => firstBallot === proposedAt);
    if (entry === undefined) return undefined;
    const { time, until = Number.POSITIVE_INFINITY } = entry;
    // Nobody traces what a proposer sends to all acceptors, so the first vote tells when that was.
    if (!this.#proposedAt.has(time)) this.#proposedAt.set(time, at);
    if (event === 'vote') {
      const age = at - (this.#proposedAt.get(time) ?? at);
      // What a proposer sends to the acceptors gets no vote after its last moment, so such a vote excuses nothing.
      if (!this.#ofLeaders.has(time) && time + age > until + NEAR / 2) return undefined;
      this.#misled.delete(node);
      this.#votedAt.set(node, at);
      if (age > NEAR / 2) this.#late.add(node);
      else this.#late.delete(node);
    }
    if (event !== 'propose') return undefined;
    const gained = this.#gained({ at, ahead: time - at });
    this.#round = Math.max(this.#round, ballot.round);
    // A leader that was replaced while it rested has followed the clocks all that time, and its successor has not. It gets nothing chosen any more.
    const lost = ballot.round < this.#round ? 0 : this.#lost({ at, ahead: time - this.#median });
    // The lower median leaves one out.
    if (this.#misled.size > 1) {
      this.jumpedAt = at;
      this.#clocksAhead = Math.max(this.#clocksAhead, time - at);
      return undefined;
    }
    const [ahead, behind] = [gained, lost].map((ms) => `${Math.round(ms / 1000)} s`);
    if (gained > 0) return `${node} proposes at a log time that has jumped ahead by ${ahead}`;
    // One acceptor that does not know better can hold log time back.
    return lost > 0 && this.#late.size + this.#misled.size === 0
      ? `${node} proposes at a log time that has fallen behind the clocks by ${behind}`
      : undefined;
  }

  /** No command is executed at a time that most clocks have not reached yet, whatever the protocol. */
  readonly invariant: Invariant = {
    name: 'LogTimeSteady',
    watch: (report) => ({
      traces: [],
      booted: () => this.#look(),
      applied: ({ node, op, time }) => {
        this.#look();
        const early = time - this.now() - this.#clocksAhead;
        if (early > NEAR && this.#misled.size < 2)
          report(`${node} executes ${op} at a time that will come only in ${Math.round(early / 1000)} s`);
      },
    }),
  };

  get #median(): number {
    return lowerMedian(this.clocks()) ?? 0;
  }

  #look(): void {
    this.#clocksAhead = Math.max(this.#clocksAhead, this.#median - this.now());
  }

  /** ms more than it may have gained; 0 if it has not. */
  #gained(now: Seen): number {
    const most = this.#most ?? now;
    if (now.ahead >= most.ahead) this.#most = now;
    return tooMuch(now.ahead - most.ahead, now.at - most.at);
  }

  #lost(now: Seen): number {
    const least = this.#least ?? now;
    if (now.ahead <= least.ahead) this.#least = now;
    return tooMuch(least.ahead - now.ahead, now.at - least.at);
  }
}

const tooMuch = (by: number, within: number): number => (by > NEAR + FOLLOWS * within ? by : 0);
