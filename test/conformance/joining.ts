import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import type { ContainerModule } from 'inversify';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';

/** The addresses at which other nodes and clients reach a node. */
export interface Address {
  readonly node: string;
  readonly client: string;
}

/** Addresses by node id. */
export type Addresses = Readonly<Record<string, Address>>;

/** Creates the transport parts of nodes and clients for one kind of transport. */
export interface TransportSetup {
  /** Allocates free addresses for these nodes. */
  readonly addresses: (nodes: readonly string[]) => Promise<Addresses>;
  /** The transport of a node that is configured with the addresses of the initial nodes. */
  readonly member: (self: string, addresses: Addresses) => ContainerModule;
  /** The transport of a node that joins by one address. */
  readonly newcomer: () => ContainerModule;
  readonly client: () => ContainerModule;
}

const each = <T>(addresses: Addresses, of: (address: Address) => T): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(addresses).map(([self, address]) => [self, of(address)]));

const HOST = '127.0.0.1';

export const overTcp = async (): Promise<TransportSetup> => ({
  addresses: async (nodes) => {
    const ports = await freePorts(nodes.length);
    return Object.fromEntries(nodes.map((self, i) => [self, { node: `${HOST}:${ports[i]}`, client: `${HOST}:${ports[i]}` }]));
  },
  member: (self, addresses) => tcpTransport({ listen: addresses[self]?.node as string, peers: each(addresses, ({ node }) => node) }),
  newcomer: () => tcpTransport({ listen: `${HOST}:0` }),
  client: () => tcpTransport(),
});

export const overZeroMq = async (): Promise<TransportSetup> => ({
  addresses: async (nodes) => {
    const ports = await freePorts(2 * nodes.length);
    const at = (i: number): string => `tcp://${HOST}:${ports[i]}`;
    return Object.fromEntries(nodes.map((self, i) => [self, { node: at(2 * i), client: at(2 * i + 1) }]));
  },
  member: (self, addresses) => {
    const { node, client } = addresses[self] as Address;
    return zmqTransport({ bind: node, clientBind: client, peers: each(addresses, (address) => address.node) });
  },
  newcomer: () => zmqTransport({ bind: `tcp://${HOST}:*`, clientBind: `tcp://${HOST}:*` }),
  client: () => zmqTransport(),
});

/** Over NATS a node is reached by its name, wherever it is. */
export const overNats = async (): Promise<TransportSetup> => {
  const { url: servers } = await runningNatsServer();
  const transport = (): ContainerModule => natsTransport({ servers });
  return {
    addresses: async (nodes) => Object.fromEntries(nodes.map((self) => [self, { node: self, client: self }])),
    member: transport,
    newcomer: transport,
    client: transport,
  };
};
