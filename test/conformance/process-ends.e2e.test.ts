import { expect, test } from 'vitest';
import { freePorts, run } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { within } from '../support/probe.js';

/** The module and the class of a transport, and the options of node a and of a client: text of a program. */
interface Written {
  readonly module: string;
  readonly transport: string;
  readonly node: string;
  readonly client: string;
}

const overTcp = async (): Promise<Written> => {
  const [a, b] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const peers = JSON.stringify({ a, b });
  return { module: 'tcp', transport: 'TcpTransport', node: `{ listen: '${a}', peers: ${peers} }`, client: `{ peers: ${peers} }` };
};

const overZeroMq = async (): Promise<Written> => {
  const [a, b, door] = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
  const node = JSON.stringify({ bind: a, peers: { a, b }, door });
  return { module: 'zmq', transport: 'ZmqTransport', node, client: JSON.stringify({ doors: { a: door, b } }) };
};

const overNats = async (): Promise<Written> => {
  const options = JSON.stringify({ servers: (await runningNatsServer()).url });
  return { module: 'nats', transport: 'NatsTransport', node: options, client: options };
};

const transports: readonly (readonly [name: string, write: () => Promise<Written>])[] = [
  ['TCP', overTcp],
  ['ZeroMQ', overZeroMq],
  ['NATS', overNats],
];

test.each(transports)(
  'a process ends by itself once its transports over %s have stopped, whatever waits for a node that is absent',
  async (_, write) => {
    const { module, transport, node, client } = await write();
    const program = run(`
    import { colocated } from '@synod/core';
    import { ${transport} } from '@synod/transport-${module}';
    const topology = colocated(['a', 'b']);
    const a = new ${transport}({ self: 'a', cluster: 'test', topology }, ${node});
    const shop = new ${transport}({ self: 'shop', cluster: 'test', topology }, ${client});
    await Promise.all([a.start(), shop.start()]);
    const heard = new Promise((done) => a.inbound$.subscribe(done));
    const asking = setInterval(() => shop.send('a', new Uint8Array(1000)), 10);
    for (let i = 0; i < 500; i++) a.send('b', new Uint8Array(1000));
    await heard;
    clearInterval(asking);
    await Promise.all([a.stop(), shop.stop()]);
    console.log('stopped');
  `);
    await program.said('stopped');
    expect(await within(5_000, program.exited)).toBe(0);
  },
);
