import type { FastModeContext, PathLatencies } from './fast-mode-context.js';
import { pathLatenciesOf } from './path-latencies.js';

/** The estimate covers this many batches, however old they are. A limit in time would let each rare write change the path. */
const WINDOW_BATCHES = 64;
const ESTIMATE_TTL_MS = 20;
/** The time in ms after which the latencies of a proposer are computed again from the round trips. */
const LATENCIES_TTL_MS = 250;
/** The gain that opens the path, and the one that keeps it open: a share of the classic latency, and a time that outweighs the extra messages. */
const GAIN_TO_OPEN = { share: 0.1, ms: 2 };
const GAIN_TO_STAY_OPEN = { share: 0.02, ms: 1 };
/** The delay of a collision for each batch in it, and that of a new ballot, in round trips from the leader to a fast quorum. */
const COLLISION_ROUND_TRIPS = 2.5;
const BALLOT_ROUND_TRIPS = 2;
/** The number of batches that collide until the estimate closes a path that should not have opened. */
const COLLISIONS_PER_MISTAKE = 4;
/** The loss on the latest batches that closes the path, whatever the earlier ones have gained. Each further batch raises the cost of closing. */
const MAX_RECENT_LOSS_ROUND_TRIPS = 2 * BALLOT_ROUND_TRIPS;
/** The share of a write's latency in which a write of another node counts as concurrent. Writes that follow each other stay outside it. */
const CONCURRENT_SHARE = 0.9;

interface Batch {
  readonly origin: string;
  readonly sentAt: number;
  /** The number of collisions that its overlap with other batches predicts. It is known round trips before the measured one. */
  expectedCollisions: number;
  measuredCollisions: number;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Estimates the mean latency of the recent batches on both paths, and decides whether the fast path gains. (`RULES.md`, The estimate) */
export class GainEstimator {
  readonly #batches: Batch[] = [];
  readonly #latencies = new Map<string, PathLatencies>();
  #latenciesAt = Number.NEGATIVE_INFINITY;
  #estimatedAt = Number.NEGATIVE_INFINITY;
  #reason: string | undefined;

  constructor(private readonly group: FastModeContext) {}

  reasonToClose(now: number): string | undefined {
    if (now - this.#estimatedAt < ESTIMATE_TTL_MS) return this.#reason;
    this.#estimatedAt = now;
    if (now - this.#latenciesAt >= LATENCIES_TTL_MS) {
      this.#latenciesAt = now;
      this.#latencies.clear();
    }
    return (this.#reason = this.#estimate());
  }

  recordBatch(now: number, origin: string): void {
    const { node, roundTripMs, isOpen } = this.group;
    const knownDelayMs = (to: string): number => (Number.isFinite(roundTripMs(origin, to)) ? roundTripMs(origin, to) / 2 : 0);
    const batch: Batch = { origin, sentAt: now - knownDelayMs(node), expectedCollisions: 0, measuredCollisions: 0 };
    // Two proposals collide if neither reaches the other's node in time. A closed path shifts the writes, so only their overlap counts.
    for (const other of this.#batches) {
      if (other.origin === origin) continue;
      const { classicMs, fastMs } = this.#latenciesOf((other.sentAt < batch.sentAt ? other : batch).origin);
      const concurrentMs = CONCURRENT_SHARE * (isOpen ? fastMs : classicMs);
      if (Math.abs(batch.sentAt - other.sentAt) >= concurrentMs) continue;
      // A collision delays its loser, and at worst its winner too. The path opens only if it gains in the worst case.
      batch.expectedCollisions += (isOpen ? 1 : 2) * Math.min(1, knownDelayMs(other.origin) / concurrentMs);
    }
    if (this.#batches.push(batch) > WINDOW_BATCHES) this.#batches.shift();
  }

  /** Records that this many batches were delayed in one slot. */
  recordCollisions(count: number): void {
    const batch = this.#batches.at(-1);
    if (batch !== undefined) batch.measuredCollisions += count;
  }

  #latenciesOf(origin: string): PathLatencies {
    return this.#latencies.getOrInsertComputed(origin, () => pathLatenciesOf(this.group, origin));
  }

  /** Returns the highest loss that the fast path would have had on the batches from any one of them to the latest. */
  #recentLossMs(latencies: readonly PathLatencies[], fastQuorumMs: number): number {
    return latencies.reduce((lossMs, { classicMs, fastMs }, i) => {
      const collisionsMs = COLLISION_ROUND_TRIPS * fastQuorumMs * (this.#batches[i] as Batch).expectedCollisions;
      return Math.max(0, lossMs + fastMs + collisionsMs - classicMs);
    }, 0);
  }

  #estimate(): string | undefined {
    const { node, members, roundTripMs, quorumMs, isOpen, reportEstimate } = this.group;
    const isKnown = ({ classicMs, fastMs }: PathLatencies): boolean => Number.isFinite(classicMs + fastMs);
    // A client counts like a writer at the leader until its round trips are known.
    const ofBatches = this.#batches.map(({ origin }) => [this.#latenciesOf(origin)].find(isKnown) ?? this.#latenciesOf(node));
    const writes = ofBatches.length > 0 ? ofBatches : members.proposers.map((member) => this.#latenciesOf(member)).filter(isKnown);
    const fastQuorumMs = quorumMs('fast', (acceptor) => roundTripMs(node, acceptor));
    const collisions = Math.max(
      sum(this.#batches.map((batch) => batch.expectedCollisions)),
      sum(this.#batches.map((batch) => batch.measuredCollisions)),
    );
    const collisionsMs = COLLISION_ROUND_TRIPS * fastQuorumMs * collisions;
    const classicMs = sum(writes.map((write) => write.classicMs)) / writes.length;
    const aloneMs = sum(writes.map((write) => write.fastMs)) / writes.length;
    const fastMs = aloneMs + Math.min(collisionsMs / writes.length, COLLISION_ROUND_TRIPS * fastQuorumMs);
    reportEstimate({ classicMs, fastMs });
    if (!isKnown({ classicMs, fastMs })) return 'the round trips are unknown';
    const { share, ms } = isOpen ? GAIN_TO_STAY_OPEN : GAIN_TO_OPEN;
    const minGainMs = Math.max(share * classicMs, ms);
    if (classicMs - aloneMs < minGainMs) return 'it would not be faster';
    const isLosing = this.#recentLossMs(ofBatches, fastQuorumMs) > MAX_RECENT_LOSS_ROUND_TRIPS * fastQuorumMs;
    if (isLosing || classicMs - fastMs < minGainMs) return 'collisions would cost more than it saves';
    // The gain on the batches so far must pay for a mistake: the collisions that would reveal it, and the ballot that closes the path.
    const hasRivals = this.#batches.some(({ origin }) => origin !== this.#batches[0]?.origin);
    const mistakeMs = (BALLOT_ROUND_TRIPS + (hasRivals ? COLLISIONS_PER_MISTAKE * COLLISION_ROUND_TRIPS : 0)) * fastQuorumMs;
    const isProven = isOpen || (classicMs - fastMs) * ofBatches.length >= mistakeMs;
    return isProven ? undefined : 'too few writes show a gain';
  }
}
