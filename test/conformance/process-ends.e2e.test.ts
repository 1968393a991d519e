import { expect, test } from 'vitest';
import { freePorts, run } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';

/** Source text for a program: the package and class of a transport, and the options of node a and of a client. */
interface TransportSource {
  readonly module: string;
  readonly transport: string;
  readonly node: string;
  readonly client: string;
}

const overTcp = async (): Promise<TransportSource> => {
  const [a, b] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const peers = JSON.stringify({ a, b });
  return { module: 'tcp', transport: 'TcpTransport', node: `{ listen: '${a}', peers: ${peers} }`, client: `{ peers: ${peers} }` };
};

const overZeroMq = async (): Promise<TransportSource> => {
  const [a, b, door] = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
  const node = JSON.stringify({ bind: a, peers: { a, b }, clientBind: door });
  return { module: 'zmq', transport: 'ZmqTransport', node, client: JSON.stringify({ servers: { a: door, b } }) };
};

const overNats = async (): Promise<TransportSource> => {
  const options = JSON.stringify({ servers: (await runningNatsServer()).url });
  return { module: 'nats', transport: 'NatsTransport', node: options, client: options };
};

const transports: readonly (readonly [name: string, write: () => Promise<TransportSource>])[] = [
  ['TCP', overTcp],
  ['ZeroMQ', overZeroMq],
  ['NATS', overNats],
];

test.each(transports)(
  'stopped %s transports do not keep the process alive, although frames were queued for an absent node',
  async (_, write) => {
    const { module, transport, node, client } = await write();
    const program = run(`
    import { colocated } from '@synod/core';
    import { ${transport} } from '@synod/transport-${module}';
    const topology = colocated(['a', 'b']);
    const a = new ${transport}({ self: 'a', cluster: 'test', topology }, ${node});
    const shop = new ${transport}({ self: 'shop', cluster: 'test', topology }, ${client});
    await Promise.all([a.start(), shop.start()]);
    const received = new Promise((done) => a.inbound$.subscribe(done));
    const sending = setInterval(() => shop.send('a', new Uint8Array(1000)), 10);
    for (let i = 0; i < 500; i++) a.send('b', new Uint8Array(1000));
    await received;
    clearInterval(sending);
    await Promise.all([a.stop(), shop.stop()]);
    // A pending timer would only delay the exit, which the exit code does not show.
    process.exitCode = process.getActiveResourcesInfo().filter((resource) => resource === 'Timeout').length;
    console.log('stopped');
  `);
    await program.printed('stopped');
    expect(await program.exited).toBe(0);
  },
);
