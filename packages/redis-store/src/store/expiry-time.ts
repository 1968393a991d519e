import { MAX_INT64, parseInteger } from './integers.js';
import { type Failure, NOT_AN_INTEGER } from './reply.js';

export interface TimeUnit {
  /** Milliseconds per unit. */
  readonly scale: 1 | 1000;
  readonly from: 'now' | 'epoch';
}

/**
 * Converts a command's expiry argument to an absolute time in ms, exactly as the first release did, so that old log entries keep their
 * results. Returns undefined if the result is not a safe integer.
 */
export const deadlineFrom = (amount: string, { scale, from }: TimeUnit, now: number): number | undefined | Failure => {
  const count = parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  const at = Number(count) * scale + (from === 'now' ? now : 0);
  return Number.isSafeInteger(at) ? at : undefined;
};

/**
 * Converts a command's expiry argument to an absolute time in ms on the replicated clock. Returns undefined beyond 64 bits, which is also
 * Redis's limit. Times are exact for 285,000 years, and later ones are clamped to that.
 */
export const wideDeadlineFrom = (amount: string, { scale, from }: TimeUnit, now: number): number | undefined | Failure => {
  const count = parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  const ms = BigInt(count) * BigInt(scale);
  const at = ms + (from === 'now' ? BigInt(now) : 0n);
  if (ms > MAX_INT64 || ms < -MAX_INT64 - 1n || at > MAX_INT64) return undefined;
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, Number(at)));
};
