/**
 * A clock reading reported by another node, used to express deadlines on that node's clock. It is valid only until that node restarts;
 * `incarnation` identifies its run.
 */
export interface RemoteClock {
  readonly incarnation: number;
  /** The other node's clock reading, in ms. */
  readonly clock: number;
  /** When the reading arrived, on this node's clock. */
  readonly at: number;
}

/** Max clock drift, as a fraction of the true rate in either direction. */
const MAX_CLOCK_DRIFT_RATIO = 0.05;

/** Clamps a time to a non-negative safe integer, because a deadline may be infinite, which a message cannot encode. */
export const clampTime = (time: number): number => Math.min(Math.max(0, Math.floor(time)), Number.MAX_SAFE_INTEGER);

/** Returns this node's clock reading in the form used in messages. */
export const clockNow = ({ now }: { now(): number }): number =>
  // Round the clock reading down, so that deadlines that other nodes derive from it are never later than intended.
  // Spec rule "hear: no more than the clock of that life has shown"
  clampTime(now());

/**
 * Translates a caller's `deadline` into the latest time, on the remote node's clock, at which that node may start the work. The remote node
 * cannot know how long the request was in transit. (`../../specification/calls/late-work-specification.ts`)
 */
export const remoteDeadline = ({ clock, at }: RemoteClock, deadline: number): number =>
  // Shorten the remaining time by the max drift of both clocks, so that the remote deadline never falls after the caller's.
  // Spec rule "send: for no longer than its caller waits"
  clampTime(clock + (deadline - at) * (1 - 2 * MAX_CLOCK_DRIFT_RATIO));

/**
 * Returns true if another node's clock reading is recent enough for `remoteDeadline`: no older than the time left until `deadline`. The
 * margin for clock drift grows with the reading's age.
 */
export const isFresh = ({ at }: RemoteClock, deadline: number, now: number): boolean => now - at <= deadline - now;
