export const PROTOCOLS = ['multi-paxos', 'fast-paxos', 'epaxos'] as const;

export type ProtocolName = (typeof PROTOCOLS)[number];
