import type { NodeMessage } from './feed-messages.js';

/** Max time in ms by which a status may arrive later than the fastest one did. */
const MAX_DELAY_MS = 2_000;

/** Detects statuses of one connection that were queued on their way, as while the page's script is paused. It needs no synchronized clocks. */
export class DelayDetector {
  #minTransitMs = Number.POSITIVE_INFINITY;
  readonly #nodes = new Set<string>();

  isDelayed(message: NodeMessage, now: number): boolean {
    const transitMs = now - message.answered;
    if (transitMs < this.#minTransitMs) this.#minTransitMs = transitMs;
    // A connection starts with each node's last status, however old that is.
    const isFirst = !this.#nodes.has(message.node);
    this.#nodes.add(message.node);
    return !isFirst && transitMs - this.#minTransitMs > MAX_DELAY_MS;
  }
}
