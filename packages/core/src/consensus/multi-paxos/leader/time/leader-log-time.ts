import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { legacyText } from '../../../../status/legacy-message-parsing.js';
import { LogClock, MAX_LOG_TIME_SKEW_MS } from '../../../log-clock.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { ClusterClock } from './cluster-clock.js';

/** The clock with which an active leader timestamps its proposals. These timestamps (log time) are the time that the state machine sees. */
export class LeaderLogTime {
  readonly #clock: LogClock;
  #skewDirection: 'ahead' | 'behind' | undefined;

  /**
   * `last` is the latest timestamp in the log. `time` is where this clock starts: the estimate of the current log time that phase 1
   * produced.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly clusterClock: ClusterClock,
    last: number,
    time: number,
  ) {
    this.#clock = new LogClock(last, time, context.now());
  }

  /** Returns the current log time, to be used as the timestamp of a new entry. */
  stamp(): number {
    return this.clusterClock.stamp(this.#clock);
  }

  /** The offset in ms of log time from this node's wall clock; positive if log time is ahead. */
  get wallClockOffsetMs(): number {
    return this.stamp() - Math.floor(this.context.wallClock());
  }

  /** Steps log time forward to `wall`, a trusted wall-clock time. Returns the size of the step in ms. */
  stepForwardTo(wall: number): number {
    return this.#clock.stepForward(wall, this.context.now());
  }

  /** Checks log time against the wall clocks. Called on each heartbeat. */
  checkSkew(): void {
    this.#reportSkew(this.stamp() - this.clusterClock.time);
  }

  /**
   * Reports when log time deviates from the wall clocks, and when it is correct again.
   *
   * Log time may be ahead because of an earlier leader's wrong clock. It then never goes back, but runs slower until the clocks catch up.
   * It also appears to be ahead while the acceptors' clock readings arrive late.
   * It is behind if all clocks were set forward or all virtual machines were paused. It must not jump forward then, since everything would
   * expire if the clocks were wrong.
   */
  #reportSkew(ahead: number): void {
    const direction = ahead > MAX_LOG_TIME_SKEW_MS ? 'ahead' : ahead < -MAX_LOG_TIME_SKEW_MS ? 'behind' : undefined;
    if (direction === this.#skewDirection) return;
    this.#skewDirection = direction;
    if (direction === undefined) return emitEvent(this.effects, { event: 'log time right again' });
    const by = Math.round(Math.abs(ahead));
    const seconds = Math.round(by / 1000);
    const reason =
      direction === 'ahead'
        ? `log time is ${seconds} s ahead of the clocks, or appears so because messages are delayed: if a clock was wrong earlier, absolute deadlines expire early until the clocks catch up, in about ${8 * seconds} s`
        : `log time is ${seconds} s behind the clocks, as happens if clocks are set forward, or nodes are paused or stall: deadlines expire late until it has caught up, in about ${8 * seconds} s; if the clocks are correct and you cannot wait, ${legacyText.RESYNC_ADVICE}`;
    if (direction === 'ahead') emitEvent(this.effects, { event: 'log time ahead', by, reason });
    else emitEvent(this.effects, { event: 'log time behind', by, reason });
    logEvent(this.context.logger, `log time ${direction}`, reason);
  }
}
