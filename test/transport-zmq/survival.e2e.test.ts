import { expect, test } from 'vitest';
import { bytes, connected, freeEndpoints, freePeers, heard, insist, run, started, told } from './support.js';

/** A program with a transport `node`, whose heartbeats are so short that much happens in a second. */
const program = (self: string, options: object, then: string): string => `
  import { colocated } from '@synod/core';
  import { ZmqTransport } from '@synod/transport-zmq';
  const topology = colocated(['a', 'b', 'c']);
  const node = new ZmqTransport({ self: '${self}', cluster: 'test', topology }, { heartbeat: 100, ...${JSON.stringify(options)} });
  await node.start();
  ${then}
`;

/** Sends so much that whoever does not read is behind at once. */
const floods = (node: string): string => `
  setInterval(() => { for (let i = 0; i < 100; i++) node.send('${node}', new Uint8Array(1_000)); }, 1);
`;

test('a process that is busy while a peer is killed goes on', async () => {
  const peers = await freePeers();
  const busy = run(
    program(
      'a',
      { bind: peers.a, peers },
      `let heard = 0;
      node.inbound$.subscribe(() => {
        if (++heard !== 1_000) return;
        console.log('busy');
        for (const end = performance.now() + 1_500; performance.now() < end; );
        node.status$.subscribe((event) => { if (event.status === 'connected') console.log('goes on'); });
      });`,
    ),
  );
  const killed = run(program('b', { bind: peers.b, peers }, floods('a')));
  await busy.said('busy');
  killed.process.kill('SIGKILL');
  await killed.exited;
  await started('b', { bind: peers.b, peers });
  await busy.said('goes on');
});

test('a node goes on when the older of two clients of one name is killed', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const a = run(program('a', { bind: peers.a, peers, door }, `node.inbound$.subscribe((frame) => node.send('shop', frame));`));
  const client = { doors: { a: door } };
  // It must not find out that nobody reads it any more, and take its name back.
  const older = run(
    program('shop', { ...client, heartbeat: 60_000 }, `node.inbound$.subscribe(() => console.log('answered')); ${floods('a')}`),
  );
  await older.said('answered');
  const newer = await started('shop', client);
  await insist(() => newer.transport.send('a', bytes('hello')), heard(newer, 'hello'));
  older.process.kill('SIGKILL');
  await older.exited;
  for (let i = 0; i < 10; i++) await insist(() => newer.transport.send('a', bytes(`${i}`)), heard(newer, `${i}`));
  expect(a.process.exitCode).toBeNull();
});

test('ZeroMQ’s own heartbeats are off on every socket, and TCP keepalive detects dead peers', async () => {
  const peers = await freePeers();
  const [door] = (await freeEndpoints(1)) as [string];
  const a = await started('a', { bind: peers.a, peers, door });
  const shop = await started('shop', { doors: { a: door } });
  const { pull, router, connections } = a.transport.unwrap();
  for (const socket of [pull, router, ...connections.values(), ...shop.transport.unwrap().connections.values()])
    expect(socket).toMatchObject({
      heartbeatInterval: 0,
      heartbeatTimeToLive: 0,
      tcpKeepalive: 1,
      tcpKeepaliveIdle: 1,
      tcpMaxRetransmitTimeout: 5_000,
    });
});

test('a peer with an unknown host name is reported with the reason, and does not block other peers', async () => {
  const peers = { ...(await freePeers()), b: 'tcp://kv..b:7101' };
  const a = await started('a', { bind: peers.a, peers });
  await started('c', { bind: peers.c, peers });
  await connected(a, 'c');
  const { reason } = await told(a, 'disconnected', ({ node }) => node === 'b');
  expect(reason).toBe(
    'the host name "kv..b" of tcp://kv..b:7101 is unknown to the name server and the hosts file; correct it, or start the machine that has it',
  );
  expect(a.log.map(({ message }) => message)).toEqual([`transport-zmq: cannot connect to b: ${reason}`]);
});

test('a peer is reached by its host name', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers: { ...peers, b: peers.b.replace('127.0.0.1', 'localhost') } });
  const b = await started('b', { bind: peers.b, peers });
  await insist(() => a.transport.send('b', bytes('hello')), heard(b, 'hello'));
});
