import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';

/** Delaying a batch pays off only with at least this many concurrent callers. */
const MIN_CONCURRENT_CALLERS = 8;
/**
 * Factor by which the estimated number of concurrent callers shrinks at each decision whether to delay a batch, so that past peaks fade.
 */
const CALLER_DECAY_FACTOR = 0.98;
/** Max time in ms, counted from the previous batch, for which new commands are held back to form a larger batch. */
const MAX_LINGER_MS = 5;
/** Commands are no longer held back for batching once their number reaches this fraction of the estimated concurrent callers. */
const FLUSH_CALLER_FRACTION = 0.8;
/** Max time in ms to keep delaying a batch once as many commands are queued as are in flight. */
const FINAL_LINGER_MS = 1;
/** A batch with at least this many commands is sent without further delay once as many commands are queued as are in flight. */
const LARGE_BATCH_COMMANDS = 32;

/**
 * Adaptive batching delay (linger). While many commands are in flight, new commands wait until those finish or until as many are queued as
 * are in flight, because a large batch costs each node little more than a small one. The new commands then wait a moment longer, since
 * callers that were answered together resubmit one after another. There is no delay under light load, and the delay is capped when
 * responses are slow.
 */
export class BatchLinger {
  #sentAt = Number.NEGATIVE_INFINITY;
  /** When the number of queued commands reached the number in flight. From then on, the batch is delayed by at most `FINAL_LINGER_MS`. */
  #evenSince: number | undefined;
  #timerDeadline = Number.POSITIVE_INFINITY;
  /** Decaying estimate of the recent number of concurrent callers. */
  #callers = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
  ) {}

  /** True if the `queued` commands should linger, given `inFlight` commands in flight. */
  shouldLinger(queued: number, inFlight: number): boolean {
    this.#callers = Math.max(queued + inFlight, CALLER_DECAY_FACTOR * this.#callers);
    if (this.#callers < MIN_CONCURRENT_CALLERS || queued >= FLUSH_CALLER_FRACTION * this.#callers) return false;
    const isEven = queued >= inFlight;
    if (isEven && queued >= LARGE_BATCH_COMMANDS) return false;
    const now = this.context.now();
    if (isEven) this.#evenSince ??= now;
    const until = Math.min(this.#sentAt + MAX_LINGER_MS, (this.#evenSince ?? Number.POSITIVE_INFINITY) + FINAL_LINGER_MS);
    if (until <= now) return false;
    if (until < this.#timerDeadline) {
      this.#timerDeadline = until;
      this.effects.startTimer('gather', until - now, { kind: Kind.lingerTimer });
    }
    return true;
  }

  /** Records that the linger timer fired. It may have fired slightly early, so `shouldLinger` must be able to start it again. */
  onTimer(): void {
    this.#timerDeadline = Number.POSITIVE_INFINITY;
  }

  onBatchSent(): void {
    this.#evenSince = undefined;
    this.#sentAt = this.context.now();
  }
}
