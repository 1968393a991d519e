import type { ActorContext } from '../actor/actor.js';

/** Max extension of a timeout due to this node's lag, in ms. */
const MAX_LAG_ALLOWANCE_MS = 500;

/**
 * Returns the extra time in ms that a lagging node waits for replies, which may be sitting in its own queue. It is capped below the full
 * lag, because a node that merely stalled, for however long, soon drains its queue.
 */
export const lagAllowanceMs = ({ lag }: Pick<ActorContext, 'lag'>): number => Math.min(lag?.() ?? 0, MAX_LAG_ALLOWANCE_MS);
