import { Socket } from 'node:net';
import { filter, firstValueFrom, lastValueFrom, take, toArray } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  addressOf,
  bytes,
  closed,
  connected,
  dial,
  dropped,
  framed,
  freePeers,
  freezeTimers,
  HEARTBEAT,
  listen,
  nextTurn,
  probe,
  received,
  refused,
  reported,
  resendUntil,
  standalone,
  started,
  textOf,
} from './support.js';

const HELLO_OF_B = framed('synod-tcp/2\nb\nnode\ntest');

test('frames travel in both directions, and a node cannot send to itself', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const b = await started('b', { listen: peers.b, peers });
  expect(a.transport.send('a', bytes('to myself'))).toBe(false);
  a.transport.send('b', bytes('from a'));
  b.transport.send('a', bytes('from b'));
  await Promise.all([received(b, 'from a'), received(a, 'from b')]);
});

test('frames for a client that has disconnected are dropped', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const shop = await started('shop', { peers });
  await resendUntil(() => shop.transport.send('a', bytes('hello')), received(a, 'hello'));
  await shop.transport.stop();
  while (a.transport.send('shop', bytes('ping'))) await nextTurn();
  await dropped(a, 'shop', 'unknown node');
});

test('a node receives the newest 64 frames that were sent while it was down, after every start', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  for (const run of ['first', 'second']) {
    for (let i = 0; i < 100; i++) expect(a.transport.send('b', bytes(`${run} ${i}`))).toBe(true);
    const b = await started('b', { listen: peers.b, peers });
    await received(b, `${run} 99`);
    const disconnected = firstValueFrom(a.transport.status$.pipe(filter((event) => event.status === 'disconnected' && event.node === 'b')));
    await b.transport.stop();
    await disconnected;
    const frames = await lastValueFrom(b.frames$.pipe(toArray()));
    expect(frames.map(textOf)).toEqual(Array.from({ length: 64 }, (_, i) => `${run} ${i + 36}`));
  }
  await dropped(a, 'b', 'not connected');
});

test('a burst fills the socket and then the queue, and all accepted frames arrive', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, queueFrames: 100 });
  const b = await started('b', { listen: peers.b, peers });
  await connected(a, 'b');
  const accepted: Buffer[] = [];
  for (let frame = Buffer.alloc(10_000); a.transport.send('b', frame); frame = Buffer.alloc(10_000, accepted.length)) accepted.push(frame);
  expect(accepted.length).toBeGreaterThan(100);
  // Far below `queueBytes`, so the number of frames was the limit.
  expect(accepted.length).toBeLessThan(5_000);
  const arrived = await firstValueFrom(b.frames$.pipe(take(accepted.length), toArray()));
  expect(Buffer.concat(arrived).equals(Buffer.concat(accepted))).toBe(true);
});

test('a peer that never reads has a bounded queue, is disconnected, and does not block other peers', async () => {
  const peers = await freePeers();
  await listen(peers.b, (socket) => socket.pause().write(HELLO_OF_B));
  const a = await started('a', { listen: peers.a, peers, maxFrameBytes: 100_000, queueBytes: 2_000_000, heartbeat: 100 });
  const c = await started('c', { listen: peers.c, peers, heartbeat: 100 });
  await connected(a, 'b');
  const frame = new Uint8Array(100_000);
  let maxBufferedBytes = 0;
  while (a.transport.send('b', frame)) {
    await nextTurn();
    maxBufferedBytes = Math.max(maxBufferedBytes, ...a.transport.unwrap().connections.map(({ writableLength }) => writableLength));
  }
  expect(maxBufferedBytes).toBeLessThan(2_000_000);
  a.transport.send('c', bytes('you too?'));
  await received(c, 'you too?');
  await dropped(a, 'b', 'queue full');
  await reported(a, 'disconnected', ({ node }) => node === 'b');
  await dropped(a, 'b', 'connection lost');
});

test('a connection without heartbeats or without a hello is closed, and an idle one stays open', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, heartbeat: 20 });
  const b = await started('b', { listen: peers.b, peers, heartbeat: 20 });
  await connected(a, 'b');
  const silent = await dial(peers.a);
  silent.write(HELLO_OF_B);
  const mute = await dial(peers.a);
  const heartbeats = setInterval(() => mute.write(HEARTBEAT), 5);
  await Promise.all([closed(silent), closed(mute)]);
  clearInterval(heartbeats);
  a.transport.send('b', bytes('still here'));
  await received(b, 'still here');
  await a.transport.stop();
  const statuses = await lastValueFrom(a.status$.pipe(toArray()));
  expect(statuses.filter(({ status }) => status === 'connected')).toHaveLength(1);
});

test('a peer that accepts connections but sends no hello is dialled again, and frames for it stay queued', async () => {
  // No peer is reported as unreachable while this clock is stopped.
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, heartbeat: 20 });
  let attempts = 0;
  await new Promise<void>((again) => {
    void listen(peers.b, (socket) => {
      socket.resume();
      attempts++;
      if (attempts === 2) again();
    });
  });
  expect(a.transport.send('b', bytes('for later'))).toBe(true);
  await a.transport.stop();
  const statuses = await lastValueFrom(a.status$.pipe(toArray()));
  expect(statuses).toEqual([{ status: 'listening', at: peers.a }]);
});

test('a node that listens on port 0 reports the port that it got', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: '127.0.0.1:0', peers });
  const { at } = await reported(a, 'listening');
  expect(at).toMatch(/^127\.0\.0\.1:[1-9]\d*$/);
  await dial(at);
});

test('start fails with BIND_FAILED if the port is in use, and the first node keeps working', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const b = await started('b', { listen: peers.b, peers });
  const second = probe('a', { listen: peers.a, peers });
  await expect(second.transport.start()).rejects.toMatchObject({
    name: 'SynodError',
    code: 'BIND_FAILED',
    message: expect.stringMatching(/^listen: cannot listen at 127\.0\.0\.1:\d+: the port is in use; stop the other process/),
  });
  expect(second.transport.send('b', bytes('x'))).toBe(false);
  b.transport.send('a', bytes('to the first'));
  await received(a, 'to the first');
});

test('stop() in a frame handler suppresses the remaining frames of the same chunk', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const b = await started('b', { listen: peers.b, peers });
  await connected(a, 'b');
  b.transport.inbound$.subscribe(() => void b.transport.stop());
  for (let i = 0; i < 10; i++) a.transport.send('b', bytes(`frame ${i}`));
  expect((await lastValueFrom(b.frames$.pipe(toArray()))).map(textOf)).toEqual(['frame 0']);
});

test('stop() under load waits for no timeout, closes all sockets and frees the port', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  await started('b', { listen: peers.b, peers });
  await connected(a, 'b');
  for (let i = 0; i < 1_000; i++) for (const node of ['b', 'c']) a.transport.send(node, new Uint8Array(10_000));
  freezeTimers();
  await a.transport.stop();
  expect(a.transport.unwrap().connections).toEqual([]);
  await started('a', { listen: peers.a, peers });
});

test('the newer of two clients with the same name receives replies, and the older one does after the newer stops', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const older = await started('shop', { peers });
  await resendUntil(() => older.transport.send('a', bytes('before')), received(a, 'before'));
  const newer = await started('shop', { peers });
  await resendUntil(() => newer.transport.send('a', bytes('again')), received(a, 'again'));
  expect(a.transport.send('shop', bytes('to the new one'))).toBe(true);
  await received(newer, 'to the new one');
  await newer.transport.stop();
  await resendUntil(() => a.transport.send('shop', bytes('to the old one')), received(older, 'to the old one'));
});

test('an invalid handshake or frame is refused and reported, and closes only that connection', async () => {
  const cases: readonly [sent: Buffer, reason: RegExp][] = [
    [Buffer.from('GET / HTTP/1.1\r\n\r\n'), /does not speak synod-tcp\/2/],
    [framed('synod-tcp/9\nb\nnode\ntest'), /does not speak synod-tcp\/2/],
    [framed('synod-tcp/2\nb\nnode\nproduction'), /of another cluster/],
    [framed('synod-tcp/2\na\nnode\ntest'), /this node's own id, a/],
    [framed('synod-tcp/2\nb\nclient\ntest'), /a client has the id of node b/],
    [Buffer.concat([HELLO_OF_B, Buffer.from('GET / HTTP/1.1\r\n\r\n')]), /does not speak synod-tcp\/2/],
  ];
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, maxFrameBytes: 1_024 });
  const b = await started('b', { listen: peers.b, peers, maxFrameBytes: 1_024 });
  await connected(b, 'a');
  for (const [sent] of cases) {
    const stranger = await dial(peers.a);
    stranger.write(sent);
    await closed(stranger);
  }
  for (const [, reason] of cases) await refused(a, reason);
  b.transport.send('a', bytes('undisturbed'));
  await received(a, 'undisturbed');
  await b.transport.stop();
  const statuses = await lastValueFrom(b.status$.pipe(toArray()));
  expect(statuses.filter(({ status }) => status === 'connected')).toEqual([{ status: 'connected', node: 'a' }]);
});

test('a frame above the receiver’s limit is dropped and reported, and the connection stays open', async () => {
  const a = await standalone('a', { maxFrameBytes: 1_024 });
  const b = await started('b', { peers: { a: addressOf(a) } }, ['a']);
  await connected(b, 'a');
  for (const frame of [bytes('before'), new Uint8Array(300_000), bytes('after')]) b.transport.send('a', frame);
  await received(a, 'after');
  await refused(a, /^from 127\.0\.0\.1: a frame of more than 1024 bytes; configure all nodes with the same maxFrameBytes$/);
  await b.transport.stop();
  const statuses = await lastValueFrom(b.status$.pipe(toArray()));
  expect(statuses).toEqual([{ status: 'connected', node: 'a' }]);
});

test('an address that belongs to another node is reported, and no frame is sent there', async () => {
  const peers = await freePeers();
  const c = await started('c', { listen: peers.c, peers });
  const a = await started('a', { listen: peers.a, peers: { ...peers, b: peers.c, c: peers.c.replace('127.0.0.1', 'localhost') } });
  a.transport.send('b', bytes('for b alone'));
  await refused(a, /^at b: node c is at 127\.0\.0\.1:\d+; check the address/);
  a.transport.send('c', bytes('for c'));
  await received(c, 'for c');
  await c.transport.stop();
  expect((await lastValueFrom(c.frames$.pipe(toArray()))).map(textOf)).toEqual(['for c']);
});

test('a peer with an unknown host name is reported with the reason, and does not block other peers', async () => {
  const peers = { ...(await freePeers()), b: 'kv..b:7101' };
  const a = await started('a', { listen: peers.a, peers });
  await started('c', { listen: peers.c, peers });
  await connected(a, 'c');
  const { reason } = await reported(a, 'disconnected', ({ node }) => node === 'b');
  expect(reason).toBe(
    'the host name "kv..b" of kv..b:7101 is unknown to the name server and the hosts file; correct it, or start the machine that has it',
  );
  expect(a.log).toEqual([`transport-tcp: cannot connect to b: ${reason}`]);
});

test('an unreachable peer is reported with its address', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  expect(await reported(a, 'disconnected', ({ node }) => node === 'c')).toMatchObject({ reason: `no response from ${peers.c}` });
});

test.each([100, 100_000])('a frame of %i bytes is written before send returns, because the sender may block next', async (size) => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  await started('b', { listen: peers.b, peers });
  await connected(a, 'b');
  const write = vi.spyOn(Socket.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  a.transport.send('b', new Uint8Array(size));
  expect(write.mock.calls.reduce((bytes, [chunk]) => bytes + chunk.length, 0)).toBe(4 + size);
  expect((write.mock.contexts[0] as Socket).writableCorked).toBe(0);
});
