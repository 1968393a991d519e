import { once } from 'node:events';
import { createServer } from 'node:net';
import { memoryStorage, startNode } from '@synod/core';
import { newCurveKeys, zmqTransport } from '@synod/transport-zmq';
import { filter, firstValueFrom } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { Pull, Push, Router } from 'zeromq';
import { cluster, counters } from '../support/counters.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import {
  bytes,
  connected,
  frames,
  freeEndpoints,
  freePeers,
  type Probe,
  probe,
  received,
  reported,
  resendUntil,
  started,
  texts,
} from './support.js';

const pair = async (options = {}) => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers, ...options });
  const b = await started('b', { bind: peers.b, peers, ...options });
  await connected(a, 'b');
  return { a, b, peers };
};

/** Connects a raw PUSH socket to `endpoint`. */
const rawSender = (endpoint: string): Push => {
  const push = new Push({ linger: 0 });
  push.connect(endpoint);
  onTestFinished(() => push.close());
  return push;
};

test('a frame for an unknown node is dropped and counted', async () => {
  const { a } = await pair();
  expect(a.transport.send('z', bytes('lost'))).toBe(false);
  expect(await reported(a, 'dropped')).toMatchObject({ node: 'z', count: 1, reason: 'unknown node' });
});

test('an inbound frame over the limit is dropped and reported, and later frames arrive', async () => {
  const { a, b, peers } = await pair({ maxFrameBytes: 2048 });
  const push = rawSender(peers.b);
  await push.send(Buffer.alloc(2048, 1));
  await push.send(Buffer.alloc(2049, 2));
  await push.send('from the same');
  await received(b, 'from the same');
  a.transport.send('b', bytes('from another'));
  await received(b, 'from another');
  expect((await frames(b, 3)).map(({ length }) => length)).toEqual([2048, 13, 12]);
  expect((await reported(b, 'refused')).reason).toBe('a frame of more than 2048 bytes; give all nodes the same maxFrameBytes');
});

test('a multipart message is refused, and the next frame arrives', async () => {
  const { b, peers } = await pair();
  const push = rawSender(peers.b);
  await push.send(['two', 'parts']);
  await push.send('one part');
  expect(await texts(b)).toEqual(['one part']);
  expect((await reported(b, 'refused')).reason).toContain('multipart');
});

const ANY_PORT = { bind: 'tcp://127.0.0.1:*' };
const standalone = (self: string, options = {}): Promise<Probe> => started(self, { ...ANY_PORT, ...options }, [self]);

const reachedAt = ({ transport }: Probe): string => {
  const at = transport.reachedAt;
  if (at === undefined) throw new Error('no address');
  return at;
};

test('a node that binds tcp://*:* reports the ports that it got', async () => {
  // Redirect the wildcard address, so that the test listens only on loopback.
  const requested: string[] = [];
  for (const { prototype } of [Pull, Router]) {
    const { bind } = prototype;
    const value = function (this: Pull, endpoint: string): Promise<void> {
      requested.push(endpoint);
      return bind.call(this, endpoint.replace('//*:', '//127.0.0.1:'));
    };
    Object.defineProperty(prototype, 'bind', { value, configurable: true });
    onTestFinished(() => void Reflect.deleteProperty(prototype, 'bind'));
  }
  const a = await standalone('a', { bind: 'tcp://*:*', clientBind: 'tcp://*:*' });
  const { pull, router } = a.transport.unwrap();
  expect(requested).toEqual(['tcp://*:*', 'tcp://*:*']);
  expect((await reported(a, 'listening')).at).toBe(pull?.lastEndpoint);
  expect(reachedAt(a)).toBe(`${pull?.lastEndpoint} door ${router?.lastEndpoint}`);
  const b = await standalone('b');
  b.transport.reach('a', reachedAt(a));
  await resendUntil(() => b.transport.send('a', bytes('hello')), received(a, 'hello'));
});

test('the first frame of a new node can be answered at once', async () => {
  for (let i = 0; i < 10; i++) {
    const [a, d] = await Promise.all([standalone('a'), standalone('d')]);
    a.transport.inbound$.subscribe(() => a.transport.send('d', bytes('welcome')));
    d.transport.reach('a', reachedAt(a));
    d.transport.send('a', bytes('hello'));
    await received(d, 'welcome');
  }
});

test('frames queued for a node’s old address arrive at the new one', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  for (const text of ['one', 'two', 'three']) a.transport.send('b', bytes(text));
  const b = await standalone('b');
  a.transport.reach('b', reachedAt(b));
  expect(await texts(b, 3)).toEqual(['one', 'two', 'three']);
});

test('a node that moves is reported as disconnected, with the new address, and as connected once it is reached there', async () => {
  const [a, first, second] = await Promise.all([standalone('a'), standalone('b'), standalone('b')]);
  a.transport.reach('b', reachedAt(first));
  await connected(a, 'b');
  const [endpoint = ''] = reachedAt(second).split(' ');
  a.transport.reach('b', endpoint);
  expect(await reported(a, 'disconnected')).toEqual({ status: 'disconnected', node: 'b', reason: `it is at ${endpoint} now` });
  await resendUntil(() => a.transport.send('b', bytes('hello')), received(second, 'hello'));
});

test('forget() closes the socket to the node', async () => {
  const [a, b] = await Promise.all([standalone('a'), standalone('b')]);
  a.transport.reach('b', reachedAt(b));
  await connected(a, 'b');
  const socket = a.transport.unwrap().connections.get('b');
  a.transport.forget('b');
  expect(socket?.closed).toBe(true);
  expect([...a.transport.unwrap().connections]).toEqual([]);
});

test('a client identifies and reaches nodes through their client endpoints', async () => {
  const [door = ''] = await freeEndpoints(1);
  const a = await standalone('a', { clientBind: door });
  const b = await standalone('b', { clientBind: 'tcp://127.0.0.1:*' });
  const shop = await started('shop', { servers: { a: door } }, ['a']);
  expect(await Promise.all([shop.transport.identify(door), shop.transport.identify(reachedAt(b))])).toEqual(['a', 'b']);
  shop.transport.reach('b', reachedAt(b));
  await resendUntil(() => shop.transport.send('b', bytes('from the shop')), received(b, 'from the shop'));
  b.transport.send('shop', bytes('to the shop'));
  await received(shop, 'to the shop');
  await resendUntil(() => shop.transport.send('a', bytes('still here')), received(a, 'still here'));
  const doorless = await standalone('c');
  shop.transport.reach('c', reachedAt(doorless));
  expect(shop.transport.send('c', bytes('hello'))).toBe(false);
});

test('a client with the id of a node added by reach() is refused until forget() removes that node', async () => {
  const [door = ''] = await freeEndpoints(1);
  const [a, b] = await Promise.all([standalone('a', { clientBind: door }), standalone('b')]);
  a.transport.reach('b', reachedAt(b));
  const impostor = await started('b', { servers: { a: door } }, ['a']);
  await resendUntil(
    () => impostor.transport.send('a', bytes('I am b')),
    reported(a, 'refused', ({ reason }) => reason.includes('listed node b')),
  );
  a.transport.forget('b');
  await resendUntil(() => impostor.transport.send('a', bytes('I am a client')), received(a, 'I am a client'));
});

test('identify reports the reason when no node answers at the address', async () => {
  const d = await standalone('d');
  const why = (at: string) =>
    d.transport.identify(at).catch((error: { code: string; message: string }) => `${error.code}: ${error.message}`);
  const [free = ''] = await freeEndpoints(1);
  const stranger = createServer((socket) => socket.end('220 mail.example.org\r\n')).listen(0, '127.0.0.1');
  onTestFinished(() => void stranger.close());
  await once(stranger, 'listening');
  const { port } = stranger.address() as { port: number };
  const mail = `tcp://127.0.0.1:${port}`;
  const foreign = probe('a', ANY_PORT, ['a'], 'another');
  await foreign.transport.start();
  const [noListener, noHost, noNode, silent] = await Promise.all([why(free), why('tcp://kv..b:7101'), why(mail), why(reachedAt(foreign))]);
  expect(noListener).toBe(`NOBODY_ANSWERS: cannot identify the node at ${free}: no response from ${free}`);
  expect(noHost).toMatch(/^NOBODY_ANSWERS: .*the host name "kv..b"/);
  expect(noNode).toContain(`${mail} closes the connection: is it another kind of endpoint`);
  expect(silent).toMatch(/the handshake got no reply\. Check that it is a node of this cluster .* it can reach this node at tcp:/);
});

test('a pending identify fails when the transport stops', async () => {
  const d = await standalone('d');
  const [free = ''] = await freeEndpoints(1);
  const asked = d.transport.identify(free).catch(({ code }: { code: string }) => code);
  await d.transport.stop();
  expect(await asked).toBe('STOPPED');
  await expect(d.transport.identify(free)).rejects.toMatchObject({ code: 'NOT_RUNNING' });
});

test('three nodes and a client agree over CURVE, and a node of another cluster is refused though its key is listed', async () => {
  const peers = await freePeers();
  const [a, b, c] = (await freeEndpoints(3)) as [string, string, string];
  const keys = { a: newCurveKeys(), b: newCurveKeys(), c: newCurveKeys(), shop: newCurveKeys() };
  const nodes = { a: keys.a.publicKey, b: keys.b.publicKey, c: keys.c.publicKey };
  const doors = { a, b, c };
  const start = (self: 'a' | 'b' | 'c', name?: string) =>
    startNode(
      { self, cluster, ...(name !== undefined && { name }) },
      zmqTransport({
        bind: peers[self],
        peers,
        clientBind: doors[self],
        curve: { secretKey: keys[self].secretKey, nodes, clients: [keys.shop.publicKey] },
      }),
      memoryStorage(),
      counters,
    );
  const [first, second, third] = await Promise.all([start('a'), start('b'), start('c')]);
  const curve = { secretKey: keys.shop.secretKey, nodes };
  const client = await startNode({ self: 'shop', cluster }, zmqTransport({ servers: doors, curve }), counters);
  const running = [client, first, second];
  onTestFinished(async () => {
    await Promise.all(running.map((node) => node.stop()));
  });
  expect(await third.of(counters).submit({ add: 2 }, LONG_DEADLINE)).toBe(2);
  expect(await client.of(counters).submit({ add: 3 }, LONG_DEADLINE)).toBe(5);
  await third.stop();
  const refused = firstValueFrom(first.events$.pipe(filter(({ event }) => event === 'frame refused')));
  running.push(await start('c', 'another'));
  expect(await refused).toMatchObject({ reason: 'cluster: a frame of another cluster' });
  expect(await client.of(counters).submit({ add: 1 }, LONG_DEADLINE)).toBe(6);
});
