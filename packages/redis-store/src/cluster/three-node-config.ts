import type { TransportName } from '../config.js';
import type { PortRange } from './port-range.js';

/** The ports on 127.0.0.1 of the nodes a, b and c. Without `redis`, the nodes serve no Redis clients. */
type Ports = Pick<PortRange, 'peers'> & Partial<PortRange>;

/** Returns the `nodes` section of a configuration for three nodes on this machine. */
export const threeNodes = (transport: TransportName, { redis, peers, clients, operators }: Ports): readonly object[] =>
  ['a', 'b', 'c'].map((id, i) => ({
    id,
    ...(redis !== undefined && { redis: `127.0.0.1:${redis[i]}` }),
    ...(transport !== 'nats' && { address: `tcp://127.0.0.1:${peers[i]}` }),
    ...(transport === 'zmq' && clients !== undefined && { client: `tcp://127.0.0.1:${clients[i]}` }),
    ...(operators !== undefined && { operator: `127.0.0.1:${operators[i]}` }),
  }));
