import type { ConsensusSettings } from '../../../packages/redis-store/dist/config.js';
import { PROTOCOLS } from '../../../packages/redis-store/dist/protocol-name.js';

/** By what the nodes of a bench agree: a protocol, or one whose leaders have leases. */
export const BENCH_PROTOCOLS = [...PROTOCOLS, 'multi-paxos-leases'] as const;
export type BenchProtocol = (typeof BENCH_PROTOCOLS)[number];

export const agreementOf = (protocol: BenchProtocol): ConsensusSettings =>
  protocol === 'multi-paxos-leases' ? { protocol: 'multi-paxos', reads: 'lease' } : { protocol };
