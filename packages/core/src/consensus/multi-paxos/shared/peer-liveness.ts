import type { ActorContext, NodeHeartbeat } from '../../../actor/actor.js';

/** Time in ms for which a node heartbeat shows that its node is alive. Counted from `NodeHeartbeat.at`, which allows for announced pauses. */
const NODE_HEARTBEAT_TTL_MS = 350;

export type HeartbeatContext = Pick<ActorContext, 'now' | 'lastHeartbeat'>;
type LivenessContext = HeartbeatContext & Pick<ActorContext, 'self'>;

export const lastHeartbeatOf = (context: HeartbeatContext, node: string): NodeHeartbeat | undefined => context.lastHeartbeat?.(node);

export const hasNodeHeartbeats = (context: HeartbeatContext): boolean => context.lastHeartbeat !== undefined;

export const isNodeAlive = (context: LivenessContext, node: string): boolean =>
  node === context.self.node || context.now() - (lastHeartbeatOf(context, node)?.at ?? Number.NEGATIVE_INFINITY) < NODE_HEARTBEAT_TTL_MS;

/** Returns true if the node's heartbeats have stopped. Clients receive none, so their peers never count as down. */
export const isKnownDown = (context: LivenessContext, node: string): boolean =>
  lastHeartbeatOf(context, node) !== undefined && !isNodeAlive(context, node);

/** Returns the nodes that are not known to be down. If that leaves none, this node may be the one that is cut off, so it returns all. */
export const withoutDownNodes = (context: LivenessContext, nodes: readonly string[]): readonly string[] => {
  const remaining = nodes.filter((node) => !isKnownDown(context, node));
  return remaining.length > 0 ? remaining : nodes;
};

/**
 * Like `withoutDownNodes`, but may return none. If this node is one of `nodes` and receives the heartbeats of another, it also leaves out
 * the nodes that have sent none since it started.
 */
export const withoutUnreachableNodes = (context: LivenessContext, nodes: readonly string[]): readonly string[] => {
  const { node: self } = context.self;
  const expectsHeartbeats = nodes.includes(self) && nodes.some((node) => node !== self && isNodeAlive(context, node));
  return nodes.filter((node) => (expectsHeartbeats ? isNodeAlive(context, node) : !isKnownDown(context, node)));
};
