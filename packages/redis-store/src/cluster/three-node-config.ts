import type { TransportName } from '../config.js';

/** The ports on 127.0.0.1 of a local three-node cluster. Each list has one port for each of the nodes a, b and c. */
export interface Ports {
  /** Each node's port for Redis clients. If absent, the nodes serve no Redis clients. */
  readonly redis?: readonly number[];
  /** The ports for peers. Unused with NATS. */
  readonly peers: readonly number[];
  /** Each node's ZeroMQ port for client nodes (Synod nodes that only submit commands). Over TCP, client nodes use the peer ports. */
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
