import { lastValueFrom, toArray } from 'rxjs';
import { expect, test } from 'vitest';
import { testConnections } from '../support/connections.js';
import { bytes, closed, connected, dial, framed, freePeers, heard, insist, probe, refused, started, textOf, told } from './support.js';

const HELLO_OF_B = framed('synod-tcp/2\nb\nnode\ntest');

testConnections({ started, probe, helloOfB: HELLO_OF_B });

test('of two clients of one name the one that came last is answered, and the other once that is gone', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const older = await started('shop', { peers });
  await insist(() => older.transport.send('a', bytes('before')), heard(a, 'before'));
  const newer = await started('shop', { peers });
  await insist(() => newer.transport.send('a', bytes('again')), heard(a, 'again'));
  expect(a.transport.send('shop', bytes('to the new one'))).toBe(true);
  await heard(newer, 'to the new one');
  await newer.transport.stop();
  await insist(() => a.transport.send('shop', bytes('to the old one')), heard(older, 'to the old one'));
});

test('an invalid handshake or frame is refused and reported, and closes only that connection', async () => {
  const strangers: readonly [said: Buffer, reason: RegExp][] = [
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
  for (const [said] of strangers) {
    const stranger = await dial(peers.a);
    stranger.write(said);
    await closed(stranger);
  }
  for (const [, reason] of strangers) await refused(a, reason);
  b.transport.send('a', bytes('undisturbed'));
  await heard(a, 'undisturbed');
  await b.transport.stop();
  const statuses = await lastValueFrom(b.status$.pipe(toArray()));
  expect(statuses.filter(({ status }) => status === 'connected')).toEqual([{ status: 'connected', node: 'a' }]);
});

test('a frame above the receiver’s limit is dropped and reported, and the connection stays open', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, maxFrameBytes: 1_024 });
  const b = await started('b', { listen: peers.b, peers });
  await connected(b, 'a');
  for (const frame of [bytes('before'), new Uint8Array(300_000), bytes('after')]) b.transport.send('a', frame);
  await heard(a, 'after');
  await refused(a, /^from 127\.0\.0\.1: a frame of more than 1024 bytes; configure all nodes with the same maxFrameBytes$/);
  await b.transport.stop();
  const statuses = await lastValueFrom(b.status$.pipe(toArray()));
  // Node c never starts, and is reported as disconnected after 2 s.
  expect(statuses.filter((event) => event.status === 'disconnected' && event.node === 'a')).toEqual([]);
});

test('an address that belongs to another node is reported, and no frame is sent there', async () => {
  const peers = await freePeers();
  const c = await started('c', { listen: peers.c, peers });
  const a = await started('a', { listen: peers.a, peers: { ...peers, b: peers.c, c: peers.c.replace('127.0.0.1', 'localhost') } });
  a.transport.send('b', bytes('for b alone'));
  await refused(a, /^at b: node c is at 127\.0\.0\.1:\d+; check the address/);
  a.transport.send('c', bytes('for c'));
  await heard(c, 'for c');
  await c.transport.stop();
  expect((await lastValueFrom(c.frames$.pipe(toArray()))).map(textOf)).toEqual(['for c']);
});

test('a peer with an unknown host name is reported with the reason, and does not block other peers', async () => {
  const peers = { ...(await freePeers()), b: 'kv..b:7101' };
  const a = await started('a', { listen: peers.a, peers });
  await started('c', { listen: peers.c, peers });
  await connected(a, 'c');
  const { reason } = await told(a, 'disconnected', ({ node }) => node === 'b');
  expect(reason).toBe(
    'the host name "kv..b" of kv..b:7101 is unknown to the name server and the hosts file; correct it, or start the machine that has it',
  );
  expect(a.log).toEqual([`transport-tcp: cannot connect to b: ${reason}`]);
});

test('an unreachable peer is reported with its address', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  expect(await told(a, 'disconnected', ({ node }) => node === 'c')).toMatchObject({ reason: `nobody answers at ${peers.c}` });
});
