import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { type LogClock, lowerMedian, MAX_LOG_TIME_SKEW_MS, majorityRange, uptimeOf } from '../../../log-clock.js';
import type { Placement } from '../../shared/role-placement.js';
import type { Peer, PeerTable } from '../peers/peer-table.js';

/** Time in ms for which a clock reading is valid. After that, the clock may have been adjusted. */
const CLOCK_READING_TTL_MS = 5000;
/** Time in ms to wait for the clock readings of all acceptors, after which those of a majority suffice. */
const MAJORITY_SUFFICES_AFTER_MS = 500;

type PeerInfo = NonNullable<Peer['nodeInfo']>;
const clocksOf = (readings: readonly PeerInfo[]): readonly number[] => readings.map(({ clock }) => clock);

/** Combines the acceptors' wall clocks at a leader, so that one wrong clock is outvoted, and reports clock skew. */
export class ClusterClock {
  /** The cluster's wall-clock time minus this node's uptime; undefined while too few acceptors have responded. */
  #offset: number | undefined;
  /** The range of such offsets outside which a majority of all acceptors' clocks agrees that log time is wrong. */
  #minOffset = Number.NEGATIVE_INFINITY;
  #maxOffset = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects,
    private readonly placement: Pick<Placement, 'acceptors'>,
    private readonly peers: PeerTable,
  ) {}

  /**
   * The cluster's wall-clock time in ms since the Unix epoch: the lower median of the acceptors' clocks. Falls back to this node's clock
   * until a majority has responded, regardless of the quorum system.
   */
  get time(): number {
    return this.#offset === undefined ? this.context.wallClock() : this.#offset + uptimeOf(this.context);
  }

  /** Returns the time of `clock`, after slewing it toward the wall clocks. */
  stamp(clock: LogClock): number {
    const now = this.context.now();
    const uptime = now + (this.context.suspendedTime?.totalMs() ?? 0);
    const wall = this.#offset === undefined ? this.context.wallClock() : this.#offset + uptime;
    return clock.stamp(wall, now, this.#minOffset + uptime, this.#maxOffset + uptime);
  }

  /**
   * Returns the wall-clock time based only on readings received since `at`. Undefined until all acceptors have responded or, after `MAJORITY_SUFFICES_AFTER_MS`
   * ms, a majority.
   */
  timeSince(at: number): number | undefined {
    const now = this.context.now();
    const readings = this.#readingsSince(at);
    const clock =
      readings.length === this.placement.acceptors.length || now - at >= MAJORITY_SUFFICES_AFTER_MS ? this.#medianOf(readings) : undefined;
    return clock === undefined ? undefined : clock + uptimeOf(this.context);
  }

  /** Recomputes the time and checks for skew after node `by` has reported its clock. */
  onClockReport(by: string): void {
    if (!this.placement.acceptors.includes(by)) return;
    const readings = this.#readingsSince(this.context.now() - CLOCK_READING_TTL_MS);
    const median = this.#medianOf(readings);
    if (median === undefined) return;
    this.#offset = median;
    // A delayed reading makes its clock appear to be behind, and must not slow log time down.
    const prompt = readings.filter(({ isPrompt }) => isPrompt);
    const { length } = this.placement.acceptors;
    this.#minOffset = majorityRange(clocksOf(readings), length)?.[0] ?? this.#minOffset;
    this.#maxOffset = majorityRange(clocksOf(prompt), length)?.[1] ?? Math.max(median, this.#maxOffset);
    if (prompt.length < readings.length) return;
    for (const node of this.placement.acceptors) this.#checkSkew(node, (this.#recentReading(node)?.clock ?? median) - median);
  }

  #recentReading(node: string): PeerInfo | undefined {
    const { nodeInfo } = this.peers.of(node);
    return nodeInfo !== undefined && nodeInfo.at >= this.context.now() - CLOCK_READING_TTL_MS ? nodeInfo : undefined;
  }

  #readingsSince(at: number): readonly PeerInfo[] {
    return this.placement.acceptors.flatMap((node) => this.peers.of(node).nodeInfo ?? []).filter((facts) => facts.at >= at);
  }

  /** Returns the lower median of the readings; undefined unless they come from a majority of the acceptors. */
  #medianOf(readings: readonly PeerInfo[]): number | undefined {
    return 2 * readings.length > this.placement.acceptors.length ? lowerMedian(clocksOf(readings)) : undefined;
  }

  /** Emits one event when a node's clock becomes wrong, and one when it is correct again. */
  #checkSkew(node: string, by: number): void {
    const peer = this.peers.of(node);
    const isOff = Math.abs(by) >= MAX_LOG_TIME_SKEW_MS;
    if (isOff === (peer.isClockSkewed ?? false)) return;
    peer.isClockSkewed = isOff;
    if (!isOff) return emitEvent(this.effects, { event: 'clock right again', node });
    const seconds = Math.round(Math.abs(by) / 1000);
    const reason = `the clock of node ${node} is ${seconds} s ${by > 0 ? 'ahead of' : 'behind'} the clocks of the other nodes. Correct it`;
    emitEvent(this.effects, { event: 'clock off', node, by: Math.round(by), reason });
    logEvent(this.context.logger, 'clock off', reason);
  }
}
