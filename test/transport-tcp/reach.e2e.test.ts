import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { alone, bytes, connected, freeAddresses, freePeers, heard, insist, placeOf, refused, started, texts, told } from './support.js';

test('a free port is known after the start, under the name of the host', async () => {
  const a = await alone('a', { listen: '*:0', host: 'localhost' });
  const address = a.transport.unwrap().server?.address();
  expect(address).toMatchObject({ port: Number(placeOf(a).replace('localhost:', '')) });
  const b = await alone('b');
  b.transport.reach('a', placeOf(a));
  await insist(() => b.transport.send('a', bytes('hello')), heard(a, 'hello'));
});

test('the first frame of a new node can be answered at once', async () => {
  for (let i = 0; i < 10; i++) {
    const [a, d] = await Promise.all([alone('a'), alone('d')]);
    a.transport.inbound$.subscribe(() => a.transport.send('d', bytes('welcome')));
    d.transport.reach('a', placeOf(a));
    d.transport.send('a', bytes('hello'));
    await heard(d, 'welcome');
  }
});

test('frames queued for a node’s old address arrive at the new one', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  for (const text of ['one', 'two', 'three']) a.transport.send('b', bytes(text));
  const b = await alone('b');
  a.transport.reach('b', placeOf(b));
  expect(await texts(b, 3)).toEqual(['one', 'two', 'three']);
});

test('a node that has moved is answered over the connection that it opened, before its new address is known', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const b = await alone('b');
  b.transport.reach('a', placeOf(a));
  b.transport.send('a', bytes('I am elsewhere'));
  await heard(a, 'I am elsewhere');
  a.transport.send('b', bytes('so I see'));
  await heard(b, 'so I see');
});

test('an answer goes to the sender of the frame, even if it has the name of a node that is elsewhere', async () => {
  const [a, b, stranger] = await Promise.all([alone('a'), alone('b'), alone('b')]);
  a.transport.reach('b', placeOf(b));
  await connected(a, 'b');
  a.transport.inbound$.subscribe(() => a.transport.answer(bytes('you are not b')));
  stranger.transport.reach('a', placeOf(a));
  stranger.transport.send('a', bytes('hello'));
  await heard(stranger, 'you are not b');
  expect(a.transport.answer(bytes('to nobody'))).toBe(false);
});

test('a node that moves is reported as disconnected, with the new address, and as connected once it is reached there', async () => {
  const [a, first, second] = await Promise.all([alone('a'), alone('b'), alone('b')]);
  a.transport.reach('b', placeOf(first));
  await connected(a, 'b');
  a.transport.reach('b', placeOf(second));
  expect(await told(a, 'disconnected')).toEqual({ status: 'disconnected', node: 'b', reason: `it is at ${placeOf(second)} now` });
  await insist(() => a.transport.send('b', bytes('hello')), heard(second, 'hello'));
});

test('the connections of a node that is forgotten are closed, both ways', async () => {
  const [a, b] = await Promise.all([alone('a'), alone('b')]);
  a.transport.reach('b', placeOf(b));
  b.transport.reach('a', placeOf(a));
  await Promise.all([connected(a, 'b'), connected(b, 'a')]);
  await insist(() => b.transport.send('a', bytes('hello')), heard(a, 'hello'));
  const { connections } = a.transport.unwrap();
  expect(connections).toHaveLength(2);
  a.transport.forget('b');
  expect(connections.every(({ destroyed }) => destroyed)).toBe(true);
});

test('a client under the name of a node that was reached is refused, until the node is forgotten', async () => {
  const [a, b] = await Promise.all([alone('a'), alone('b')]);
  a.transport.reach('b', placeOf(b));
  const impostor = await started('b', { peers: { a: placeOf(a) } }, ['a']);
  await refused(a, /a client has the id of node b/);
  a.transport.forget('b');
  await insist(() => impostor.transport.send('a', bytes('I am a client')), heard(a, 'I am a client'));
});

test('whoIs reports the reason when no node answers at the address', async () => {
  const d = await alone('d');
  const why = (at: string) => d.transport.whoIs(at).catch((error: { code: string; message: string }) => `${error.code}: ${error.message}`);
  const [free = ''] = await freeAddresses(1);
  const stranger = createServer((socket) => socket.end('220 mail.example.org\r\n')).listen(0, '127.0.0.1');
  const silent = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  const frozen = createServer(() => {}).listen(0, '127.0.0.1');
  onTestFinished(() => {
    stranger.close();
    silent.close();
    frozen.close();
  });
  await Promise.all([stranger, silent, frozen].map((server) => once(server, 'listening')));
  const at = (server: typeof stranger) => `127.0.0.1:${(server.address() as { port: number }).port}`;
  const foreign = await alone('a', {}, 'another');
  expect(await why(free)).toBe(`NOBODY_ANSWERS: cannot identify the node at ${free}: nobody answers at ${free}`);
  expect(await why('kv..b:7101')).toMatch(/^NOBODY_ANSWERS: .*the host name "kv\.\.b" of kv\.\.b:7101 is unknown/);
  expect(await why(at(stranger))).toMatch(/unexpected peer: it does not speak synod-tcp/);
  expect(await why(at(silent))).toMatch(/accepts connections, but closes them before the handshake/);
  expect(await why(at(frozen))).toMatch(/accepts connections, but sends nothing; if it is a node, its process is suspended or overloaded$/);
  expect(await why(placeOf(foreign))).toMatch(/unexpected peer: it is a member of another cluster/);
});

test('whoIs leaves no trace at the node that is asked, and a node can ask itself', async () => {
  const [a, d] = await Promise.all([alone('a'), alone('d')]);
  expect(await Promise.all([d.transport.whoIs(placeOf(a)), a.transport.whoIs(placeOf(a))])).toEqual(['a', 'a']);
  expect(a.transport.send('d', bytes('hello'))).toBe(false);
  await a.transport.stop();
  expect(a.log).toEqual([]);
});

test('a pending whoIs fails when the transport stops', async () => {
  const d = await alone('d');
  const silent = createServer(() => {}).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const asked = d.transport.whoIs(`127.0.0.1:${(silent.address() as { port: number }).port}`).catch(({ code }: { code: string }) => code);
  await d.transport.stop();
  expect(await asked).toBe('STOPPED');
  await expect(d.transport.whoIs('127.0.0.1:1')).rejects.toMatchObject({ code: 'NOT_RUNNING' });
});
