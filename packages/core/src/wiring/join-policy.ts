import type { Container, ServiceIdentifier } from 'inversify';

/** How a leader treats a new node that adds itself: it accepts it, accepts it with a warning, or refuses it. */
export type JoinPolicy = 'accept' | 'warn' | 'refuse';

export const AUTO_JOIN = Symbol.for('@synod/core/auto-join') as ServiceIdentifier<true>;
export const REFUSE_AUTO_JOIN = Symbol.for('@synod/core/refuse-auto-join') as ServiceIdentifier<true>;
/** Bound in the container of each group, also in worker threads, which lack the node's parts. */
export const JOIN_POLICY = Symbol.for('@synod/core/join-policy') as ServiceIdentifier<JoinPolicy>;

export const joinPolicyOf = (node: Container): JoinPolicy => {
  if (node.isBound(REFUSE_AUTO_JOIN)) return 'refuse';
  return node.isBound(AUTO_JOIN) ? 'accept' : 'warn';
};
