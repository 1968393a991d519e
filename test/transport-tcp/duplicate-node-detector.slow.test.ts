import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { type RunningNode, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { type TcpOptions, tcpTransport } from '@synod/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { cluster, counters } from '../support/counters.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import {
  ANY_PORT,
  addressOf,
  bytes,
  connected,
  directory,
  freeAddresses,
  freePeers,
  freezeTimers,
  probe,
  received,
  reported,
  resendUntil,
  standalone,
  started,
  textOf,
} from './support.js';

test('a node on a copy of a running node’s disk does not start at any address, and the original keeps working', async () => {
  const data = await directory();
  const peers = await freePeers();
  const [elsewhere] = (await freeAddresses(1)) as [string];
  const running = new Set<RunningNode>();
  onTestFinished(async () => void (await Promise.all([...running].map((node) => node.stop()))));
  const start = async (self: string, transport: TcpOptions, disk = self): Promise<RunningNode> => {
    const node = await startNode({ self, cluster }, tcpTransport(transport), fileStorage({ directory: `${data}/${disk}` }), counters);
    running.add(node);
    return node;
  };
  const [a, , first] = await Promise.all((['a', 'b', 'c'] as const).map((self) => start(self, { listen: peers[self], peers })));
  await a!.of(counters).submit({ add: 1 }, LONG_DEADLINE);
  await first!.stop();
  await cp(`${data}/c`, `${data}/copy`, { recursive: true });
  const c = await start('c', { listen: peers.c, peers });
  const moved = { listen: elsewhere, peers: { ...peers, c: elsewhere } };
  const duplicate = { code: 'DUPLICATE_NODE', message: expect.stringContaining(`node c is already running at ${peers.c}`) };
  await expect(start('c', { ...moved, peers }, 'copy')).rejects.toMatchObject(duplicate);
  await expect(start('c', moved, 'copy')).rejects.toMatchObject(duplicate);
  expect(await c.of(counters).submit({ add: 2 }, LONG_DEADLINE)).toBe(3);
  await c.stop();
  // The node can move to the new address once the original has stopped.
  const again = await start('c', moved);
  expect(await again.of(counters).submit({ add: 4 }, LONG_DEADLINE)).toBe(7);
});

test('if two nodes with the same name connect, the first is accepted and the second is refused with the reason', async () => {
  const peers = await freePeers();
  const [elsewhere] = (await freeAddresses(1)) as [string];
  const heartbeat = 50;
  const a = await started('a', { listen: peers.a, peers, heartbeat });
  const delivered = new Set<string>();
  a.frames$.subscribe((frame) => delivered.add(textOf(frame)));
  const b = await started('b', { listen: peers.b, peers, heartbeat });
  await Promise.all([connected(a, 'b'), connected(b, 'a')]);
  const copy = await started('b', { listen: elsewhere, peers: { ...peers, b: elsewhere }, heartbeat });
  const sending = setInterval(() => copy.transport.send('a', bytes('of the copy')), 10);
  onTestFinished(() => clearInterval(sending));
  await reported(
    copy,
    'disconnected',
    ({ node, reason }) => node === 'a' && reason?.includes(`node b is already running at ${peers.b}`) === true,
  );
  await resendUntil(() => b.transport.send('a', bytes('of the first')), received(a, 'of the first'));
  expect([...delivered]).toEqual(['of the first']);
  await b.transport.stop();
  await received(a, 'of the copy');
});

test('a frame sent over a node’s inbound connection does not reach a second node with its name', async () => {
  const a = await standalone('a');
  const toA = { listen: ANY_PORT, peers: { a: addressOf(a) } };
  const b = await started('b', toA, ['a', 'b']);
  await resendUntil(() => b.transport.send('a', bytes('hello')), received(a, 'hello'));
  const copy = await started('b', toA, ['a', 'b']);
  await connected(copy, 'a');
  // The listener accepts connections in order, so the second connection of b is registered after this probe.
  await b.transport.identify(addressOf(a));
  a.transport.send('b', bytes('for the first'));
  await received(b, 'for the first');
});

test('a node can be stopped while its duplicate check waits for a silent endpoint', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const { transport } = probe('a', { listen: ANY_PORT }, ['a']);
  transport.wasAt(`127.0.0.1:${(silent.address() as AddressInfo).port}`);
  freezeTimers();
  const start = transport.start();
  await once(silent, 'connection');
  await expect(Promise.all([start, transport.stop()])).resolves.toEqual([undefined, undefined]);
});
