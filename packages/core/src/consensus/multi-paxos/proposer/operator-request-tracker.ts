import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { ChangeMembers, MultiPaxosMessage, SwitchFormat } from '../messages.js';
import type { LeaderHint } from './leader-hint.js';
import type { PendingRequests } from './request-retrier.js';

/** An operator's request to the leader. It must be idempotent. */
type OperatorMessage = ChangeMembers | SwitchFormat;

/**
 * One kind of operator request at a proposer. The leader responds to each copy with the current progress, so the request is repeated until
 * its owner finds a response final. `RequestRetrier` drives it, like commands and reads.
 */
export class OperatorRequestTracker<Message extends OperatorMessage> implements PendingRequests {
  pending: { readonly message: Message; readonly deadline: number } | undefined;
  /** When the first unanswered copy was sent. */
  #firstSentAt = 0;
  #sentAt = 0;
  /** Number of copies sent since the last response. */
  #unanswered = 0;

  /** `pollIntervalMs` is the interval between copies while the leader responds. `onDeadline` is called if the request times out. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leaderHint: LeaderHint,
    private readonly pollIntervalMs: number,
    private readonly onDeadline: () => void,
  ) {}

  get isBusy(): boolean {
    return this.pending !== undefined;
  }

  /** Sends a request, which replaces the pending one. */
  start(message: Message, deadline: number): void {
    this.pending = { message, deadline };
    this.giveUp(this.context.now());
    // If the replaced request is unanswered, wait for its timeout. Frequent requests would otherwise never suspect the leader.
    if (this.#unanswered === 0) this.#send();
  }

  onLeaderResponse(node: string): void {
    if (this.#unanswered > 0) this.leaderHint.recordResponse(node, { firstSentAt: this.#firstSentAt, sentAt: this.#sentAt });
    this.#unanswered = 0;
  }

  end(): void {
    this.pending = undefined;
    this.#unanswered = 0;
  }

  giveUp(now: number): void {
    if (this.pending === undefined || now < this.pending.deadline) return;
    this.end();
    this.onDeadline();
  }

  isOverdue(now: number, sentSince = Number.NEGATIVE_INFINITY): boolean {
    return this.#unanswered > 0 && this.#sentAt >= sentSince && this.#sentAt + this.leaderHint.timeoutMs <= now;
  }

  resendOverdue(now: number): void {
    if (this.#unanswered > 0 ? this.isOverdue(now) : this.#sentAt + this.pollIntervalMs <= now) this.#send();
  }

  newLeader(): void {
    this.#send();
  }

  #send(): void {
    if (this.pending === undefined) return;
    this.#sentAt = this.context.now();
    if (this.#unanswered++ === 0) this.#firstSentAt = this.#sentAt;
    this.effects.send(this.context.address('leader', this.leaderHint.leader), this.pending.message);
  }
}
