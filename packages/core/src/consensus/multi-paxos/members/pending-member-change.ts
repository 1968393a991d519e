import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Changes, ChangeTold, MembersAre, MembersWish, MultiPaxosMessage } from '../messages.js';
import type { LeaderHint } from '../proposer/leader-hint.js';

/** Min time in ms without a response after which the request goes to another node. A leader responds to every resend. */
const MIN_RESPONSE_TIMEOUT_MS = 3000;

/**
 * A pending membership change at the proposer that received the operator's request. Resends the request to the current leader until the
 * change is done or refused.
 */
export class PendingMemberChange {
  #request: { readonly id: number; readonly changes: Changes; readonly deadline: number } | undefined;
  #resendAt = 0;
  #suspectAt = 0;
  #reason = 'no leader has answered';

  /** `options.retry` is the interval in ms at which the membership change request is resent to the leader. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leaderHint: LeaderHint,
    private readonly options: { readonly retry: number },
  ) {}

  get isBusy(): boolean {
    return this.#request !== undefined;
  }

  /** Human-readable reason why the change is still pending; undefined if none was requested at this node. */
  get waitsFor(): string | undefined {
    return this.#request && this.#reason;
  }

  /** Starts sending an operator's membership change request to the leader. The client ensures that only one is pending at a time. */
  begin({ kind: _, deadline, ...changes }: MembersWish): void {
    this.#request = { id: this.context.random.uint32(), changes, deadline };
    this.#resendAt = 0;
    this.#suspectAt = this.context.now() + this.#timeoutMs;
    this.tick(this.context.now());
  }

  /**
   * Handles the leader's response to the membership change request: ends the request, or passes a new reason for waiting on to the client.
   */
  answered({ id, status, reason }: MembersAre): void {
    if (id !== this.#request?.id) return;
    this.#suspectAt = this.context.now() + this.#timeoutMs;
    if (status !== 'waiting') return this.#end(status, reason);
    if (reason === this.#reason) return;
    this.#reason = reason;
    this.#notifyClient(status, reason);
  }

  /** Called periodically. Resends the request when due, or ends it at its deadline. */
  tick(now: number): void {
    if (this.#request === undefined) return;
    const { id, changes, deadline } = this.#request;
    if (now >= deadline) return this.#end('late', this.#reason);
    if (now < this.#resendAt) return;
    this.#resendAt = now + this.options.retry;
    // A node that is not a member has no other way to learn that the leader has crashed or was removed.
    if (now >= this.#suspectAt) {
      this.leaderHint.suspectLeader();
      this.#suspectAt = now + this.#timeoutMs;
    }
    const { node } = this.context.self;
    this.effects.send(this.context.address('leader', this.leaderHint.leader), {
      kind: 'changeMembers',
      origin: node,
      id,
      hops: 0,
      ...changes,
    });
  }

  /** Spans at least two resends, because a healthy leader is silent between them. */
  get #timeoutMs(): number {
    return Math.max(MIN_RESPONSE_TIMEOUT_MS, 2 * this.options.retry);
  }

  #end(status: ChangeTold['status'], reason: string): void {
    this.#request = undefined;
    this.#reason = 'no leader has answered';
    this.#notifyClient(status, reason);
  }

  #notifyClient(status: ChangeTold['status'], reason: string): void {
    this.effects.send(this.context.address('client'), { kind: 'changeTold', status, reason });
  }
}
