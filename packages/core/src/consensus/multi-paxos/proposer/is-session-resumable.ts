import type { ActorContext } from '../../../actor/actor.js';
import type { MembershipView } from '../shared/membership-view.js';
import { isNodeAlive, lastHeartbeatOf } from '../shared/peer-liveness.js';
import { ReplicaProbes } from '../shared/replica-probes.js';

/** A heartbeat stays valid for a while, so one from before a lost connection does not count. */
const isReachable = (context: ActorContext, node: string): boolean => {
  const lostAt = context.lostAt?.(node);
  return isNodeAlive(context, node) && (lostAt === undefined || lostAt < (lastHeartbeatOf(context, node)?.at ?? lostAt));
};

/**
 * Returns true if an idle session can be used without reopening it through the log: the local replica has it and is far from evicting it,
 * and the leader and a quorum are alive. A wrong answer costs only an unknown outcome, because an evicted session executes nothing.
 */
export const isSessionResumable = (
  context: ActorContext,
  { acceptors, learners, quorum }: MembershipView,
  leader: string | undefined,
  session: number,
): boolean =>
  leader !== undefined &&
  isReachable(context, leader) &&
  quorum.isPhase2(new Set(acceptors.filter((node) => isReachable(context, node)))) &&
  learners.includes(context.self.node) &&
  context.shared?.(ReplicaProbes).keepsSession.get(context.address('learner'))?.(session) === true;
