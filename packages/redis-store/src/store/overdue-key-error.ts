/**
 * How to handle an expired key that a command finds before it has been removed:
 * - `ignore`: treat it as absent. Log time only moves forward, so the key is also absent for all later commands.
 * - `remove`: delete it. Commands carry times from different clocks, so the key could otherwise reappear.
 * - `stop`: throw `OverdueKeyError`. This replaces `remove` for queries, which must not change the state.
 */
export interface OverdueKeyPolicy {
  action: 'ignore' | 'remove' | 'stop';
}

/** Thrown when a query finds a key past its deadline. Only a replicated command can decide whether the key has expired. */
export class OverdueKeyError extends Error {}
