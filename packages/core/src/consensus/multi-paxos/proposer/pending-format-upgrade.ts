import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { FormatStatus, MultiPaxosMessage, SwitchFormat, Upgrade, Upgraded } from '../messages.js';
import type { LeaderHint } from './leader-hint.js';
import { OperatorRequestTracker } from './operator-request-tracker.js';

/** An operator's pending log format upgrade at a proposer. It ends once the leader reports the newest format. */
export class PendingFormatUpgrade {
  readonly request: OperatorRequestTracker<SwitchFormat>;
  #lastResponse: Upgraded['known'];

  /** `options.format` is the newest format that this node may use. `options.retry` is the interval in ms at which the leader is asked. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    leaderHint: LeaderHint,
    private readonly options: { readonly format: number; readonly retry: number },
  ) {
    this.request = new OperatorRequestTracker(context, effects, leaderHint, options.retry, () => this.#finish(false));
  }

  /** Starts an upgrade. A second request joins the pending one. */
  start({ deadline }: Upgrade): void {
    const message = { kind: Kind.switchFormat, origin: this.context.self.node, hops: 0 } as const;
    this.request.start(message, Math.max(deadline, this.request.pending?.deadline ?? 0));
  }

  /** Handles a report of the log's current format from the leader on `node`, and ends the request if that is the newest format. */
  onFormatStatus({ format, missing }: FormatStatus, node: string): void {
    // Ignore a response that arrives when no upgrade is pending. The log's format may have changed by the time of the next request.
    if (!this.request.isBusy) return;
    this.request.onLeaderResponse(node);
    this.#lastResponse = { format, missing };
    if (format >= this.options.format) this.#finish(true);
  }

  #finish(isDone: boolean): void {
    this.request.end();
    this.effects.send(this.context.address('client'), { kind: Kind.upgraded, isDone, known: this.#lastResponse });
    this.#lastResponse = undefined;
  }
}
