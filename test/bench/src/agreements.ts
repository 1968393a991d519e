import type { ConsensusSettings } from '../../../packages/redis-store/dist/config.js';
import { PROTOCOLS } from '../../../packages/redis-store/dist/protocol-name.js';

/** The protocol of a benchmark's nodes, optionally with leader leases. */
export const BENCH_PROTOCOLS = [...PROTOCOLS, 'multi-paxos-leases'] as const;
export type BenchProtocol = (typeof BENCH_PROTOCOLS)[number];

export const agreementOf = (protocol: BenchProtocol): ConsensusSettings =>
  protocol === 'multi-paxos-leases' ? { protocol: 'multi-paxos', reads: 'lease' } : { protocol };
