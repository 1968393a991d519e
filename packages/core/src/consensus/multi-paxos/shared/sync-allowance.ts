import type { ActorContext } from '../../../actor/actor.js';
import { type HeartbeatContext, isNodeAlive } from './peer-liveness.js';

/** Max number of syncs for which a reply waits: the one in progress, and then the one with the sender's own record. */
const SYNCS_PER_REPLY = 2;

export type SyncContext = HeartbeatContext & Pick<ActorContext, 'self' | 'slowSyncMs'>;

/** Returns the time in ms for which a node's disk may hold back a reply, up to `maxMs`; 0 if that disk is healthy or the node is down. */
export const syncAllowanceMs = (context: SyncContext, node: string, maxMs = Number.POSITIVE_INFINITY): number => {
  const syncMs = context.slowSyncMs?.(node) ?? 0;
  return syncMs > 0 && isNodeAlive(context, node) ? Math.min(SYNCS_PER_REPLY * syncMs, maxMs) : 0;
};

/** Returns the least allowance that suffices for a quorum among `nodes`, or 0 if they contain no quorum. */
export const quorumAllowanceMs = (
  nodes: readonly string[],
  allowanceMsOf: (node: string) => number,
  isQuorum: (nodes: ReadonlySet<string>) => boolean,
): number => {
  const fastest = new Set<string>();
  for (const node of [...nodes].sort((a, b) => allowanceMsOf(a) - allowanceMsOf(b)))
    if (isQuorum(fastest.add(node))) return allowanceMsOf(node);
  return 0;
};
