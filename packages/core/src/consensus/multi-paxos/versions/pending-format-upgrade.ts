import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { FormatIs, MultiPaxosMessage, Upgrade, Upgraded } from '../messages.js';
import type { LeaderHint } from '../proposer/leader-hint.js';

/** An operator's pending log format upgrade at a proposer. Resends the request to the leader until the log has the newest format. */
export class PendingUpgrade {
  #deadline: number | undefined;
  #resendAt = 0;
  #lastResponse: Upgraded['known'];

  /** `options.format` is the newest format that this node may use. `options.retry` is the resend interval in ms. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly leaderHint: LeaderHint,
    private readonly options: { readonly format: number; readonly retry: number },
  ) {}

  get isBusy(): boolean {
    return this.#deadline !== undefined;
  }

  /** Starts an upgrade. A second request joins the pending one. */
  start({ deadline }: Upgrade): void {
    this.#deadline = Math.max(deadline, this.#deadline ?? 0);
    this.tick(this.context.now());
  }

  /** Handles the leader's report of the log's current format, and ends the upgrade request if that is the newest format. */
  formatIs({ format, missing }: FormatIs): void {
    // Ignore a response that arrives when no upgrade is pending. The log's format may have changed by the time of the next request.
    if (this.#deadline === undefined) return;
    this.#lastResponse = { format, missing };
    if (format >= this.options.format) this.#finish(true);
  }

  /** Resends the format upgrade request to the leader when due, or ends it at its deadline. Called periodically. */
  tick(now: number): void {
    if (this.#deadline === undefined) return;
    if (now >= this.#deadline) return this.#finish(false);
    if (now < this.#resendAt) return;
    this.#resendAt = now + this.options.retry;
    const { node } = this.context.self;
    this.effects.send(this.context.address('leader', this.leaderHint.leader), { kind: 'switchFormat', origin: node, hops: 0 });
  }

  #finish(isDone: boolean): void {
    this.#deadline = undefined;
    this.effects.send(this.context.address('client'), { kind: 'upgraded', isDone, known: this.#lastResponse });
    this.#lastResponse = undefined;
  }
}
