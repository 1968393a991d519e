import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { FormatIs, MultiPaxosMessage, Upgrade, Upgraded } from '../messages.js';
import type { LeaderHint } from '../proposer/leader-hint.js';

/** An operator's pending log format upgrade at a proposer. Resends the request to the leader until the log has the newest format. */
export class PendingUpgrade {
  #deadline: number | undefined;
  #askAt = 0;
  #known: Upgraded['known'];

  /** `options.format` is the newest format that this node may use. `options.retry` is the resend interval in ms. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly belief: LeaderHint,
    private readonly options: { readonly format: number; readonly retry: number },
  ) {}

  get isBusy(): boolean {
    return this.#deadline !== undefined;
  }

  /** Starts an upgrade. A second request joins the pending one. */
  begin({ deadline }: Upgrade): void {
    this.#deadline = Math.max(deadline, this.#deadline ?? 0);
    this.look(this.context.now());
  }

  /** Handles the leader's response. */
  formatIs({ format, missing }: FormatIs): void {
    // Do not keep a late response for the next call, since the format may have changed by then.
    if (this.#deadline === undefined) return;
    this.#known = { format, missing };
    if (format >= this.options.format) this.#end(true);
  }

  /** Called periodically. Resends the request when due, or ends it at its deadline. */
  look(now: number): void {
    if (this.#deadline === undefined) return;
    if (now >= this.#deadline) return this.#end(false);
    if (now < this.#askAt) return;
    this.#askAt = now + this.options.retry;
    const { node } = this.context.self;
    this.effects.send(this.context.address('leader', this.belief.leader), { kind: 'switchFormat', origin: node, hops: 0 });
  }

  #end(isDone: boolean): void {
    this.#deadline = undefined;
    this.effects.send(this.context.address('client'), { kind: 'upgraded', isDone, known: this.#known });
    this.#known = undefined;
  }
}
