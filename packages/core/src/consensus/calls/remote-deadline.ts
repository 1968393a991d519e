/** A clock reading reported by another node. It is valid only for that node's incarnation `life`. */
export interface RemoteClock {
  readonly life: number;
  /** The reading in ms. */
  readonly clock: number;
  /** When the reading arrived, on this node's clock. */
  readonly at: number;
}

/** Max clock drift, as a fraction of the true rate in either direction. */
const MAX_CLOCK_DRIFT_RATIO = 0.05;

/** Clamps a time to a non-negative safe integer, because a deadline may be infinite, which a message cannot encode. */
const whole = (moment: number): number => Math.min(Math.max(0, Math.floor(moment)), Number.MAX_SAFE_INTEGER);

/** Returns this node's clock reading in the form used in messages. */
export const clockNow = ({ now }: { now(): number }): number =>
  // hear: no more than the clock of that life has shown
  whole(now());

/**
 * Translates a caller's `deadline` into the latest time, on the remote node's clock, at which that node may start the work. The remote node
 * cannot know how long the request was in transit. (`../../specification/calls/late-work-specification.ts`)
 */
export const remoteDeadline = ({ clock, at }: RemoteClock, deadline: number): number =>
  // send: for no longer than its caller waits
  whole(clock + (deadline - at) * (1 - 2 * MAX_CLOCK_DRIFT_RATIO));

/** Returns true if the reading is recent enough that the drift margin costs little of the time until the deadline. */
export const isFresh = ({ at }: RemoteClock, deadline: number, now: number): boolean => now - at <= deadline - now;
