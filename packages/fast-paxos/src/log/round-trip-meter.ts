import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import type { FastPaxosMessage, Pong, RoundTrip } from './messages.js';

/** Number of recent samples of which the lowest counts, so that a queue or a disk sync does not look like distance. */
const SAMPLES = 4;
/** Time in ms without a reply after which a round trip is unknown. */
export const ROUND_TRIP_TTL_MS = 5000;

interface Link {
  readonly samplesMs: readonly number[];
  readonly repliedAt: number;
}

/** Measures the round trips from one role to other nodes. */
export class RoundTripMeter {
  readonly #links = new Map<string, Link>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastPaxosMessage>,
  ) {}

  get roundTrips(): readonly RoundTrip[] {
    return [...this.#links.keys()].flatMap((node) => {
      const ms = this.msTo(node);
      return ms === undefined ? [] : { node, ms };
    });
  }

  msTo(node: string): number | undefined {
    const link = this.#links.get(node);
    return link && this.#isCurrent(link) ? Math.min(...link.samplesMs) : undefined;
  }

  ping(role: 'acceptor' | 'proposer', nodes: Iterable<string>): void {
    const { context, effects } = this;
    for (const [node, link] of this.#links) if (!this.#isCurrent(link)) this.#links.delete(node);
    for (const node of nodes)
      if (node !== context.self.node) effects.send(context.address(role, node), { kind: 'synod:ping', sentAt: context.now() });
  }

  onPong({ sentAt }: Pong, { node }: Address): void {
    const repliedAt = this.context.now();
    const ms = repliedAt - sentAt;
    // The ping of an earlier process has a timestamp from another clock.
    if (!(ms >= 0 && ms < ROUND_TRIP_TTL_MS)) return;
    this.#links.set(node, { samplesMs: [...(this.#links.get(node)?.samplesMs ?? []), ms].slice(-SAMPLES), repliedAt });
  }

  #isCurrent({ repliedAt }: Link): boolean {
    return this.context.now() - repliedAt < ROUND_TRIP_TTL_MS;
  }
}
