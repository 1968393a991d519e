import type { Delay } from './delay-distributions.js';
import type { LayeredValue } from './layered-value.js';
import type { LinkQueue } from './link-queue.js';

/** The delay and fault rates of the network. Probabilities are per mille. */
export interface NetworkConditions {
  /** The latency of a frame. Frames on a link arrive in order, unless they are reordered or duplicated. */
  readonly delay: Delay;
  /** The latency added to the normal `delay` of a frame that the network reorders or duplicates. */
  readonly late: Delay;
  readonly loss: number;
  readonly duplication: number;
  readonly reordering: number;
}

/** The state of one directed link. */
export interface Link {
  readonly conditions: LayeredValue<NetworkConditions>;
  /** The number of active cuts on the link. */
  cuts: number;
  /** The number of frames in flight. */
  queued: number;
  /** The frames that have not left yet, if the bandwidth is limited. */
  sendQueue?: LinkQueue;
  /** The arrival time in µs of the last in-order frame. */
  lastArrival: number;
  /**
   * Quotas on how many more frames may pass on this link. There is at most one quota for all frames, and one for each filter on message
   * kind and role.
   */
  gates: readonly FrameLimit[];
}

/** The policy for a link's frames once the allowed number has passed: they are lost or held. */
export type HoldPolicy = 'lost' | 'held';

/** A message filter: matches messages of one kind, or messages that one role sends or receives. */
export interface MessageFilter {
  readonly kind?: string | undefined;
  readonly role?: string | undefined;
}

/** Limits the frames that contain a matching message. With an empty filter, it applies to all frames. */
export interface FrameLimit extends MessageFilter {
  /** The number of frames that may still pass. */
  passes: number;
  readonly beyond: HoldPolicy;
}
