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
/** The share of its latency by which a member may be slower on the fast path, and still count as losing nothing. */
const TIE_SHARE = 0.05;
/** The delay of a collision for each batch in it, and that of a new ballot, in round trips from the leader to a fast quorum. */
const COLLISION_ROUND_TRIPS = 2.5;
const BALLOT_ROUND_TRIPS = 2;
/** The number of batches that collide until the estimate closes a path that should not have opened. */
const COLLISIONS_PER_MISTAKE = 4;
/** The share of a write's latency in which a write of another node counts as concurrent. Writes that follow each other stay outside it. */
const CONCURRENT_SHARE = 0.9;

interface Batch {
  readonly origin: string;
  readonly sentAt: number;
  /** The number of collisions: measured if the path was open, and otherwise expected. */
  collisions: number;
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
    const batch: Batch = { origin, sentAt: now - knownDelayMs(node), collisions: 0 };
    // Two proposals collide if neither reaches the other's node in time. A closed path shifts the writes, so only their overlap counts.
    for (const other of isOpen ? [] : this.#batches) {
      if (other.origin === origin) continue;
      const concurrentMs = CONCURRENT_SHARE * this.#latenciesOf((other.sentAt < batch.sentAt ? other : batch).origin).classicMs;
      if (Math.abs(batch.sentAt - other.sentAt) >= concurrentMs) continue;
      const chance = Math.min(1, knownDelayMs(other.origin) / concurrentMs);
      batch.collisions += chance;
      other.collisions += chance;
    }
    if (this.#batches.push(batch) > WINDOW_BATCHES) this.#batches.shift();
  }

  /** Records that this many batches were delayed in one slot. */
  recordCollisions(count: number): void {
    const batch = this.#batches.at(-1);
    if (batch !== undefined) batch.collisions += count;
  }

  #latenciesOf(origin: string): PathLatencies {
    return this.#latencies.getOrInsertComputed(origin, () => pathLatenciesOf(this.group, origin));
  }

  #estimate(): string | undefined {
    const { node, members, roundTripMs, quorumMs, isOpen, reportEstimate } = this.group;
    const isKnown = ({ classicMs, fastMs }: PathLatencies): boolean => Number.isFinite(classicMs + fastMs);
    const ofMembers = members.proposers.map((member) => this.#latenciesOf(member)).filter(isKnown);
    // A client counts like a writer at the leader until its round trips are known.
    const ofBatches = this.#batches.map(({ origin }) => [this.#latenciesOf(origin)].find(isKnown) ?? this.#latenciesOf(node));
    // Where no member can lose, the path opens before the first write.
    const isRiskFree = ofMembers.every(({ classicMs, fastMs }) => fastMs <= (1 + TIE_SHARE) * classicMs);
    const countsMembers = ofBatches.length === 0 || (isRiskFree && ofBatches.length < WINDOW_BATCHES);
    const writes = countsMembers ? [...ofMembers, ...ofBatches] : ofBatches;
    const fastQuorumMs = quorumMs('fast', (acceptor) => roundTripMs(node, acceptor));
    const collisionsMs = COLLISION_ROUND_TRIPS * fastQuorumMs * sum(this.#batches.map(({ collisions }) => collisions));
    const classicMs = sum(writes.map((write) => write.classicMs)) / writes.length;
    const aloneMs = sum(writes.map((write) => write.fastMs)) / writes.length;
    const fastMs = aloneMs + Math.min(collisionsMs / writes.length, COLLISION_ROUND_TRIPS * fastQuorumMs);
    reportEstimate({ classicMs, fastMs });
    if (!isKnown({ classicMs, fastMs })) return 'the round trips are unknown';
    const { share, ms } = isOpen ? GAIN_TO_STAY_OPEN : GAIN_TO_OPEN;
    const minGainMs = Math.max(share * classicMs, ms);
    if (classicMs - aloneMs < minGainMs) return 'it would not be faster';
    if (classicMs - fastMs < minGainMs) return 'collisions would cost more than it saves';
    // The gain on the batches so far must pay for a mistake: the collisions that would reveal it, and the ballot that closes the path.
    const hasRivals = this.#batches.some(({ origin }) => origin !== this.#batches[0]?.origin);
    const mistakeMs = (BALLOT_ROUND_TRIPS + (hasRivals ? COLLISIONS_PER_MISTAKE * COLLISION_ROUND_TRIPS : 0)) * fastQuorumMs;
    const isProven = isOpen || isRiskFree || (classicMs - fastMs) * ofBatches.length >= mistakeMs;
    return isProven ? undefined : 'too few writes show a gain';
  }
}
