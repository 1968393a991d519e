import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';

/**
 * Finds the leader, and the nodes that can forward to it, without sending them any commands. A probe is a read without queries, which every
 * release understands. The leader answers it with a read index, and a follower with a redirect. A node that knows no leader holds it until
 * one is elected.
 */
export class LeaderProbe {
  /** Each node has its own read id. The leader also answers the probes that others have forwarded, and those prove no direct link. */
  readonly #ids = new Map<string, number>();
  sentAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly reserveReadId: () => number,
  ) {}

  /** Probes `nodes`, unless the last probes were sent less than `intervalMs` ago. */
  send(nodes: readonly string[], intervalMs = 0): void {
    const now = this.context.now();
    if (now < this.sentAt + intervalMs) return;
    this.sentAt = now;
    const origin = this.context.self.node;
    for (const node of nodes) {
      const id = this.#ids.get(node) ?? this.reserveReadId();
      this.#ids.set(node, id);
      this.effects.send(this.context.address('leader', node), { kind: Kind.readIndexRequest, origin, id, hops: 0, queries: [] });
    }
  }

  /** True if the read with `id` is the probe that was sent to `node`. */
  wasSentTo(node: string, id: number): boolean {
    return this.#ids.get(node) === id;
  }
}
