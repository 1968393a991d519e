import type { TransportName } from '../config.js';

/** Ports of 127.0.0.1 for the nodes a, b and c. */
export interface Ports {
  /** The ports for Redis clients. If absent, none are served. */
  readonly redis?: readonly number[];
  /** The ports for peers. Unused with NATS. */
  readonly peers: readonly number[];
  /** The ports for client nodes over ZeroMQ. Over TCP, client nodes use the peer ports. */
  readonly clients?: readonly number[];
  /** The admin ports. */
  readonly operators?: readonly number[];
}

/** Returns the `nodes` section of a configuration for three nodes on this machine. */
export const threeNodes = (transport: TransportName, { redis, peers, clients, operators }: Ports): readonly object[] =>
  ['a', 'b', 'c'].map((id, i) => ({
    id,
    ...(redis !== undefined && { redis: `127.0.0.1:${redis[i]}` }),
    ...(transport !== 'nats' && { address: `tcp://127.0.0.1:${peers[i]}` }),
    ...(transport === 'zmq' && clients !== undefined && { client: `tcp://127.0.0.1:${clients[i]}` }),
    ...(operators !== undefined && { operator: `127.0.0.1:${operators[i]}` }),
  }));
