import { newCurveKeys, type ZmqOptions } from '@synod/transport-zmq';
import { expect, onTestFinished, test } from 'vitest';
import { Dealer } from 'zeromq';
import {
  connectAsClient,
  connectAsNode,
  connectWithoutCurve,
  corruptingProxy,
  deliverToA,
  type Endpoints,
  endpoints,
  keys,
  nodes,
  optionsOfA,
  optionsOfB,
  optionsOfClient,
  withKeys,
} from './curve-deployment.js';
import { bytes, connected, frames, probe, received, refusals, reported, resendUntil, started, texts } from './support.js';

test.each<[string, (at: Endpoints) => void, RegExp]>([
  ['a client without a key', ({ door }) => connectWithoutCurve(door, 'DEALER'), /at clientBind: a peer without CURVE/],
  [
    'a client whose key is not on the list',
    (at) => connectAsClient(at, withKeys(keys.stranger)),
    /at clientBind: a key that is not in curve.clients/,
  ],
  [
    'a client with the key of a listed node',
    (at) => connectAsClient(at, withKeys(keys.b)),
    /at clientBind: the key of node b; nodes must connect to bind/,
  ],
  [
    'a client that expects another server key',
    (at) => connectAsClient(at, withKeys(keys.shop, keys.stranger.publicKey)),
    /at clientBind: a handshake that cannot be decrypted/,
  ],
  [
    'a client that does not own its public key',
    (at) => connectAsClient(at, withKeys({ ...keys.stranger, publicKey: keys.shop.publicKey })),
    /at clientBind: /,
  ],
  ['a node without a key', ({ peers }) => connectWithoutCurve(peers.a, 'PUSH'), /at bind: a peer without CURVE/],
  ['a node whose key is not listed', (at) => connectAsNode(at, withKeys(keys.stranger)), /at bind: a key that is not in curve.nodes/],
  [
    'a node with the key of a client',
    (at) => connectAsNode(at, withKeys(keys.shop)),
    /at bind: the key of a client; clients must connect to clientBind/,
  ],
])('%s is refused, counted each time, and logged once', async (_, connect, reason) => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at));
  connect(at);
  await refusals(a, reason, 1);
  connect(at);
  await refusals(a, reason, 2);
  await deliverToA(await started('shop', optionsOfClient(at)), a, 'from the shop');
  await deliverToA(await started('b', optionsOfB(at)), a, 'from b');
  await a.transport.stop();
  expect(new Set(await texts(a, Number.POSITIVE_INFINITY))).toEqual(new Set(['from the shop', 'from b']));
  expect(a.log.map(({ message }) => message)).toEqual([expect.stringMatching(reason)]);
});

test('the log contains the refused key and its source address', async () => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at));
  connectAsClient(at, withKeys(keys.stranger));
  await refusals(a, /curve.clients/, 1);
  expect(a.log).toEqual([
    {
      message: 'transport-zmq: refused at clientBind: a key that is not in curve.clients',
      details: { key: keys.stranger.publicKey, address: '127.0.0.1' },
    },
  ]);
});

test('nodes and clients with listed keys exchange frames in both directions', async () => {
  const at = await endpoints();
  const [a, b, shop] = await Promise.all([
    started('a', optionsOfA(at)),
    started('b', optionsOfB(at)),
    started('shop', optionsOfClient(at)),
  ]);
  await deliverToA(shop, a, 'from the shop');
  await resendUntil(() => a.transport.send('shop', bytes('to the shop')), received(shop, 'to the shop'));
  await deliverToA(b, a, 'from b');
  await resendUntil(() => a.transport.send('b', bytes('to b')), received(b, 'to b'));
  expect([a, b, shop].flatMap(({ log }) => log)).toEqual([]);
});

test('a frame of exactly the limit arrives, and a larger one does not', async () => {
  const at = await endpoints();
  const a = await started('a', { ...optionsOfA(at), maxFrameBytes: 2048 });
  const b = await started('b', { ...optionsOfB(at), maxFrameBytes: 4096 });
  await connected(b, 'a');
  b.transport.send('a', new Uint8Array(2048));
  b.transport.send('a', new Uint8Array(2049));
  await frames(a);
  await resendUntil(() => b.transport.send('a', bytes('again')), received(a, 'again'));
  expect((await frames(a, 2)).map(({ length }) => length)).toEqual([2048, 5]);
});

test('peers with and without CURVE do not connect, and both report the reason', async () => {
  const at = await endpoints();
  const a = await started('a', { bind: at.peers.a, peers: at.peers, clientBind: at.door });
  const shop = await started('shop', optionsOfClient(at));
  shop.transport.send('a', bytes('let me in'));
  await refusals(a, /at clientBind: a peer with CURVE/, 2);
  await refusals(shop, /by a: .* CURVE/, 2);
  expect(a.log.map(({ message }) => message)).toEqual([
    'transport-zmq: refused at clientBind: a peer with CURVE, or with a password. It may have SYNOD_SECRET, which this node lacks',
  ]);
  await deliverToA(await started('plain', { servers: { a: at.door } }), a, 'hello');
  expect(await texts(a)).toEqual(['hello']);
});

test('a node without CURVE accepts a client without a key', async () => {
  const at = await endpoints();
  const a = await started('a', { bind: at.peers.a, peers: at.peers, clientBind: at.door });
  connectWithoutCurve(at.door, 'DEALER');
  await received(a, 'let me in');
});

test('a client without CURVE reports that the node requires it', async () => {
  const at = await endpoints();
  await started('a', optionsOfA(at));
  const shop = await started('shop', { servers: { a: at.door } });
  await refusals(shop, /by a: .* CURVE/, 2);
});

test('a refused client reports it, retries, and connects once its key is listed', async () => {
  const at = await endpoints();
  const first = await started('a', optionsOfA(at, { clients: [] }));
  const shop = await started('shop', optionsOfClient({ ...at, door: at.door.replace('127.0.0.1', 'localhost') }));
  await refusals(shop, /^by a: tcp:.* rejects the key of this node/, 2);
  expect(shop.log).toEqual([{ message: expect.stringContaining('rejects the key of this node'), details: { key: keys.shop.publicKey } }]);
  await first.transport.stop();
  await deliverToA(shop, await started('a', optionsOfA(at)), 'at last');
});

test('a peer without CURVE is reached once it enables CURVE', async () => {
  const at = await endpoints();
  const first = await started('a', { bind: at.peers.a, peers: at.peers });
  const b = await started('b', optionsOfB(at));
  await refusals(b, /by a: /, 1);
  await first.transport.stop();
  await deliverToA(b, await started('a', optionsOfA(at)), 'at last');
});

test('a node is accepted with either key while both are listed, so restarts suffice to rotate its key', async () => {
  const at = await endpoints();
  const renewed = newCurveKeys();
  const both = { ...nodes, a: [keys.a.publicKey, renewed.publicKey] };
  const b = await started('b', optionsOfB(at, { nodes: both }));
  const old = await started('a', optionsOfA(at, { nodes: both }));
  await deliverToA(b, old, 'to the old key');
  await resendUntil(() => old.transport.send('b', bytes('from the old key')), received(b, 'from the old key'));
  await old.transport.stop();
  const restarted = await started('a', optionsOfA(at, { nodes: both, secretKey: renewed.secretKey }));
  await deliverToA(b, restarted, 'to the new key');
  await resendUntil(() => restarted.transport.send('b', bytes('from the new key')), received(b, 'from the new key'));
  await b.transport.stop();
  const last = await started('b', optionsOfB(at, { nodes: { ...nodes, a: renewed.publicKey } }));
  await deliverToA(last, restarted, 'to the only key');
  await resendUntil(() => restarted.transport.send('b', bytes('from the only key')), received(last, 'from the only key'));
});

test('a node that kept its old key is refused by nodes that list only the new one', async () => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at, { nodes: { ...nodes, b: newCurveKeys().publicKey } }));
  const b = await started('b', optionsOfB(at));
  b.transport.send('a', bytes('let me in'));
  await refusals(b, /rejects the key of this node/, 1);
  await refusals(a, /at bind: a key that is not in curve.nodes/, 1);
  await deliverToA(await started('shop', optionsOfClient(at)), a, 'hello');
  expect(await texts(a)).toEqual(['hello']);
});

test('a new node is accepted once curve.nodes lists its key, even before the topology lists the node', async () => {
  const at = await endpoints();
  const ofD = {
    bind: 'tcp://127.0.0.1:*',
    curve: { secretKey: keys.stranger.secretKey, nodes: { ...nodes, d: keys.stranger.publicKey } },
  };
  const closed = await started('a', optionsOfA(at));
  const d = await started('d', ofD, ['d']);
  await expect(d.transport.identify(at.peers.a)).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringContaining('rejects the key of this node'),
  });
  closed.transport.reach('d', d.transport.reachedAt as string);
  expect(await reported(closed, 'disconnected', ({ node }) => node === 'd')).toMatchObject({
    reason: 'curve.nodes has no key of d; add it and restart this node',
  });
  await closed.transport.stop();
  const a = await started('a', optionsOfA(at, { nodes: ofD.curve.nodes }));
  expect(await d.transport.identify(at.peers.a)).toBe('a');
  d.transport.reach('a', at.peers.a);
  await resendUntil(() => d.transport.send('a', bytes('from d')), received(a, 'from d'));
  await resendUntil(() => a.transport.send('d', bytes('to d')), received(d, 'to d'));
});

test('a message that is corrupted in transit is not delivered, and its connection is replaced', async () => {
  const at = await endpoints();
  const a = await started('a', { ...optionsOfA(at), heartbeat: 100 });
  const proxy = await corruptingProxy(at.door);
  const shop = await started('shop', { ...optionsOfClient({ ...at, door: proxy.endpoint }), heartbeat: 100 });
  await deliverToA(shop, a, 'to a');
  await resendUntil(() => a.transport.send('shop', bytes('to the shop')), received(shop, 'to the shop'));
  proxy.change('answers');
  a.transport.send('shop', bytes('changed'));
  expect(await reported(shop, 'disconnected')).toMatchObject({ reason: 'its messages cannot be decrypted' });
  await deliverToA(shop, a, 'to a again');
  await resendUntil(() => a.transport.send('shop', bytes('to the shop again')), received(shop, 'to the shop again'));
  proxy.change('requests');
  shop.transport.send('a', bytes('changed'));
  await deliverToA(shop, a, 'to a at last');
  // A frame that was still queued may arrive later, but every delivered frame must be intact.
  const sent = ['to a', 'to the shop', 'changed', 'to a again', 'to the shop again', 'to a at last'];
  for (const probe of [a, shop]) {
    await probe.transport.stop();
    expect((await texts(probe, 1_000_000)).filter((text) => !sent.includes(text))).toEqual([]);
  }
});

test('the ZAP handler answers malformed requests and keeps running', async () => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at));
  const asks = new Dealer({ context: a.transport.unwrap().context, linger: 0 });
  onTestFinished(() => asks.close());
  asks.connect('inproc://zeromq.zap.01');
  const key = Buffer.alloc(32);
  const statuses: string[] = [];
  for (const request of [
    ['nonsense'],
    [''],
    ['', '2.0', '1', 'door', '127.0.0.1', '', 'CURVE', key],
    ['', '1.0', '1', 'window', '127.0.0.1', '', 'CURVE', key],
    ['', '1.0', '1', 'door', '127.0.0.1', '', 'PLAIN', 'user', 'password'],
    ['', '1.0', '1', 'door', '127.0.0.1', '', 'CURVE', 'short'],
    ['', '1.0', '1', 'door', '127.0.0.1', '', 'CURVE', key, 'more'],
    ['', '1.0', '1', 'door', '127.0.0.1', '', 'CURVE', key],
  ]) {
    await asks.send(request);
    const reply = await asks.receive();
    const [version, , status] = reply.slice(reply.findIndex((part) => part.length === 0) + 1);
    expect(version!.toString()).toBe('1.0');
    statuses.push(status!.toString());
  }
  expect(statuses).toEqual([...Array(7).fill('500'), '400']);
  await deliverToA(await started('shop', optionsOfClient(at)), a, 'hello');
});

test('a node without its ZAP handler refuses connections', async () => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at));
  const { zap } = a.transport.unwrap();
  zap!.close();
  const shop = await started('shop', optionsOfClient(at));
  shop.transport.send('a', bytes('let me in'));
  await refusals(a, /at clientBind: /, 2);
  await a.transport.stop();
  expect(await frames(a)).toEqual([]);
});

test('refusals never reveal a secret key', async () => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at));
  connectAsClient(at, withKeys(keys.stranger));
  connectAsNode(at, withKeys(keys.shop));
  const shop = await started('shop', optionsOfClient(at, keys.stranger.secretKey));
  await refusals(shop, /by a/, 1);
  const statuses: unknown[] = [];
  for (const { status$ } of [a, shop]) status$.subscribe((status) => statuses.push(status));
  const all = JSON.stringify([statuses, a.log, shop.log]);
  expect(a.log.length).toBeGreaterThan(0);
  for (const { secretKey } of Object.values(keys)) expect(all).not.toContain(secretKey);
});

test('a stopped node leaves its ports free, with CURVE too', async () => {
  const at = await endpoints();
  const a = probe('a', optionsOfA(at));
  await a.transport.start();
  await a.transport.stop();
  const again = await started('a', optionsOfA(at));
  await deliverToA(await started('b', optionsOfB(at)), again, 'hello');
  await reported(again, 'listening');
});

test('a listed node at the address of another node receives none of its frames', async () => {
  const at = await endpoints();
  const c = await started('c', { bind: at.peers.a, curve: { secretKey: keys.c.secretKey, nodes } }, ['c']);
  const b = await started('b', { ...optionsOfB(at), peers: { a: at.peers.a } } as ZmqOptions, ['a', 'b']);
  b.transport.send('a', bytes('for a'));
  // Three attempts would be enough to try the key of every node.
  await refusals(c, /at bind: a handshake that cannot be decrypted/, 3);
  await Promise.all([b.transport.stop(), c.transport.stop()]);
  expect(await frames(c)).toEqual([]);
});

test('identify does not fall back to plain text for a node without CURVE', async () => {
  const at = await endpoints();
  await started('a', { bind: at.peers.a, peers: at.peers });
  const b = await started('b', optionsOfB(at));
  await expect(b.transport.identify(at.peers.a)).rejects.toMatchObject({
    code: 'NOBODY_ANSWERS',
    message: expect.stringContaining('CURVE'),
  });
});

test('a frame of the default size limit fits despite the overhead of CURVE', async () => {
  const at = await endpoints();
  const [a, b] = await Promise.all([started('a', optionsOfA(at)), started('b', optionsOfB(at))]);
  await connected(b, 'a');
  b.transport.send('a', new Uint8Array(b.transport.capabilities.maxFrameBytes));
  expect((await frames(a))[0]?.length).toBe(16 * 1024 * 1024);
});
