import { once } from 'node:events';
import { createConnection } from 'node:net';
import { colocated, logger, memoryStorage, replicated, silentLogger, startNode } from '@synod/core';
import { transportSuite } from '@synod/core/testing';
import { connect } from '@synod/run';
import { describe, expect, it, onTestFinished, test } from 'vitest';
import { webSocketTransport } from '../../examples/custom-transport/src/index.js';
import { freePorts } from '../../examples/custom-transport/src/testing/free-ports.js';
import { webSocketTransports } from '../../examples/custom-transport/src/testing/index.js';
import { webSocketTransport as releasedTransport, WebSocketTransport } from './released-web-socket-transport.js';

transportSuite(
  { describe, it },
  {
    ...webSocketTransports,
    name: 'WebSocket of release 0.9',
    async create(setting) {
      const network = await webSocketTransports.create(setting);
      const topology = colocated(setting.nodes);
      return {
        ...network,
        transport(self, cluster = setting.cluster) {
          const { options } = network.transport(self).unwrap() as { options: Parameters<typeof releasedTransport>[0] };
          return new WebSocketTransport({ self, cluster, topology }, options, silentLogger);
        },
      };
    },
  },
);

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });

test('the example stops while a connection has not sent its handshake', async () => {
  const [port] = (await freePorts(1)) as [number];
  const transport = webSocketTransport({ host: '127.0.0.1', port, peers: {} });
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, transport, memoryStorage(), counter, logger(silentLogger));
  const silent = createConnection(port, '127.0.0.1').on('error', () => {});
  onTestFinished(() => void silent.destroy());
  await once(silent, 'connect');
  // Connections are accepted in order, so this response proves that the server holds the silent one.
  expect((await fetch(`http://127.0.0.1:${port}`)).status).toBe(426);
  await expect(node.stop()).resolves.toBeUndefined();
});

test.each([
  ['the example', webSocketTransport],
  ['the example of release 0.9', releasedTransport],
])('connect reaches a cluster over %s, whose peers are fixed', async (_, clientTransport) => {
  const names = ['a', 'b', 'c'];
  const ports = await freePorts(3);
  const peers = Object.fromEntries(names.map((node, i) => [node, `ws://127.0.0.1:${ports[i]}`]));
  const shared = [counter, logger(silentLogger)];
  const nodes = await Promise.all(
    names.map((self, i) => {
      const transport = (self === 'a' ? releasedTransport : webSocketTransport)({ host: '127.0.0.1', port: ports[i] as number, peers });
      return startNode({ self, cluster: colocated(names), name: 'shop' }, transport, memoryStorage(), ...shared);
    }),
  );
  try {
    const parts = [clientTransport({ peers }), ...shared];
    for (const env of [{}, { SYNOD_PEERS: 'a,127.0.0.1:7101' }])
      await expect(connect(parts, { env })).rejects.toMatchObject({
        code: 'BAD_OPTION',
        message: expect.stringContaining('SYNOD_PEERS=a,b,c'),
      });
    const client = await connect(parts, { env: { SYNOD_CLUSTER: 'shop', SYNOD_PEERS: `a=${peers.a},b,c` } });
    nodes.push(client);
    expect(await client.of(counter).add(7, { deadline: 60_000 })).toBe(7);
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
});
