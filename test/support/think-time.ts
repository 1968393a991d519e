import { byTier } from './tier.js';

const LATENCY_FACTOR = byTier(4, 0);
/** A call that has waited for an election must not suspend the load during the next step. */
const MAX_BACKOFF_MS = 1_500;

/**
 * Returns the pause of a background load after a call that began at `startedAt`, a value of `performance.now()`. It grows with the call's
 * latency. On a busy machine, a fixed rate would slow down the steps that the test waits for, and so prolong the load itself.
 */
export const thinkTimeMs = (minMs: number, startedAt: number): number =>
  minMs + Math.min(MAX_BACKOFF_MS, LATENCY_FACTOR * (performance.now() - startedAt));
