import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Pull } from 'zeromq';
import { bytes, connected, frames, freeEndpoints, freePeers, received, reported, resendUntil, started, texts } from './support.js';

test('frames sent to a peer before it starts arrive once it is up', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  for (const text of ['one', 'two', 'three']) expect(a.transport.send('b', bytes(text))).toBe(true);
  const b = await started('b', { bind: peers.b, peers });
  expect(await texts(b, 3)).toEqual(['one', 'two', 'three']);
});

test('an unreachable peer is reported with its endpoint', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  expect(await reported(a, 'disconnected', ({ node }) => node === 'c')).toMatchObject({ reason: `no response from ${peers.c}` });
});

test('a peer that accepts connections but sends nothing is reported as silent, not as refusing', async () => {
  const peers = await freePeers();
  const silent = createServer().listen(Number(peers.b.split(':').at(-1)), '127.0.0.1');
  onTestFinished(() => void silent.close());
  const a = await started('a', { bind: peers.a, peers });
  expect(await reported(a, 'disconnected', ({ node }) => node === 'b')).toMatchObject({
    reason: expect.stringContaining(`${peers.b} accepts connections, but sends nothing; if it is a node, its process is suspended`),
  });
  expect(a.log).toHaveLength(1);
});

/** Connects a to b, and stops b. A listener at its endpoint then closes `count` connections, and stops too. */
const afterClosedConnections = async (count: number) => {
  const peers = await freePeers();
  const [a, b] = [await started('a', { bind: peers.a, peers }), await started('b', { bind: peers.b, peers })];
  // If b stopped during the handshake of its own connection, a would report that one.
  await Promise.all([connected(a, 'b'), connected(b, 'a')]);
  await b.transport.stop();
  let closed = 0;
  const listener = createServer((socket) => {
    if (++closed === count) listener.close();
    socket.once('data', () => socket.destroy());
  }).listen(Number(peers.b.split(':').at(-1)), '127.0.0.1');
  onTestFinished(() => void listener.close());
  await once(listener, 'close');
  await reported(a, 'disconnected', ({ node, diagnosis }) => node === 'b' && diagnosis?.code === 'NO_RESPONSE');
  return a;
};

test('a peer that accepts one more connection while it exits is not reported as refusing', async () => {
  expect((await afterClosedConnections(1)).log).toEqual([]);
});

test('a peer that keeps closing connections after its restart is reported as refusing', async () => {
  expect((await reported(await afterClosedConnections(2), 'refused')).reason).toContain('closes the connection');
});

test('only the newest frames are queued for an absent peer, and the others are counted as dropped', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  for (let i = 0; i < 1000; i++) a.transport.send('b', bytes(`${i}`));
  expect(await reported(a, 'dropped')).toMatchObject({ node: 'b', reason: 'not connected', count: 1000 - 65 });
  const b = await started('b', { bind: peers.b, peers });
  await received(b, '999');
  expect((await texts(b, 65)).slice(1)).toEqual(Array.from({ length: 64 }, (_, i) => `${936 + i}`));
});

test('the queue of a slow peer is bounded by bytes too', async () => {
  const peers = await freePeers();
  const deaf = new Pull({ receiveHighWaterMark: 16 });
  onTestFinished(() => deaf.close());
  await deaf.bind(peers.b);
  const a = await started('a', { bind: peers.a, peers, maxFrameBytes: 65_536, queueBytes: 4 * 65_536 });
  await connected(a, 'b');
  let accepted = 0;
  for (let i = 0; i < 1_500; i++) {
    if (a.transport.send('b', Buffer.alloc(65_536, 1))) accepted++;
    if (i % 50 === 0) await new Promise((done) => setImmediate(done));
  }
  // The sum of both high-water marks, the kernel's buffers and four queued frames. The limit by count alone would allow 1,000.
  expect(accepted).toBeLessThan(900);
});

test('connecting a node to a client endpoint is reported as refused', async () => {
  const [bind, door] = (await freeEndpoints(2)) as [string, string];
  const peers = { a: bind, b: door };
  await started('b', { bind: (await freeEndpoints(1))[0]!, peers: { a: bind }, clientBind: door }, ['a', 'b']);
  // `peers.b` is the client endpoint of b.
  const a = await started('a', { bind, peers }, ['a', 'b']);
  expect((await reported(a, 'refused')).reason).toContain('by b');
});

test('no frame is lost when all nodes send concurrently', async () => {
  const peers = await freePeers();
  const nodes = await Promise.all((['a', 'b', 'c'] as const).map((self) => started(self, { bind: peers[self], peers })));
  await Promise.all(nodes.flatMap((node, i) => ['a', 'b', 'c'].filter((_, j) => j !== i).map((other) => connected(node, other))));
  for (let i = 0; i < 300; i++) {
    for (const node of nodes) for (const other of ['a', 'b', 'c']) node.transport.send(other, Buffer.alloc(100 + i, i));
    if (i % 20 === 0) await new Promise((done) => setImmediate(done));
  }
  for (const node of nodes) expect(await frames(node, 600)).toHaveLength(600);
});

test('a peer with an unknown host name is reported with the reason, and does not block other peers', async () => {
  const peers = { ...(await freePeers()), b: 'tcp://kv..b:7101' };
  const a = await started('a', { bind: peers.a, peers });
  await started('c', { bind: peers.c, peers });
  await connected(a, 'c');
  const { reason } = await reported(a, 'disconnected', ({ node }) => node === 'b');
  expect(reason).toBe(
    'the host name "kv..b" of tcp://kv..b:7101 is unknown to the name server and the hosts file; correct it, or start the machine that has it',
  );
  expect(a.log.map(({ message }) => message)).toEqual([`transport-zmq: cannot connect to b: ${reason}`]);
});

test('a peer is reached by its host name', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers: { ...peers, b: peers.b.replace('127.0.0.1', 'localhost') } });
  const b = await started('b', { bind: peers.b, peers });
  await resendUntil(() => a.transport.send('b', bytes('hello')), received(b, 'hello'));
});
