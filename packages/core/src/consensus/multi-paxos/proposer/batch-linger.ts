import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { MultiPaxosMessage } from '../messages.js';

/** Delaying a batch pays off only with at least this many concurrent callers. */
const MIN_CONCURRENT_CALLERS = 8;
/** Decay factor applied to the estimate of concurrent callers at each check. */
const CALLER_DECAY_FACTOR = 0.98;
/** Max linger time in ms. */
const MAX_LINGER_MS = 5;
/** A batch is sent immediately once this fraction of the concurrent callers is queued. */
const FLUSH_CALLER_FRACTION = 0.8;
/** Max time in ms to keep lingering once as many commands are queued as are in flight. */
const FINAL_LINGER_MS = 1;
/** A batch of this many commands is large enough to skip the final short linger. */
const LARGE_BATCH_COMMANDS = 32;

/**
 * Adaptive batching delay (linger). While many commands are in flight, new ones wait until the former finish or equally many are queued,
 * because a large batch costs each node little more than a small one. They then wait a moment longer, since callers that were answered
 * together resubmit one after another. There is no delay under light load, and the delay is capped when responses are slow.
 */
export class BatchLinger {
  #sentAt = Number.NEGATIVE_INFINITY;
  /** The time since which at least as many commands are queued as are in flight. */
  #evenSince: number | undefined;
  #wakesAt = Number.POSITIVE_INFINITY;
  /** Decaying estimate of the recent number of concurrent callers. */
  #callers = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
  ) {}

  /** True if the `queued` commands should linger, given `underWay` commands in flight. */
  waits(queued: number, underWay: number): boolean {
    this.#callers = Math.max(queued + underWay, CALLER_DECAY_FACTOR * this.#callers);
    if (this.#callers < MIN_CONCURRENT_CALLERS || queued >= FLUSH_CALLER_FRACTION * this.#callers) return false;
    const isEven = queued >= underWay;
    if (isEven && queued >= LARGE_BATCH_COMMANDS) return false;
    const now = this.context.now();
    if (isEven) this.#evenSince ??= now;
    const until = Math.min(this.#sentAt + MAX_LINGER_MS, (this.#evenSince ?? Number.POSITIVE_INFINITY) + FINAL_LINGER_MS);
    if (until <= now) return false;
    if (until < this.#wakesAt) {
      this.#wakesAt = until;
      this.effects.startTimer('gather', until - now, { kind: 'gatherTimer' });
    }
    return true;
  }

  /** Records that the linger timer fired. It may have fired slightly early, so `waits` must be able to start it again. */
  timer(): void {
    this.#wakesAt = Number.POSITIVE_INFINITY;
  }

  sent(): void {
    this.#evenSince = undefined;
    this.#sentAt = this.context.now();
  }
}
