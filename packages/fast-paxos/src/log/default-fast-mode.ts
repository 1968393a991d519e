import { ConfigurationError } from '@synod/core';
import { COLLISIONS_REASON, CollisionRate } from './collision-rate.js';
import type { FastModeContext } from './fast-mode-context.js';
import { GainEstimator } from './gain-estimator.js';
import { FAST_DEFAULTS, type FastOptions } from './options.js';
import type { QuorumLatency } from './quorum-timer.js';
import { SlowQuorumDetector } from './slow-quorum-detector.js';

/** How long a large batch keeps the fast path closed. */
const LARGE_BATCH_HOLD_MS = 10_000;
/** The weight of the latest recovery in `#timeoutShare`. */
const RECOVERY_WEIGHT = 1 / 4;
export const LARGE_REASON = 'batches are large';
export const SLOW_REASON = 'the fast quorum is slow';
const TIMEOUTS_REASON = 'too many fast rounds time out';

/**
 * The default `FastMode`. It opens the fast path only while it estimates a gain for the nodes that are writing, and closes it while too
 * many slots need recovery, a disk is slow, or batches are large. To add a reason, extend it and override `reasonToClose`.
 */
export class DefaultFastMode extends CollisionRate {
  readonly #largeBatchBytes: number;
  readonly #gain: GainEstimator;
  /** The estimate covers slow links, but only votes wait for a disk. */
  readonly #votes = new SlowQuorumDetector();
  #expectedQuorumMs = 0;
  #largeBatchAt = Number.NEGATIVE_INFINITY;
  /** The share of recent recoveries in which no other entry competed for the slot, so that votes were late or missing. */
  #timeoutShare = 0;
  #wasClosedBySlowVotes = false;

  /** Takes the two arguments that `fastMode` passes to its function. Throws `ConfigurationError` (`BAD_OPTION`) without them. */
  constructor(options: FastOptions, group: FastModeContext) {
    super(options);
    if (typeof options?.holdOff !== 'number' || typeof group?.roundTripMs !== 'function')
      throw new ConfigurationError(
        'BAD_OPTION',
        'DefaultFastMode lacks its options or its group. Pass on both, as in fastMode((options, group) => new DefaultFastMode(options, group))',
      );
    this.#largeBatchBytes = options.largeBatchBytes ?? FAST_DEFAULTS.largeBatchBytes;
    this.#gain = new GainEstimator(group);
  }

  override reasonToClose(now: number): string | undefined {
    const withoutGain = this.#gain.reasonToClose(now);
    if (now - this.#largeBatchAt < LARGE_BATCH_HOLD_MS) return LARGE_REASON;
    if (withoutGain !== undefined) return withoutGain;
    if (this.#votes.isSlow) return SLOW_REASON;
    const reason = super.reasonToClose(now);
    // If a proposer's link to an acceptor is slow or cut, classic votes are quick again, and only the backoff keeps the path closed.
    if (reason !== COLLISIONS_REASON && (reason === undefined || !this.#wasClosedBySlowVotes)) return reason;
    if (this.#timeoutShare > 0.5) return TIMEOUTS_REASON;
    return reason === COLLISIONS_REASON ? reason : SLOW_REASON;
  }

  /** @internal */
  protected override get mayResetBackoff(): boolean {
    return !this.#votes.isLastSampleSlow;
  }

  override decided(how: 'fast' | 'after a collision', losers = 0): void {
    super.decided(how);
    this.#gain.recordCollisions(losers + Number(how !== 'fast'));
    if (how !== 'fast') this.#timeoutShare += RECOVERY_WEIGHT * (Number(losers === 0) - this.#timeoutShare);
  }

  override closed(now: number): void {
    super.closed(now);
    this.#wasClosedBySlowVotes = this.#votes.isSlow;
  }

  recordQuorumLatency(_now: number, classicMs: number, fastMs: number): void {
    // The estimate covers the distance of the fast quorum, so its votes are then compared with its own heartbeats.
    this.#expectedQuorumMs = Math.max(classicMs, fastMs);
  }

  /** @internal */
  recordVoteLatency(now: number, { firstMs, classicMs, fastMs }: QuorumLatency): void {
    // Votes for a direct proposal have a head start, as the proposer's own node needs no round trip. Through the leader, the slot would
    // take at least a heartbeat's round trip and one sync, for which the first vote stands.
    this.#votes.record(now, Math.max(classicMs, this.#expectedQuorumMs + firstMs), fastMs);
  }

  /** @internal */
  get awaitsVotes(): boolean {
    return this.#votes.isSlow;
  }

  recordBatch(now: number, bytes: number, origin: string): void {
    if (bytes >= this.#largeBatchBytes) this.#largeBatchAt = now;
    this.#gain.recordBatch(now, origin);
  }
}
