import { synodEvidence } from '@synod/core/internal/simulation';
import type { AcceptorEvidence } from '@synod/core/simulation';

/**
 * Describes to the invariant checkers how to read promises and votes from the acceptors' messages and durable state. These are as in the
 * Synod protocol, but acceptors send to coordinators instead of proposers, and to each other.
 */
export const evidence: AcceptorEvidence = { ...synodEvidence, receiverRoles: ['coordinator', 'learner', 'acceptor'] };
