import type { NodeHeartbeat } from '../actor/actor.js';
import { aliveUntil } from '../cluster/failure-detector/failure-detector.js';
import type { FromThread, LivenessView } from './messages.js';
import type { PortBatcher } from './port-batcher.js';

/** Min interval in ms between a worker's reports that it is busy. */
const BUSY_REPORT_INTERVAL_MS = 100;

const EMPTY_LIVENESS_VIEW: LivenessView = {
  pulses: new Map(),
  busySince: undefined,
  lostAt: new Map(),
  lag: 0,
  slowSyncMs: new Map(),
  freeBytes: Number.POSITIVE_INFINITY,
};

/**
 * A worker thread's copy of what is known about other nodes' liveness. The failure detector runs in the main thread, which keeps this copy
 * up to date.
 */
export class PeerLivenessView {
  /** The last report of the main thread. */
  view = EMPTY_LIVENESS_VIEW;
  readonly #watched = new Set<string>();
  #reportedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly portBatcher: PortBatcher<FromThread>,
    private readonly now: () => number,
  ) {}

  /** Returns the last heartbeat received from a peer, and subscribes to its later ones; implements `ActorContext.lastHeartbeat`. */
  lastHeartbeat(node: string): NodeHeartbeat | undefined {
    if (!this.#watched.has(node)) {
      this.#watched.add(node);
      this.portBatcher.add('watched', node);
    }
    const last = this.view.pulses.get(node);
    if (last === undefined) return undefined;
    const [incarnation, at, extensionMs, isDrained] = last;
    return { incarnation, at: aliveUntil(at, extensionMs, this.view.busySince ?? this.now()), ...(isDrained && { isDrained }) };
  }

  /** Asks the main thread for fast failure detection, because this worker has work. Rate-limited; implements `ActorContext.watchNodes`. */
  watch(): void {
    const now = this.now();
    if (now - this.#reportedAt < BUSY_REPORT_INTERVAL_MS) return;
    this.#reportedAt = now;
    this.portBatcher.next.isBusy = true;
  }
}
