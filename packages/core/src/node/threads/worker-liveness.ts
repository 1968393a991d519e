import type { NodeHeartbeat } from '../../actor/actor.js';
import { aliveUntil } from '../failure-detector/failure-detector.js';
import type { FromThread, LivenessView } from './messages.js';
import type { PortBatcher } from './port-batcher.js';

/** Min interval in ms between a worker's reports that it is busy. */
const BUSY_REPORT_INTERVAL_MS = 100;

const EMPTY_LIVENESS_VIEW: LivenessView = {
  pulses: new Map(),
  busySince: undefined,
  lostAt: new Map(),
  lag: 0,
  freeBytes: Number.POSITIVE_INFINITY,
};

/** A worker's view of other nodes' liveness. The node's failure detector runs in the main thread, and sends it updates. */
export class WorkerLiveness {
  #known = EMPTY_LIVENESS_VIEW;
  readonly #watched = new Set<string>();
  #saidAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly portBatcher: PortBatcher<FromThread>,
    private readonly now: () => number,
  ) {}

  told(known: LivenessView): void {
    this.#known = known;
  }

  /** Returns a peer's last sign of life, and subscribes to updates; implements `ActorContext.pulseOf`. */
  pulseOf(node: string): NodeHeartbeat | undefined {
    if (!this.#watched.has(node)) {
      this.#watched.add(node);
      this.portBatcher.add('watched', node);
    }
    const last = this.#known.pulses.get(node);
    if (last === undefined) return undefined;
    const [life, at, stands] = last;
    return { life, at: aliveUntil(at, stands, this.#known.busySince ?? this.now()) };
  }

  /** Reports this worker as busy, with rate limiting; implements `ActorContext.watchNodes`. */
  watch(): void {
    const now = this.now();
    if (now - this.#saidAt < BUSY_REPORT_INTERVAL_MS) return;
    this.#saidAt = now;
    this.portBatcher.next.isBusy = true;
  }

  lostAt(node: string): number | undefined {
    return this.#known.lostAt.get(node);
  }

  get lag(): number {
    return this.#known.lag;
  }

  get freeBytes(): number {
    return this.#known.freeBytes;
  }
}
