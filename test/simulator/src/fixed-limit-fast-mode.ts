import { DefaultFastMode, type FastModeContext, type FastOptions } from '@synod/fast-paxos';
import { COLLISIONS_REASON } from '../../../packages/fast-paxos/dist/log/collision-rate.js';
import { LARGE_REASON, SLOW_REASON } from '../../../packages/fast-paxos/dist/log/default-fast-mode.js';
import { SlowQuorumDetector } from '../../../packages/fast-paxos/dist/log/slow-quorum-detector.js';
import { ContentionDetector } from './contention-detector.js';

/** A group in which the estimate always finds a gain, and measures no round trips. */
const FREE_FAST_PATH: FastModeContext = {
  node: 'leader',
  members: { proposers: ['leader'], leaders: ['leader'], acceptors: [], learners: ['leader'] },
  isOpen: true,
  roundTripMs: () => 0,
  quorumMs: (quorum) => (quorum === 'fast' ? 0 : 100),
  reportEstimate: () => {},
  needsDrafts: false,
  isConfirming: false,
};

/** The default policy with limits on contention and on the fast quorum's heartbeats instead of the estimate. It opens without a gain. */
export class FixedLimitFastMode extends DefaultFastMode {
  readonly #contention: ContentionDetector;
  readonly #heartbeats = new SlowQuorumDetector({ ratio: 1.35, marginMs: 3 });
  #fastQuorumMs = 0;

  constructor(options: FastOptions) {
    super(options, FREE_FAST_PATH);
    this.#contention = new ContentionDetector(options);
  }

  override reasonToClose(now: number): string | undefined {
    const reason = super.reasonToClose(now);
    if (reason === LARGE_REASON || super.awaitsVotes) return reason;
    if (this.#heartbeats.isSlow) return SLOW_REASON;
    return this.#contention.isContended(now) ? COLLISIONS_REASON : reason;
  }

  override decided(how: 'fast' | 'after a collision', losers = 0): void {
    super.decided(how, losers);
    this.#contention.recordLosers(losers);
  }

  override recordQuorumLatency(now: number, classicMs: number, fastMs: number): void {
    super.recordQuorumLatency(now, classicMs, classicMs);
    this.#fastQuorumMs = fastMs;
    this.#heartbeats.record(now, classicMs, fastMs);
  }

  override get awaitsVotes(): boolean {
    return super.awaitsVotes && !this.#heartbeats.isSlow;
  }

  override recordBatch(now: number, bytes: number, origin: string): void {
    super.recordBatch(now, bytes, origin);
    // Only a closed path needs an estimate of the losers. A proposer sees that a slot is taken after about one message delay.
    this.#contention.recordBatch(now, origin, this.reasonToClose(now) === undefined ? 0 : this.#fastQuorumMs / 2);
  }
}
