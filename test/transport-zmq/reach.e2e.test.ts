import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { bytes, connected, freeEndpoints, freePeers, heard, insist, type Probe, probe, started, texts, told } from './support.js';

const ANYWHERE = { bind: 'tcp://127.0.0.1:*' };
const alone = (self: string, options = {}): Promise<Probe> => started(self, { ...ANYWHERE, ...options }, [self]);

const reachedAt = ({ transport }: Probe): string => {
  const at = transport.reachedAt;
  if (at === undefined) throw new Error('no address');
  return at;
};

test('free ports are known after the start, under the name of the host', async () => {
  const a = await alone('a', { bind: 'tcp://*:*', host: 'localhost', door: 'tcp://*:*' });
  const { pull, router } = a.transport.unwrap();
  const port = (endpoint?: string | null) => endpoint?.split(':').at(-1);
  expect(reachedAt(a)).toBe(`tcp://localhost:${port(pull?.lastEndpoint)} door tcp://localhost:${port(router?.lastEndpoint)}`);
  const b = await alone('b');
  b.transport.reach('a', reachedAt(a));
  await insist(() => b.transport.send('a', bytes('hello')), heard(a, 'hello'));
});

test('the first frame of a new node can be answered at once', async () => {
  for (let i = 0; i < 10; i++) {
    const [a, d] = await Promise.all([alone('a'), alone('d')]);
    a.transport.inbound$.subscribe(() => a.transport.send('d', bytes('welcome')));
    d.transport.reach('a', reachedAt(a));
    d.transport.send('a', bytes('hello'));
    await heard(d, 'welcome');
  }
});

test('frames queued for a node’s old address arrive at the new one', async () => {
  const peers = await freePeers();
  const a = await started('a', { bind: peers.a, peers });
  for (const text of ['one', 'two', 'three']) a.transport.send('b', bytes(text));
  const b = await alone('b');
  a.transport.reach('b', reachedAt(b));
  expect(await texts(b, 3)).toEqual(['one', 'two', 'three']);
});

test('a node that moves is reported as disconnected, with the new address, and as connected once it is reached there', async () => {
  const [a, first, second] = await Promise.all([alone('a'), alone('b'), alone('b')]);
  a.transport.reach('b', reachedAt(first));
  await connected(a, 'b');
  const [endpoint = ''] = reachedAt(second).split(' ');
  a.transport.reach('b', endpoint);
  expect(await told(a, 'disconnected')).toEqual({ status: 'disconnected', node: 'b', reason: `it is at ${endpoint} now` });
  await insist(() => a.transport.send('b', bytes('hello')), heard(second, 'hello'));
});

test('the socket of a node that is forgotten is closed', async () => {
  const [a, b] = await Promise.all([alone('a'), alone('b')]);
  a.transport.reach('b', reachedAt(b));
  await connected(a, 'b');
  const socket = a.transport.unwrap().connections.get('b');
  a.transport.forget('b');
  expect(socket?.closed).toBe(true);
  expect([...a.transport.unwrap().connections]).toEqual([]);
});

test('a client finds out who is behind a door, and goes to the door of an address', async () => {
  const [door = ''] = await freeEndpoints(1);
  const a = await alone('a', { door });
  const b = await alone('b', { door: 'tcp://127.0.0.1:*' });
  const shop = await started('shop', { doors: { a: door } }, ['a']);
  expect(await Promise.all([shop.transport.whoIs(door), shop.transport.whoIs(reachedAt(b))])).toEqual(['a', 'b']);
  shop.transport.reach('b', reachedAt(b));
  await insist(() => shop.transport.send('b', bytes('from the shop')), heard(b, 'from the shop'));
  b.transport.send('shop', bytes('to the shop'));
  await heard(shop, 'to the shop');
  await insist(() => shop.transport.send('a', bytes('still here')), heard(a, 'still here'));
  const doorless = await alone('c');
  shop.transport.reach('c', reachedAt(doorless));
  expect(shop.transport.send('c', bytes('hello'))).toBe(false);
});

test('a client under the name of a node that was reached is refused at the door, until the node is forgotten', async () => {
  const [door = ''] = await freeEndpoints(1);
  const [a, b] = await Promise.all([alone('a', { door }), alone('b')]);
  a.transport.reach('b', reachedAt(b));
  const impostor = await started('b', { doors: { a: door } }, ['a']);
  await insist(
    () => impostor.transport.send('a', bytes('I am b')),
    told(a, 'refused', ({ reason }) => reason.includes('listed node b')),
  );
  a.transport.forget('b');
  await insist(() => impostor.transport.send('a', bytes('I am a client')), heard(a, 'I am a client'));
});

test('whoIs reports the reason when no node answers at the address', async () => {
  const d = await alone('d');
  const why = (at: string) => d.transport.whoIs(at).catch((error: { code: string; message: string }) => `${error.code}: ${error.message}`);
  const [free = ''] = await freeEndpoints(1);
  const stranger = createServer((socket) => socket.end('220 mail.example.org\r\n')).listen(0, '127.0.0.1');
  onTestFinished(() => void stranger.close());
  await once(stranger, 'listening');
  const { port } = stranger.address() as { port: number };
  const mail = `tcp://127.0.0.1:${port}`;
  const foreign = probe('a', ANYWHERE, ['a'], 'another');
  await foreign.transport.start();
  const [nobody, noHost, noNode, silent] = await Promise.all([
    why(free),
    why('tcp://no-such-host.invalid:7101'),
    why(mail),
    why(reachedAt(foreign)),
  ]);
  expect(nobody).toBe(`NOBODY_ANSWERS: cannot identify the node at ${free}: nobody answers at ${free}`);
  expect(noHost).toMatch(/^NOBODY_ANSWERS: .*the host name "no-such-host.invalid"/);
  expect(noNode).toContain(`${mail} closes the connection: is it another kind of endpoint`);
  expect(silent).toMatch(/the handshake got no reply\. Check that it is a node of this cluster .* it can reach this node at tcp:/);
});

test('a pending whoIs fails when the transport stops', async () => {
  const d = await alone('d');
  const [free = ''] = await freeEndpoints(1);
  const asked = d.transport.whoIs(free).catch(({ code }: { code: string }) => code);
  await d.transport.stop();
  expect(await asked).toBe('STOPPED');
  await expect(d.transport.whoIs(free)).rejects.toMatchObject({ code: 'NOT_RUNNING' });
});
