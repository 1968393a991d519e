import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import type { Placement } from '@synod/core/multi-paxos';
import type { FastPaxosMessage, Pong } from './messages.js';
import { ROUND_TRIP_TTL_MS, RoundTripMeter } from './round-trip-meter.js';

const POLL_INTERVAL_MS = 1000;
/** A proposer reports its round trips at the next poll, so the first polls follow each other sooner. */
const FIRST_POLL_INTERVAL_MS = 125;
/** Max number of proposers that are polled because they have written since the last poll, although they are no members. */
const MAX_POLLED_WRITERS = 64;

interface Report {
  readonly msTo: ReadonlyMap<string, number>;
  readonly receivedAt: number;
}

/**
 * The leader's round trips to the acceptors and proposers, and those that each proposer reports to the acceptors. Nothing is measured until
 * a policy asks for one.
 */
export class RoundTripTable {
  readonly #meter: RoundTripMeter;
  readonly #reports = new Map<string, Report>();
  readonly #writers = new Set<string>();
  #isWanted = false;
  #polledAt = Number.NEGATIVE_INFINITY;
  #intervalMs = FIRST_POLL_INTERVAL_MS;

  constructor(
    private readonly context: ActorContext,
    effects: Effects<FastPaxosMessage>,
  ) {
    this.#meter = new RoundTripMeter(context, effects);
  }

  /** Returns the round trip in ms, or undefined if neither node has measured it recently. */
  between(one: string, other: string): number | undefined {
    this.#isWanted = true;
    return one === other ? 0 : (this.#measuredBy(one, other) ?? this.#measuredBy(other, one));
  }

  /** Returns the longest known round trip in ms from the leader to any of the nodes. */
  longestMs(nodes: readonly string[]): number {
    return Math.max(0, ...nodes.map((node) => this.#meter.msTo(node) ?? 0));
  }

  recordWriter(node: string): void {
    if (this.#writers.size < MAX_POLLED_WRITERS) this.#writers.add(node);
  }

  pollIfDue({ acceptors, proposers }: Pick<Placement, 'acceptors' | 'proposers'>): void {
    const now = this.context.now();
    if (!this.#isWanted || now - this.#polledAt < this.#intervalMs) return;
    const isFirst = now - this.#polledAt > ROUND_TRIP_TTL_MS;
    this.#intervalMs = isFirst ? FIRST_POLL_INTERVAL_MS : Math.min(2 * this.#intervalMs, POLL_INTERVAL_MS);
    this.#polledAt = now;
    for (const [node, { receivedAt }] of this.#reports) if (now - receivedAt > ROUND_TRIP_TTL_MS) this.#reports.delete(node);
    const polled = this.#writers.union(new Set(proposers));
    this.#writers.clear();
    this.#meter.ping('proposer', polled);
    this.#meter.ping('acceptor', new Set(acceptors).difference(polled));
  }

  onPong(pong: Pong, from: Address): void {
    this.#meter.onPong(pong, from);
    const msTo = new Map(pong.roundTrips.flatMap(({ node, ms }) => (ms >= 0 ? [[node, ms] as const] : [])));
    this.#reports.set(from.node, { msTo, receivedAt: this.context.now() });
  }

  #measuredBy(node: string, peer: string): number | undefined {
    return node === this.context.self.node ? this.#meter.msTo(peer) : this.#reports.get(node)?.msTo.get(peer);
  }
}
