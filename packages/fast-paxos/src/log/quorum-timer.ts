import type { ActorContext } from '@synod/core/consensus';
import type { FastQuorumSystem } from '../quorums.js';
import type { FastMode } from './strategies.js';

interface TimedHeartbeat {
  readonly round: number;
  readonly sentAt: number;
  readonly replied: Set<string>;
  classicMs?: number;
  fastMs?: number;
}

/** Measures how long a classic and a fast quorum take to reply to a ballot's heartbeats, one at a time, and reports that to the policy. */
export class QuorumTimer {
  #timed: TimedHeartbeat | undefined;

  constructor(
    private readonly clock: Pick<ActorContext, 'now'>,
    private readonly quorum: FastQuorumSystem,
    private readonly fastMode: FastMode,
  ) {}

  onSent(round: number): void {
    this.#timed ??= { round, sentAt: this.clock.now(), replied: new Set() };
  }

  onAck(node: string, round: number): void {
    const timed = this.#timed;
    // A reply to a later heartbeat counts too, so that a lost message does not stop the measurements.
    if (timed === undefined || round < timed.round) return;
    const now = this.clock.now();
    timed.replied.add(node);
    // Either quorum may be complete first, because a custom fast quorum need not contain a classic one.
    if (this.quorum.isPhase2(timed.replied)) timed.classicMs ??= now - timed.sentAt;
    if (this.quorum.isFast(timed.replied)) timed.fastMs ??= now - timed.sentAt;
    if (timed.classicMs === undefined || timed.fastMs === undefined) return;
    this.#timed = undefined;
    this.fastMode.recordQuorumLatency?.(now, timed.classicMs, timed.fastMs);
  }
}
