import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Pull } from 'zeromq';
import { bytes, connected, frames, freeEndpoints, freePeers, heard, run, started, texts, told, within } from './support.js';

/** A process that binds a PULL socket and never reads. */
const neverReads = (endpoint: string): string => `
  import { Pull } from 'zeromq';
  const pull = new Pull({ receiveHighWaterMark: 16 });
  await pull.bind('${endpoint}');
  console.log('bound');
  // Holds on to the socket, which would be collected otherwise.
  setInterval(() => pull.closed, 1000);
`;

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
  expect(await told(a, 'disconnected', ({ node }) => node === 'c')).toMatchObject({ reason: `nobody answers at ${peers.c}` });
});

test('a peer that accepts connections but sends nothing is reported as silent, not as refusing', async () => {
  const peers = await freePeers();
  const silent = createServer().listen(Number(peers.b.split(':').at(-1)), '127.0.0.1');
  onTestFinished(() => void silent.close());
  const a = await started('a', { bind: peers.a, peers });
  expect(await told(a, 'disconnected', ({ node }) => node === 'b')).toMatchObject({
    reason: expect.stringContaining(`${peers.b} accepts connections, but sends nothing; if it is a node, its process is suspended`),
  });
  expect(a.log).toHaveLength(1);
});

test('of many frames to an absent peer the newest few wait for it, and the others are counted', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  for (let i = 0; i < 1000; i++) a.transport.send('b', bytes(`${i}`));
  expect(await told(a, 'dropped')).toMatchObject({ node: 'b', reason: 'not connected', count: 1000 - 65 });
  const b = await started('b', { bind: peers.b, peers });
  await heard(b, '999');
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
  // Both high-water marks, the kernel's buffers, and four in the queue, where there is room for 1,000 by count.
  expect(accepted).toBeLessThan(900);
});

test('a suspended peer is disconnected after a few missed heartbeats, and does not block other peers', async () => {
  const peers = await freePeers();
  const program = run(neverReads(peers.b));
  await program.said('bound');
  const a = await started('a', { bind: peers.a, peers, heartbeat: 100 });
  const c = await started('c', { bind: peers.c, peers });
  await Promise.all([connected(a, 'b'), connected(a, 'c')]);
  program.process.kill('SIGSTOP');
  for (let i = 0; i < 5_000; i++) a.transport.send('b', Buffer.alloc(16 * 1024));
  a.transport.send('c', bytes('past the stopped one'));
  await within(5_000, heard(c, 'past the stopped one'));
  await told(a, 'disconnected', ({ node }) => node === 'b');
  program.process.kill('SIGCONT');
});

test('connecting a node to a client endpoint is reported as refused', async () => {
  const [bind, door] = (await freeEndpoints(2)) as [string, string];
  const peers = { a: bind, b: door };
  await started('b', { bind: (await freeEndpoints(1))[0]!, peers: { a: bind }, door }, ['a', 'b']);
  // `peers.b` is the door of b, not what it binds for nodes.
  const a = await started('a', { bind, peers }, ['a', 'b']);
  expect((await told(a, 'refused')).reason).toContain('by b');
});

test('traffic both ways at once loses nothing', async () => {
  const peers = await freePeers();
  const nodes = await Promise.all((['a', 'b', 'c'] as const).map((self) => started(self, { bind: peers[self], peers })));
  await Promise.all(nodes.flatMap((node, i) => ['a', 'b', 'c'].filter((_, j) => j !== i).map((other) => connected(node, other))));
  for (let i = 0; i < 300; i++) {
    for (const node of nodes) for (const other of ['a', 'b', 'c']) node.transport.send(other, Buffer.alloc(100 + i, i));
    if (i % 20 === 0) await new Promise((done) => setImmediate(done));
  }
  for (const node of nodes) expect(await frames(node, 600)).toHaveLength(600);
});
