import type { Pulse } from '../../actor/actor.js';
import { livedAt } from '../pulses/heart.js';
import type { FromThread, Surroundings } from './messages.js';
import type { Parcel } from './parcel.js';

/** Min interval in ms between a worker's reports that it is busy. */
const SAYS_EVERY = 100;

const NOTHING: Surroundings = { pulses: new Map(), busySince: undefined, lostAt: new Map(), lag: 0, freeBytes: Number.POSITIVE_INFINITY };

/** A worker's view of other nodes' liveness. The node's failure detector runs in the main thread, and sends it updates. */
export class OtherNodes {
  #known = NOTHING;
  readonly #watched = new Set<string>();
  #saidAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly parcel: Parcel<FromThread>,
    private readonly now: () => number,
  ) {}

  told(known: Surroundings): void {
    this.#known = known;
  }

  /** Returns a peer's last sign of life, and subscribes to updates; implements `ActorContext.pulseOf`. */
  pulseOf(node: string): Pulse | undefined {
    if (!this.#watched.has(node)) {
      this.#watched.add(node);
      this.parcel.add('watched', node);
    }
    const last = this.#known.pulses.get(node);
    if (last === undefined) return undefined;
    const [life, at, stands] = last;
    return { life, at: livedAt(at, stands, this.#known.busySince ?? this.now()) };
  }

  /** Reports this worker as busy, with rate limiting; implements `ActorContext.watchNodes`. */
  watch(): void {
    const now = this.now();
    if (now - this.#saidAt < SAYS_EVERY) return;
    this.#saidAt = now;
    this.parcel.next.isBusy = true;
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
