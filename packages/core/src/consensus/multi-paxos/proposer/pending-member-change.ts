import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { ChangeMembers, MemberChangeRequest, MemberChangeStatus, MemberChangeUpdate, MultiPaxosMessage } from '../messages.js';
import type { LeaderHint } from './leader-hint.js';
import { OperatorRequestTracker } from './operator-request-tracker.js';

const NO_RESPONSE = 'no leader has answered';

/** A pending membership change at the proposer that received the operator's request. Passes the leader's responses on to the client. */
export class PendingMemberChange {
  readonly request: OperatorRequestTracker<ChangeMembers>;
  #call = 0;
  #reason = NO_RESPONSE;

  /** `options.retry` is the interval in ms at which the leader is asked for the progress. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    leaderHint: LeaderHint,
    options: { readonly retry: number },
  ) {
    this.request = new OperatorRequestTracker(context, effects, leaderHint, options.retry, () => this.#notifyClient('late', this.#reason));
  }

  /** Human-readable reason why the change is still pending; undefined if none was requested at this node. */
  get waitReason(): string | undefined {
    return this.request.isBusy ? this.#reason : undefined;
  }

  /** Starts a membership change. It replaces a pending one, whose caller has stopped waiting. */
  begin({ kind: _, call, deadline, ...changes }: MemberChangeRequest): void {
    const { self, random } = this.context;
    this.#call = call;
    this.#reason = NO_RESPONSE;
    this.request.start({ kind: Kind.changeMembers, origin: self.node, id: random.uint32(), hops: 0, ...changes }, deadline);
  }

  /** Handles a response from the leader on `node`: ends the request, or passes a new reason for waiting on to the client. */
  onLeaderResponse({ id, status, reason }: MemberChangeStatus, node: string): void {
    if (!this.request.isBusy) return;
    this.request.onLeaderResponse(node);
    if (id !== this.request.pending?.message.id || (status === 'waiting' && reason === this.#reason)) return;
    if (status !== 'waiting') this.request.end();
    this.#reason = reason;
    this.#notifyClient(status, reason);
  }

  #notifyClient(status: MemberChangeUpdate['status'], reason: string): void {
    this.effects.send(this.context.address('client'), { kind: Kind.memberChangeUpdate, call: this.#call, status, reason });
  }
}
