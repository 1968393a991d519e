/**
 * The ports of three nodes that are started together. Redis ports start at `first`, peer ports 100 above it, ports for client nodes 200
 * above, and admin ports 300 above.
 */
export interface PortRange {
  readonly redis: readonly number[];
  /** Unused with NATS. */
  readonly peers: readonly number[];
  /** The ZeroMQ ports for client nodes (Synod nodes that only submit commands). Over TCP, client nodes use the peer ports. */
  readonly clients: readonly number[];
  readonly operators: readonly number[];
}

/** The default Redis port of a local cluster's first node. The cluster's other ports are derived from it. */
export const DEFAULT_FIRST_PORT = 7001;

export const portsFrom = (first: number): PortRange => {
  const three = (from: number): readonly number[] => [from, from + 1, from + 2];
  return { redis: three(first), peers: three(first + 100), clients: three(first + 200), operators: three(first + 300) };
};
