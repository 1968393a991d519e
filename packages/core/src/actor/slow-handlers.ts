import type { Address } from './address.js';
import type { Envelope } from './envelope.js';

/**
 * A message handler counts as slow if it runs longer than this, in ms. It then pays to send pending frames and start pending writes before
 * it runs.
 */
const SLOW_HANDLER_MS = 1;
/**
 * Points that one slow run adds to a message handler's slowness score, a saturating counter; a fast run subtracts 1. A single slow run,
 * such as one with a garbage collection, is too little to mark the handler as slow (`MIN_SLOW_SCORE`).
 */
const SLOW_RUN_SCORE = 2;
const MIN_SLOW_SCORE = 3;
const MAX_SCORE = 4;

/**
 * Predicts which message handlers of a node's actors are slow, from their recent run times. A slow handler blocks the event loop, so work
 * that other nodes wait for should start before it. Handlers take no virtual time, so none is slow in a simulation.
 */
export class SlowHandlers {
  /**
   * The slowness score of each message handler, by message kind and actor. Slow runs raise it and fast runs lower it; a score of 0 has no
   * entry. Rare kinds, such as those of the startup, keep their entries for long, so the first lookup is by kind.
   */
  readonly #scores = new Map<string, Map<Address, number>>();

  /** Predicts from recent run times whether `actor` will block the event loop for long when it handles a message of this kind. */
  isSlow(actor: Address, kind: string): boolean {
    return this.#scores.size > 0 && (this.#scores.get(kind)?.get(actor) ?? 0) >= MIN_SLOW_SCORE;
  }

  record({ to, message }: Envelope, ms: number): void {
    if (ms <= SLOW_HANDLER_MS && this.#scores.size === 0) return;
    let actors = this.#scores.get(message.kind);
    const score = actors?.get(to) ?? 0;
    if (ms > SLOW_HANDLER_MS) {
      if (actors === undefined) this.#scores.set(message.kind, (actors = new Map()));
      actors.set(to, Math.min(MAX_SCORE, score + SLOW_RUN_SCORE));
    } else if (score > 1) actors?.set(to, score - 1);
    else if (score === 1 && actors?.delete(to) && actors.size === 0) this.#scores.delete(message.kind);
  }
}
