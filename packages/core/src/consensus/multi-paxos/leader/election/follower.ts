import type { ActorContext } from '../../../../actor/actor.js';
import { randomBelow } from '../../../../actor/random.js';
import { type Ballot, sameBallot } from '../../../ballot.js';
import { lagAllowanceMs } from '../../../lag-allowance.js';
import type { MultiPaxosOptions } from '../../options.js';
import type { ElectionTimer } from './election-timer.js';
import { isNodeAlive, MAX_FOLLOWER_QUIESCE_MS } from './quiescence.js';

/** Number of missed heartbeats after which a leader may be gone, and nothing is forwarded to it. */
const MAX_MISSED_HEARTBEATS = 4;

/**
 * The follower state: another node leads, or may lead. Tracks that node's ballot, and how long it has been silent. (Paxos Made Moderately
 * Complex §3)
 */
export class Follower {
  readonly phase = 'passive';
  #watched: { readonly ballot: Ballot; readonly leads: boolean; heardAt: number } | undefined;
  /** True if the leader is quiesced, so that its node's heartbeats show that it is alive. */
  #rests = false;
  /** True if the connection to the watched ballot's node was lost, and no message has arrived from it since. */
  #lost = false;

  constructor(
    private readonly context: ActorContext,
    private readonly timer: ElectionTimer,
    private readonly options: Pick<MultiPaxosOptions, 'heartbeat'>,
  ) {}

  /** The watched ballot. Undefined if no other leader or candidate is known. */
  get ballot(): Ballot | undefined {
    return this.#watched?.ballot;
  }

  /** The leader's node, if it is known. */
  get leader(): string | undefined {
    return this.#watched?.leads ? this.#watched.ballot.node : undefined;
  }

  /** The leader's node, if it has recently shown that it is alive. */
  get freshLeader(): string | undefined {
    if (this.#lost) return undefined;
    return this.#rests || this.#silence() < MAX_MISSED_HEARTBEATS * this.options.heartbeat ? this.leader : undefined;
  }

  /** Records that the leader of `ballot` is alive. Returns true if it was not the known leader until now. */
  heard(ballot: Ballot): boolean {
    this.wake();
    this.#lost = false;
    const heardAt = this.context.now();
    if (this.#watched?.leads && sameBallot(this.#watched.ballot, ballot)) {
      this.#watched.heardAt = heardAt;
      return false;
    }
    this.#watched = { ballot, leads: true, heardAt };
    this.timer.follows(ballot.node);
    return true;
  }

  /** Notes that the leader which just sent a message is quiescing. */
  rest(): void {
    if (this.leader === undefined || !isNodeAlive(this.context, this.leader)) return;
    this.#rests = true;
    this.timer.endIn(MAX_FOLLOWER_QUIESCE_MS);
  }

  /** Ends quiescence: from now on only the leader's own messages count as signs of life. */
  wake(): void {
    if (!this.#rests) return;
    this.#rests = false;
    if (this.#watched !== undefined) this.#watched.heardAt = this.context.now();
    this.timer.restart();
  }

  /** Notes that no heartbeat has come from `node` since `at`. Returns true if it is the node of a quiesced leader. */
  nodeSilent(node: string, at: number): boolean {
    if (!this.#rests || this.#watched?.ballot.node !== node) return false;
    this.#rests = false;
    this.#watched.heardAt = at;
    this.timer.restart(this.#silence());
    return true;
  }

  /**
   * Notes that the connection to `node` was lost. If that node leads, its process has most likely exited, so it gets only a heartbeat
   * interval to show that it is alive.
   */
  nodeLost(node: string): void {
    if (this.#watched?.ballot.node !== node) return;
    this.#rests = false;
    this.#lost = true;
    const { heartbeat } = this.options;
    this.timer.endIn(heartbeat + lagAllowanceMs(this.context) + randomBelow(this.context.random, heartbeat));
  }

  /**
   * Yields to `ballot`, which has preempted one of this node's, and gives it time to take office. Campaigning again immediately would only
   * start a duel.
   */
  yieldTo(ballot: Ballot): void {
    this.wake();
    this.#lost = false;
    this.#watched = { ballot, leads: false, heardAt: this.context.now() };
  }

  /** Handles the election timer. Returns true, and stops watching, if the watched node has been silent for too long. */
  expired(): boolean {
    this.#rests = false;
    const silence = this.#silence();
    // The timeout includes this node's lag, because the leader's message may be waiting in the local queue.
    if (!this.#lost && silence < this.timer.patience) {
      this.timer.goOn(silence);
      return false;
    }
    this.#watched = undefined;
    this.#lost = false;
    this.timer.repeatSoon();
    return true;
  }

  #silence(): number {
    return this.context.now() - (this.#watched?.heardAt ?? Number.NEGATIVE_INFINITY);
  }
}
