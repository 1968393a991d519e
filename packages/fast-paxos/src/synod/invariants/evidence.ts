import { type AcceptorEvidence, synodEvidence } from '@synod/core/simulation';

/**
 * Describes the acceptors' messages and durable state to the invariants. They are as in the Synod protocol, but acceptors send to
 * coordinators instead of proposers, and to each other.
 */
export const evidence: AcceptorEvidence = { ...synodEvidence, hearers: ['coordinator', 'learner', 'acceptor'] };
