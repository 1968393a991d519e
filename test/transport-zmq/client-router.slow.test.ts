import { ControlFrames } from '@synod/core/transport';
import { filter, firstValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { Dealer } from 'zeromq';
import { endpoints, keys, nodes, optionsOfA, withKeys } from './curve-deployment.js';
import {
  bytes,
  connected,
  frames,
  freeEndpoints,
  freePeers,
  NODES,
  type Probe,
  probe,
  received,
  refusals,
  reported,
  resendUntil,
  started,
} from './support.js';

/** Starts a node with a client endpoint, which echoes every frame to the client `shop`. */
const echoing = async () => {
  const [door] = (await freeEndpoints(1)) as [string];
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, clientBind: door });
  a.transport.inbound$.subscribe((frame) => {
    a.transport.send('shop', bytes(`echo of ${Buffer.from(frame).toString()}`));
  });
  return { a, door };
};

const client = (door: string, self = 'shop'): Promise<Probe> => started(self, { servers: { a: door } });

const roundTrip = (from: Probe, text: string) =>
  resendUntil(() => from.transport.send('a', bytes(text)), received(from, `echo of ${text}`));

/** Connects a raw socket to the client endpoint. */
const rawClient = (door: string, routingId: string | null): Dealer => {
  const dealer = new Dealer({ linger: 0, ...(routingId !== null && { routingId }) });
  dealer.connect(door);
  onTestFinished(() => dealer.close());
  return dealer;
};

test('a reply returns over the connection that the client opened', async () => {
  const { door } = await echoing();
  const shop = await client(door);
  expect(shop.transport.send('a', bytes('hello'))).toBe(true);
  await received(shop, 'echo of hello');
});

test('a large reply arrives unchanged', async () => {
  const { a, door } = await echoing();
  const shop = await client(door);
  await roundTrip(shop, 'hello');
  const large = Uint8Array.from({ length: 1_000_000 }, (_, i) => (i * 7) % 256);
  a.transport.send('shop', Uint8Array.from(large));
  const got = await firstValueFrom(shop.frames$.pipe(filter(({ length }) => length === large.length)));
  expect(Buffer.compare(got, large)).toBe(0);
});

test('a single frame that is sent before the node starts is delivered and answered', async () => {
  const [door] = (await freeEndpoints(1)) as [string];
  const shop = await client(door);
  expect(shop.transport.send('a', bytes('hello'))).toBe(true);
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, clientBind: door });
  await received(a, 'hello');
  a.transport.send('shop', bytes('hello to you'));
  await received(shop, 'hello to you');
});

test('a frame for a client that never connected is dropped', async () => {
  const { a } = await echoing();
  expect(a.transport.send('shop', bytes('hello'))).toBe(false);
  expect(await reported(a, 'dropped')).toMatchObject({ node: 'shop', reason: 'unknown node' });
});

test('a client cannot send to a node whose client endpoint it does not know', async () => {
  const { door } = await echoing();
  const shop = await client(door);
  expect(shop.transport.send('b', bytes('hello'))).toBe(false);
  expect(shop.transport.send('shop', bytes('hello'))).toBe(false);
});

test('a client that restarts under its name gets its replies', async () => {
  const { door } = await echoing();
  const first = await client(door);
  await roundTrip(first, 'first run');
  await first.transport.stop();
  const second = await client(door);
  await roundTrip(second, 'second run');
});

test('a new connection of a client replaces its older one that is still open', async () => {
  const { door } = await echoing();
  const first = await client(door);
  await roundTrip(first, 'first run');
  const second = await client(door);
  await roundTrip(second, 'second run');
});

test('a disconnected client is forgotten, and frames for it are counted as dropped', async () => {
  const { a, door } = await echoing();
  const shop = await client(door);
  await roundTrip(shop, 'hello');
  await shop.transport.stop();
  const dropped = reported(a, 'dropped', ({ reason }) => reason === 'client gone');
  await resendUntil(() => a.transport.send('shop', bytes('are you there?')), dropped);
  expect(await dropped).toMatchObject({ node: 'shop' });
  expect(a.transport.send('shop', bytes('are you there?'))).toBe(false);
});

test('a client that does not read does not block other clients', async () => {
  const [door] = (await freeEndpoints(1)) as [string];
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, clientBind: door });
  const deaf = rawClient(door, 'deaf');
  await deaf.send('hello');
  await received(a, 'hello');
  const shop = await client(door);
  shop.transport.send('a', bytes('from the shop'));
  await received(a, 'from the shop');
  for (let i = 0; i < 5_000; i++) {
    a.transport.send('deaf', Buffer.alloc(16 * 1024));
    if (i % 100 === 0) await new Promise((done) => setImmediate(done));
  }
  expect(await reported(a, 'dropped')).toMatchObject({ node: 'deaf', reason: 'queue full' });
  a.transport.send('shop', bytes('past the deaf one'));
  await received(shop, 'past the deaf one');
});

test('clients with a node’s name or an invalid name, and multipart messages, are refused', async () => {
  const { a, door } = await echoing();
  await rawClient(door, 'b').send('I am b');
  await rawClient(door, null).send('no name');
  await rawClient(door, 'not a name').send('invalid name');
  await rawClient(door, 'parted').send(['two', 'parts']);
  const shop = await client(door);
  await roundTrip(shop, 'hello');
  const impostor = await reported(a, 'refused', ({ reason }) => reason.includes('listed node b'));
  expect(impostor.reason).toContain('at the client endpoint');
  let others = 0;
  await reported(a, 'refused', ({ reason }) => {
    if (reason.includes('not a client frame')) others += Number(/\((\d+) times\)/.exec(reason)?.[1] ?? 1);
    return others === 3;
  });
  expect(await frames(a, 1)).toEqual([Buffer.from('hello')]);
});

test('a server tracks a bounded number of clients, and evicts the least recently seen first', async () => {
  const [door] = (await freeEndpoints(1)) as [string];
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, clientBind: door, maxClients: 2 });
  for (const name of ['one', 'two', 'three']) {
    const dealer = rawClient(door, name);
    await dealer.send(`I am ${name}`);
    await received(a, `I am ${name}`);
  }
  expect(['one', 'two', 'three'].map((name) => a.transport.send(name, bytes('hello')))).toEqual([false, true, true]);
});

test('a client uses the reachable nodes while others are down', async () => {
  const { door } = await echoing();
  const [shut] = (await freeEndpoints(1)) as [string];
  const shop = await started('shop', { servers: { a: door, b: shut } });
  for (let i = 0; i < 100; i++) shop.transport.send('b', bytes('anyone?'));
  await roundTrip(shop, 'hello');
  await connected(shop, 'a');
});

test('a client cannot use the name of the node that it connects to', async () => {
  const { a, door } = await echoing();
  await rawClient(door, 'a').send('I am a');
  expect((await reported(a, 'refused')).reason).toContain('listed node a');
  await a.transport.stop();
  expect(await frames(a)).toEqual([]);
});

/** Returns a frame with a valid header, for node a. */
const frameFrom = (sender: string): Uint8Array => Buffer.concat([new ControlFrames(sender, 'test').write('', 'a'), bytes('messages')]);

test('frames in the name of a member or a joining node are refused, and a client’s own are delivered', async () => {
  const { a, door } = await echoing();
  const [bind] = (await freeEndpoints(1)) as [string];
  const joiner = await started('d', { bind }, ['d']);
  expect(await joiner.transport.identify(a.transport.reachedAt as string)).toBe('a');
  const shop = rawClient(door, 'shop');
  for (const node of ['a', 'b', 'd']) {
    await shop.send(frameFrom(node));
    await shop.send(new ControlFrames(node, 'test').write('!', 'a'));
  }
  await shop.send(frameFrom('shop'));
  expect(await frames(a)).toEqual([frameFrom('shop')]);
  for (const node of ['a', 'b', 'd']) await refusals(a, new RegExp(`a frame in the name of node ${node}`), 2);
  joiner.transport.reach('a', a.transport.reachedAt as string);
  await resendUntil(() => joiner.transport.send('a', frameFrom('d')), received(a, Buffer.from(frameFrom('d')).toString()));
});

test.each([
  ['a node that has a CURVE key, and whose address is not known yet', 'd'],
  ['an instance of a member, which shares its request ids', 'b.0a1b2c3d'],
])('a client cannot send in the name of %s', async (_, sender) => {
  const at = await endpoints();
  const a = await started('a', optionsOfA(at, { nodes: { ...nodes, d: keys.stranger.publicKey } }));
  const client = new Dealer({ linger: 0, routingId: 'b-shop', ...withKeys(keys.shop) });
  onTestFinished(() => client.close());
  client.connect(at.door);
  await client.send(frameFrom(sender));
  await client.send(frameFrom('b-shop'));
  expect(await frames(a)).toEqual([frameFrom('b-shop')]);
});

test('a client cannot announce an endpoint, which would displace those of joining nodes', async () => {
  const { a, door } = await echoing();
  const [endpoint] = (await freeEndpoints(1)) as [string];
  const shop = rawClient(door, 'shop');
  await shop.send(new ControlFrames('d', 'test').write('@', 'a', endpoint));
  await shop.send(new ControlFrames('d', 'test').write('*', '', `1 ${endpoint}`));
  await refusals(a, /a frame that announces a node's endpoint/, 2);
  expect(a.transport.send('d', bytes('hello'))).toBe(false);
});

test('a client with another cluster name learns the name of the node’s cluster, also from a probe', async () => {
  const { door } = await echoing();
  const shop = probe('shop', { servers: { a: door } }, NODES, 'old name');
  await shop.transport.start();
  const reason = 'it is a member of another cluster, named "test" instead of "old name"';
  expect(await reported(shop, 'disconnected')).toMatchObject({ node: 'a', reason, diagnosis: { code: 'OTHER_CLUSTER' } });
  await expect(shop.transport.identify(door)).rejects.toThrow(reason);
});
