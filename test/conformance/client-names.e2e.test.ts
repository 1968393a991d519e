import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from '@synod/core';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { newCurveKeys, zmqTransport } from '@synod/transport-zmq';
import { expect, onTestFinished, test } from 'vitest';
import { authority } from '../support/certificates.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { LONG_DEADLINE } from '../support/single-node.js';

type Part = ReturnType<typeof memoryTransport>;

/** The transport of the node, and that of each client. */
interface Transports {
  readonly node: Part;
  client(): Part;
}

const cluster = colocated(['a']);

const started = async (self: string, ...parts: readonly Part[]) => {
  const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
  const node = await startNode({ self, cluster }, counter, ...parts);
  onTestFinished(() => node.stop());
  return { node, add: () => node.of(counter).add(1, LONG_DEADLINE) };
};

const setups: Readonly<Record<string, () => Promise<Transports>>> = {
  async memory() {
    const network = new MemoryNetwork();
    return { node: memoryTransport(network), client: () => memoryTransport(network) };
  },
  async TCP() {
    const peers = { a: `127.0.0.1:${(await freePorts(1))[0]}` };
    return { node: tcpTransport({ listen: peers.a, peers }), client: () => tcpTransport({ peers }) };
  },
  async 'TCP with TLS, and one certificate'() {
    const peers = { a: `127.0.0.1:${(await freePorts(1))[0]}` };
    const ours = await authority();
    const tls = async (name: string) => {
      const { certificate: cert, key } = await ours.issue(name, 'both');
      return { key, cert, ca: ours.certificate };
    };
    const [node, client] = await Promise.all([tls('a'), tls('web')]);
    return { node: tcpTransport({ listen: peers.a, peers, tls: node }), client: () => tcpTransport({ peers, tls: client }) };
  },
  async ZeroMQ() {
    const [bind, door] = (await freePorts(2)).map((port) => `tcp://127.0.0.1:${port}`) as [string, string];
    return { node: zmqTransport({ bind, clientBind: door }), client: () => zmqTransport({ servers: { a: door } }) };
  },
  async 'ZeroMQ with CURVE, and one key'() {
    const [bind, clientBind] = (await freePorts(2)).map((port) => `tcp://127.0.0.1:${port}`) as [string, string];
    const [a, web] = [newCurveKeys(), newCurveKeys()];
    const nodes = { a: a.publicKey };
    return {
      node: zmqTransport({ bind, clientBind, curve: { secretKey: a.secretKey, nodes, clients: [web.publicKey] } }),
      client: () => zmqTransport({ servers: { a: clientBind }, curve: { secretKey: web.secretKey, nodes } }),
    };
  },
  async 'NATS, with one login'() {
    const { url: servers } = await runningNatsServer('authorization { users: [ { user: "all", password: "secret" } ] }');
    const transport = () => natsTransport({ servers, user: 'all', pass: 'secret' });
    return { node: transport(), client: transport };
  },
  async NATS() {
    const { url: servers } = await runningNatsServer();
    return { node: natsTransport({ servers }), client: () => natsTransport({ servers }) };
  },
};

test.each(Object.keys(setups))('two clients with the same name are both served, over %s', async (name) => {
  const transports = await (setups[name] as (typeof setups)[string])();
  const { add } = await started('a', transports.node, memoryStorage());
  await add();
  const clients = await Promise.all([1, 2].map(() => started('web', transports.client())));
  expect(clients.map(({ node }) => [node.id, node.status().node])).toEqual([
    ['web', 'web'],
    ['web', 'web'],
  ]);
  const totals = await Promise.all(
    clients.map(async (client) => {
      const seen: number[] = [];
      while (seen.length < 20) seen.push(await client.add());
      return seen;
    }),
  );
  // Each command was executed once, and its result went to its own caller.
  expect(totals.flat().sort((one, other) => one - other)).toEqual(Array.from({ length: 40 }, (_, i) => i + 2));
});
