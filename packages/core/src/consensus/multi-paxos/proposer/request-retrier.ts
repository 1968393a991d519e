import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { lagAllowanceMs } from '../../lag-timeout-extension.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { LeaderHint } from './leader-hint.js';

/** Interval in ms between checks for expired deadlines and unanswered requests. */
const RETRY_CHECK_INTERVAL_MS = 50;

/** The pending requests of one kind that a proposer sends to the leader. */
export interface PendingRequests {
  /** True if any request may still have to be resent or timed out. */
  readonly isBusy: boolean;
  /** Ends the requests whose deadline has passed. */
  giveUp(now: number): void;
  /** True if the leader has not responded to some request in time. */
  isOverdue(now: number): boolean;
  resendOverdue(now: number): void;
  /** Resends the requests at once, because another node leads. */
  newLeader(): void;
}

/**
 * Retries, timeouts and leader discovery for all of a proposer's requests: commands, reads and operator requests. Any unanswered request
 * makes the proposer try another node, and a redirect resends them all.
 */
export class RequestRetrier {
  #isTimerRunning = false;
  /** True if frequent node heartbeats were requested since the last timer. */
  #isWatching = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leaderHint: LeaderHint,
    private readonly kinds: readonly PendingRequests[],
  ) {}

  /** Handles another node's report that `leader` leads. */
  onLeaderRedirect(leader: string): void {
    if (this.leaderHint.onHint(leader)) for (const requests of this.kinds) requests.newLeader();
  }

  /** Handles the retry timer. The caller must call `watchPendingRequests` afterwards. */
  onTimer(): void {
    this.#isTimerRunning = false;
    this.#isWatching = false;
    const now = this.context.now();
    for (const requests of this.kinds) requests.giveUp(now);
    // Allow for event-loop lag: the responses may already be in this node's queue.
    const due = now - 2 * (this.context.lag?.() ?? 0);
    // If any request is overdue, pick another node to send to once, before resending, so that all unanswered requests go to the same node.
    if (this.kinds.some((requests) => requests.isOverdue(due))) this.leaderHint.suspectLeader();
    for (const requests of this.kinds) requests.resendOverdue(due);
  }

  /** Starts the retry timer if a request is pending, and requests frequent node heartbeats, so that a failed leader is replaced soon. */
  watchPendingRequests(): void {
    if (this.#isWatching || !this.#isBusy) return;
    this.#isWatching = true;
    this.context.watchNodes?.();
    this.startTimer();
  }

  /** Starts the retry timer if a request is pending. */
  startTimer(): void {
    if (this.#isTimerRunning || !this.#isBusy) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('retry', RETRY_CHECK_INTERVAL_MS + 2 * lagAllowanceMs(this.context), { kind: Kind.retryTimer });
  }

  get #isBusy(): boolean {
    return this.kinds.some((requests) => requests.isBusy);
  }
}
