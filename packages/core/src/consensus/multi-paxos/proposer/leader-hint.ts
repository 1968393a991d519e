import { type Random, randomBelow } from '../../../actor/random.js';
import { DEFAULTS } from '../options.js';
import type { Placement } from '../placement.js';

/**
 * Time in ms for which an unresponsive leader is avoided, even if other nodes report that it leads. It may be unreachable only from this
 * node.
 */
const AVOID_LEADER_MS = 5000;
/** Upper bound in ms for the adaptive response timeout. */
const MAX_RESPONSE_TIMEOUT_MS = 3000;
/** Decay factor applied to an extended timeout after each faster response. */
const TIMEOUT_DECAY_FACTOR = 0.98;
/** Window in ms for the `MAX_REDIRECTS_PER_WINDOW` limit, which stops redirect loops when two nodes each take the other for the leader. */
const REDIRECT_WINDOW_MS = 100;
/** Max number of leader redirects that a proposer follows immediately within `REDIRECT_WINDOW_MS`. After that it waits for the next retry. */
const MAX_REDIRECTS_PER_WINDOW = 3;

/**
 * The proposer's leader hint: selects the node to send requests to. That is the presumed leader or, if there is none, each node with the
 * `leader` role in turn. Nodes that do not lead forward requests, so a node that is cut off only from the leader is served through another
 * node.
 */
export class LeaderHint {
  #leader: string | undefined;
  #turn: number;
  #shunned: { readonly node: string; readonly since: number; readonly until: number } | undefined;
  #patience: number;
  /** True if the timeout was extended and the leader has not yet responded within it. */
  #isOnTrial = false;
  #moves = 0;
  #movesSince = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly own: string,
    private readonly placement: Pick<Placement, 'leaders' | 'learners' | 'namesLearner'>,
    random: Random,
    private readonly now: () => number,
    private readonly leastPatience = DEFAULTS.retry,
  ) {
    this.#patience = leastPatience;
    this.#turn = 2 * randomBelow(random, placement.leaders.length);
  }

  /** The presumed leader, if any. */
  get believed(): string | undefined {
    return this.#leader;
  }

  /** The adaptive response timeout in ms. It grows when responses are slow because the leader is distant or busy. */
  get patience(): number {
    return this.#patience;
  }

  /** The leader that is not responding to this node, though other nodes may reach it. */
  get silent(): string | undefined {
    if (this.#shunned !== undefined && this.now() >= this.#shunned.until) this.#shunned = undefined;
    return this.#shunned?.node;
  }

  /** The node that forwards requests to the unresponsive leader. */
  get through(): string | undefined {
    const { silent, leader } = this;
    // On a node without the `leader` role, the rotation includes the unresponsive leader itself.
    return silent !== undefined && this.#leader === undefined && leader !== this.own && leader !== silent ? leader : undefined;
  }

  /**
   * Records a leader hint from another node; '' means no leader. Returns true if the leader changed and requests should be resent
   * immediately.
   */
  told(leader: string): boolean {
    if (leader === (this.#leader ?? '') || leader === this.silent) return false;
    this.#leader = leader === '' ? undefined : leader;
    if (this.#leader === undefined) return false;
    const now = this.now();
    if (now - this.#movesSince > REDIRECT_WINDOW_MS) {
      this.#movesSince = now;
      this.#moves = 0;
    }
    return ++this.#moves <= MAX_REDIRECTS_PER_WINDOW;
  }

  /** Records a response from `node`. `took` is the round-trip time in ms, if the request was sent only once. */
  answered(node: string, took?: number): void {
    if (node === this.silent && this.#shunned !== undefined) {
      // Another node may have forwarded the request across a one-way partition. In that case a longer timeout does not help.
      if (this.#isOnTrial) return;
      this.#patience = Math.min(MAX_RESPONSE_TIMEOUT_MS, 2 * (this.#patience + this.now() - this.#shunned.since));
      this.#isOnTrial = true;
      this.#shunned = undefined;
      this.#leader ??= node;
    } else if (node === this.#leader && took !== undefined) {
      this.#isOnTrial = false;
      if (this.#patience > this.leastPatience)
        this.#patience = Math.max(this.leastPatience, Math.min(MAX_RESPONSE_TIMEOUT_MS, 2 * took), TIMEOUT_DECAY_FACTOR * this.#patience);
    }
  }

  /** Marks the leader as unresponsive. The next request goes to another node, or to the local `leader` role, which may know more. */
  doubt(): void {
    if (this.#leader !== undefined && this.#leader !== this.own) {
      const since = this.now();
      this.#shunned = { node: this.#leader, since, until: since + AVOID_LEADER_MS };
      if (this.#isOnTrial) this.#patience = this.leastPatience;
    }
    this.#leader = undefined;
    this.#turn++;
  }

  /**
   * The node to send requests to. Without a presumed leader, the local `leader` role is the best informed, but may be partitioned, so it is
   * skipped every other time.
   */
  get leader(): string {
    if (this.#leader !== undefined) return this.#leader;
    const { leaders } = this.placement;
    if (!leaders.includes(this.own)) return leaders[this.#turn % leaders.length] as string;
    if (this.#turn % 2 === 0) return this.own;
    const asked = leaders.filter((leader) => leader !== this.silent);
    return asked[(this.#turn >> 1) % asked.length] as string;
  }

  /** The learner to read from: preferably the local one, otherwise the leader's, which is the most up to date. */
  get learner(): string {
    const { learners } = this.placement;
    if (learners.includes(this.own)) return this.own;
    if (this.#leader !== undefined && learners.includes(this.#leader)) return this.#leader;
    return learners[this.#turn % learners.length] as string;
  }

  /**
   * The learner that should reply to a request if the leader's node has none. It rotates only after all leaders have been tried. If both
   * rotated together, some pairs of leader and learner would never be tried, possibly the only pairs that are up.
   */
  get learnerToAnswer(): string {
    const { namesLearner, leaders, learners } = this.placement;
    const { through } = this;
    if (through !== undefined && learners.includes(through)) return through;
    if (!namesLearner) return '';
    if (learners.includes(this.own)) return this.own;
    const turns = leaders.includes(this.own) ? 2 * leaders.length : leaders.length;
    return learners[Math.floor(this.#turn / turns) % learners.length] as string;
  }
}
