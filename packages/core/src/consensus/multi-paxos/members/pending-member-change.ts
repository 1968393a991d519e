import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Changes, ChangeTold, MembersAre, MembersWish, MultiPaxosMessage } from '../messages.js';
import type { LeaderHint } from '../proposer/leader-hint.js';

/**
 * A pending membership change at the proposer that received the operator's request. Resends the request to the current leader until the
 * change is done or refused.
 */
export class PendingMemberChange {
  #wish: { readonly id: number; readonly changes: Changes; readonly deadline: number } | undefined;
  #askAt = 0;
  #reason = 'no leader has answered';

  /** `options.retry` is the resend interval in ms. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly belief: LeaderHint,
    private readonly options: { readonly retry: number },
  ) {}

  get isBusy(): boolean {
    return this.#wish !== undefined;
  }

  /** Human-readable reason why the change is still pending; undefined if none was requested at this node. */
  get waitsFor(): string | undefined {
    return this.#wish && this.#reason;
  }

  /** Starts a change. The client ensures that only one is pending at a time. */
  begin({ kind: _, deadline, ...changes }: MembersWish): void {
    this.#wish = { id: this.context.random.uint32(), changes, deadline };
    this.#askAt = 0;
    this.look(this.context.now());
  }

  /** Handles a leader's response. */
  answered({ id, status, reason }: MembersAre): void {
    if (id !== this.#wish?.id) return;
    if (status !== 'waiting') return this.#end(status, reason);
    if (reason === this.#reason) return;
    this.#reason = reason;
    this.#tell(status, reason);
  }

  /** Called periodically. Resends the request when due, or ends it at its deadline. */
  look(now: number): void {
    if (this.#wish === undefined) return;
    const { id, changes, deadline } = this.#wish;
    if (now >= deadline) return this.#end('late', this.#reason);
    if (now < this.#askAt) return;
    this.#askAt = now + this.options.retry;
    const { node } = this.context.self;
    this.effects.send(this.context.address('leader', this.belief.leader), { kind: 'changeMembers', origin: node, id, hops: 0, ...changes });
  }

  #end(status: ChangeTold['status'], reason: string): void {
    this.#wish = undefined;
    this.#reason = 'no leader has answered';
    this.#tell(status, reason);
  }

  #tell(status: ChangeTold['status'], reason: string): void {
    this.effects.send(this.context.address('client'), { kind: 'changeTold', status, reason });
  }
}
