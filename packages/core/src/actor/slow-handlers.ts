import type { Address } from './address.js';
import type { Envelope } from './envelope.js';

/** A handler that runs longer than this, in ms, takes more time than sending a frame or starting a write before it. */
const SLOW_HANDLER_MS = 1;
/**
 * A saturating counter, as in a branch predictor: a slow run adds `SLOW_RUN_SCORE`, and a fast run subtracts 1. A single slow run, such as
 * a garbage collection, stays below `MIN_SLOW_SCORE`.
 */
const SLOW_RUN_SCORE = 2;
const MIN_SLOW_SCORE = 3;
const MAX_SCORE = 4;

/**
 * Predicts which message handlers of a node's actors are slow, from their recent run times. A slow handler blocks the event loop, so work
 * that other nodes wait for should start before it. Handlers take no virtual time, so none is slow in a simulation.
 */
export class SlowHandlers {
  /** Positive scores, by actor and message kind. */
  readonly #scores = new Map<Address, Map<string, number>>();

  /** Returns true if the actor will probably take long to handle a message of this kind. */
  isSlow(actor: Address, kind: string): boolean {
    return (this.#scores.get(actor)?.get(kind) ?? 0) >= MIN_SLOW_SCORE;
  }

  /** Records that the recipient took `ms` to handle the message. */
  record({ to, message }: Envelope, ms: number): void {
    let kinds = this.#scores.get(to);
    const score = kinds?.get(message.kind) ?? 0;
    if (ms > SLOW_HANDLER_MS) {
      if (kinds === undefined) this.#scores.set(to, (kinds = new Map()));
      kinds.set(message.kind, Math.min(MAX_SCORE, score + SLOW_RUN_SCORE));
    } else if (score > 1) kinds?.set(message.kind, score - 1);
    else if (score === 1 && kinds?.delete(message.kind) && kinds.size === 0) this.#scores.delete(to);
  }
}
