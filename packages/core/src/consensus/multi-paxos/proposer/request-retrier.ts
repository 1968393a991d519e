import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { lagAllowanceMs } from '../../lag-timeout-extension.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { LeaderHint } from './leader-hint.js';

/** Interval in ms between checks for expired deadlines and unanswered requests. */
const RETRY_CHECK_INTERVAL_MS = 50;
/** Interval in ms between probes for a new leader, while a large request is unanswered but may still be in transit. */
const SEARCH_INTERVAL_MS = 100;
/** Interval in ms between probes of an unresponsive leader, which may have recovered, and of the relay, which may have replaced it. */
const RECOVERY_PROBE_INTERVAL_MS = 1000;

/** The pending requests of one kind that a proposer sends to the leader. */
export interface PendingRequests {
  /** True if any request may still have to be resent or timed out. */
  readonly isBusy: boolean;
  /** Ends the requests whose deadline has passed. */
  giveUp(now: number): void;
  /** True if the leader has not responded in time to some request that was last sent at `sentSince` or later. */
  isOverdue(now: number, sentSince?: number): boolean;
  /** True if some request would be overdue, were it not allowed more time for its transfer. */
  isStalled?(now: number): boolean;
  /** True if the target seems to answer no request of this kind, although it may answer others. */
  isStarved?(now: number): boolean;
  resendOverdue(now: number): void;
  /** Resends the requests at once, because another node leads. */
  newLeader(): void;
}

/**
 * Retries, timeouts and leader discovery for all of a proposer's requests: commands, reads and operator requests. If a node answers none
 * of them, the proposer tries another node and probes all. A redirect resends all requests.
 */
export class RequestRetrier {
  #isTimerRunning = false;
  /** True if frequent node heartbeats were requested since the last timer. */
  #isWatching = false;
  /** The read id of each node's probe. The leader also answers the probes that others have forwarded, and those prove no direct link. */
  readonly #probeIds = new Map<string, number>();
  #probedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leaderHint: LeaderHint,
    private readonly reserveReadId: () => number,
    private readonly kinds: readonly PendingRequests[],
  ) {}

  /** Handles another node's report that `leader` leads. */
  onLeaderRedirect(leader: string, from?: string): void {
    if (this.leaderHint.onHint(leader, from)) this.#resendAll();
  }

  /** Handles a read index from the leader on `node`, which may answer a probe. */
  onReadIndex(id: number, node: string): void {
    if (this.#probeIds.get(node) === id && this.leaderHint.onProbeAnswered(node)) this.#resendAll();
  }

  #resendAll(): void {
    for (const requests of this.kinds) requests.newLeader();
  }

  /** Handles the retry timer. The caller must call `watchPendingRequests` afterwards. */
  onTimer(): void {
    this.#isTimerRunning = false;
    this.#isWatching = false;
    const now = this.context.now();
    for (const requests of this.kinds) requests.giveUp(now);
    // Allow for event-loop lag: the responses may already be in this node's queue.
    const due = now - 2 * (this.context.lag?.() ?? 0);
    const { leaderHint } = this;
    // Select the target before resending, so that all unanswered requests go to the same node.
    const isSuspected = leaderHint.onOverdue(
      due,
      (sentSince) => this.kinds.some((requests) => requests.isOverdue(due, sentSince)),
      this.kinds.some((requests) => requests.isStarved?.(due)),
    );
    for (const requests of this.kinds) requests.resendOverdue(due);
    if (isSuspected) this.#probe(leaderHint.otherLeaders);
    else if (this.kinds.some((requests) => requests.isStalled?.(due))) this.#probe(leaderHint.otherLeaders, SEARCH_INTERVAL_MS);
    else this.#probeForRecovery();
  }

  #probeForRecovery(): void {
    const { leaderHint } = this;
    const { unresponsiveLeader, relay } = leaderHint;
    if (unresponsiveLeader === undefined) return;
    // The relay forwards its probe, which would keep an idle group awake for reads that need no leader.
    const isRelayInUse = relay !== undefined && leaderHint.hasProgressedSince(this.#probedAt);
    this.#probe(isRelayInUse ? [unresponsiveLeader, relay] : [unresponsiveLeader], RECOVERY_PROBE_INTERVAL_MS);
  }

  /**
   * Probes `nodes`, unless the last probes were sent less than `intervalMs` ago. This finds the leader, and the nodes that can forward to
   * it, without sending them any commands. A probe is a read without queries. The leader answers it with a read index, and a follower with a
   * redirect. A node that knows no leader holds it until one is elected.
   */
  #probe(nodes: readonly string[], intervalMs = 0): void {
    const now = this.context.now();
    if (now < this.#probedAt + intervalMs) return;
    this.#probedAt = now;
    const origin = this.context.self.node;
    for (const node of nodes) {
      const id = this.#probeIds.getOrInsertComputed(node, () => this.reserveReadId());
      this.effects.send(this.context.address('leader', node), { kind: Kind.readIndexRequest, origin, id, hops: 0, queries: [] });
    }
  }

  /** Starts the retry timer if a request is pending, and requests frequent node heartbeats, so that a failed leader is replaced soon. */
  watchPendingRequests(): void {
    if (this.#isWatching || !this.#isBusy) return;
    this.#isWatching = true;
    this.context.watchNodes?.();
    this.startTimer();
  }

  startTimer(): void {
    if (this.#isTimerRunning || !this.#isBusy) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('retry', RETRY_CHECK_INTERVAL_MS + 2 * lagAllowanceMs(this.context), { kind: Kind.retryTimer });
  }

  get #isBusy(): boolean {
    return this.kinds.some((requests) => requests.isBusy);
  }
}
