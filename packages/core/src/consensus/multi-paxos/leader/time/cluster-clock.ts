import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { emitEvent, logEvent } from '../../../../status/events.js';
import { lowerMedian } from '../../../log-clock.js';
import type { Placement } from '../../shared/role-placement.js';
import type { Peer, PeerTable } from '../peers/peer-table.js';

/** Time in ms for which a clock reading is valid. After that, the clock may have been adjusted. */
const CLOCK_READING_TTL_MS = 5000;
/** Time in ms to wait for the clock readings of all acceptors, after which those of a majority suffice. */
const MAJORITY_SUFFICES_AFTER_MS = 500;
/** Clock skew in ms at which a node's clock is reported as wrong. */
export const SKEW_WARNING_MS = 2000;

type PeerInfo = NonNullable<Peer['nodeInfo']>;

/** Combines the acceptors' wall clocks at a leader, so that one wrong clock is outvoted, and reports clock skew. */
export class ClusterClock {
  /** The cluster's wall-clock time minus this node's monotonic clock; undefined while too few acceptors have responded. */
  #offset: number | undefined;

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
    return this.#offset === undefined ? this.context.wallClock() : this.#offset + this.context.now();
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
    return clock === undefined ? undefined : clock + now;
  }

  /** Recomputes the time and checks for skew after node `by` has reported its clock. */
  onClockReport(by: string): void {
    if (!this.placement.acceptors.includes(by)) return;
    const readings = this.#readingsSince(this.context.now() - CLOCK_READING_TTL_MS);
    const median = this.#medianOf(readings);
    if (median === undefined) return;
    this.#offset = median;
    if (!readings.every(({ isPrompt }) => isPrompt)) return;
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
    return 2 * readings.length > this.placement.acceptors.length ? lowerMedian(readings.map(({ clock }) => clock)) : undefined;
  }

  /** Emits one event when a node's clock becomes wrong, and one when it is correct again. */
  #checkSkew(node: string, by: number): void {
    const peer = this.peers.of(node);
    const isOff = Math.abs(by) >= SKEW_WARNING_MS;
    if (isOff === (peer.isClockSkewed ?? false)) return;
    peer.isClockSkewed = isOff;
    if (!isOff) return emitEvent(this.effects, { event: 'clock right again', node });
    const seconds = Math.round(Math.abs(by) / 1000);
    const reason = `the clock of node ${node} is ${seconds} s ${by > 0 ? 'ahead of' : 'behind'} the clocks of the other nodes. Correct it`;
    emitEvent(this.effects, { event: 'clock off', node, by: Math.round(by), reason });
    logEvent(this.context.logger, 'clock off', reason);
  }
}
