import { once } from 'node:events';
import { createServer, Server } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  addressOf,
  bytes,
  connected,
  freeAddresses,
  freePeers,
  received,
  refused,
  reported,
  resendUntil,
  standalone,
  started,
  texts,
} from './support.js';

test('a node that listens on *:0 advertises its host option with the port that it got', async () => {
  // Redirect the wildcard address, so that the test listens only on loopback.
  const listen = vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (this: Server, options, onListening) {
    return this.listen({ ...(options as object), host: '127.0.0.1' }, onListening);
  });
  onTestFinished(() => listen.mockRestore());
  const a = await standalone('a', { listen: '*:0', host: 'localhost' });
  expect(listen.mock.calls[0]?.[0]).toEqual({ port: 0, exclusive: true });
  const address = a.transport.unwrap().server?.address();
  expect(address).toMatchObject({ port: Number(addressOf(a).replace('localhost:', '')) });
  const b = await standalone('b');
  b.transport.reach('a', addressOf(a));
  await resendUntil(() => b.transport.send('a', bytes('hello')), received(a, 'hello'));
});

test('the first frame of a new node can be answered at once', async () => {
  for (let i = 0; i < 10; i++) {
    const [a, d] = await Promise.all([standalone('a'), standalone('d')]);
    a.transport.inbound$.subscribe(() => a.transport.send('d', bytes('welcome')));
    d.transport.reach('a', addressOf(a));
    d.transport.send('a', bytes('hello'));
    await received(d, 'welcome');
  }
});

test('frames queued for a node’s old address arrive at the new one', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  for (const text of ['one', 'two', 'three']) a.transport.send('b', bytes(text));
  const b = await standalone('b');
  a.transport.reach('b', addressOf(b));
  expect(await texts(b, 3)).toEqual(['one', 'two', 'three']);
});

test('a node that has moved is answered over the connection that it opened, before its new address is known', async () => {
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers });
  const b = await standalone('b');
  b.transport.reach('a', addressOf(a));
  b.transport.send('a', bytes('I am elsewhere'));
  await received(a, 'I am elsewhere');
  a.transport.send('b', bytes('so I see'));
  await received(b, 'so I see');
});

test('answer() replies over the sender’s connection, even if a node with that name is known at another address', async () => {
  const [a, b, stranger] = await Promise.all([standalone('a'), standalone('b'), standalone('b')]);
  a.transport.reach('b', addressOf(b));
  await connected(a, 'b');
  a.transport.inbound$.subscribe(() => a.transport.answer(bytes('you are not b')));
  stranger.transport.reach('a', addressOf(a));
  stranger.transport.send('a', bytes('hello'));
  await received(stranger, 'you are not b');
  expect(a.transport.answer(bytes('outside a frame handler'))).toBe(false);
});

test('a node that moves is reported as disconnected, with the new address, and as connected once it is reached there', async () => {
  const [a, first, second] = await Promise.all([standalone('a'), standalone('b'), standalone('b')]);
  a.transport.reach('b', addressOf(first));
  await connected(a, 'b');
  a.transport.reach('b', addressOf(second));
  expect(await reported(a, 'disconnected')).toEqual({ status: 'disconnected', node: 'b', reason: `it is at ${addressOf(second)} now` });
  await resendUntil(() => a.transport.send('b', bytes('hello')), received(second, 'hello'));
});

test('forget() closes the inbound and outbound connections of the node', async () => {
  const [a, b] = await Promise.all([standalone('a'), standalone('b')]);
  a.transport.reach('b', addressOf(b));
  b.transport.reach('a', addressOf(a));
  await Promise.all([connected(a, 'b'), connected(b, 'a')]);
  await resendUntil(() => b.transport.send('a', bytes('hello')), received(a, 'hello'));
  const { connections } = a.transport.unwrap();
  expect(connections).toHaveLength(2);
  a.transport.forget('b');
  expect(connections.every(({ destroyed }) => destroyed)).toBe(true);
});

test('a client with the id of a node added by reach() is refused until forget() removes that node', async () => {
  const [a, b] = await Promise.all([standalone('a'), standalone('b')]);
  a.transport.reach('b', addressOf(b));
  const impostor = await started('b', { peers: { a: addressOf(a) } }, ['a']);
  await refused(a, /a client has the id of node b/);
  a.transport.forget('b');
  await resendUntil(() => impostor.transport.send('a', bytes('I am a client')), received(a, 'I am a client'));
});

test('identify reports the reason when no node answers at the address', async () => {
  const d = await standalone('d');
  const why = (at: string) =>
    d.transport.identify(at).catch((error: { code: string; message: string }) => `${error.code}: ${error.message}`);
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
  const foreign = await standalone('a', {}, 'another');
  expect(await why(free)).toBe(`NOBODY_ANSWERS: cannot identify the node at ${free}: no response from ${free}`);
  expect(await why('kv..b:7101')).toMatch(/^NOBODY_ANSWERS: .*the host name "kv\.\.b" of kv\.\.b:7101 is unknown/);
  expect(await why(at(stranger))).toMatch(/unexpected peer: it does not speak synod-tcp/);
  expect(await why(at(silent))).toMatch(/accepts connections, but closes them before the handshake/);
  expect(await why(at(frozen))).toMatch(/accepts connections, but sends nothing; if it is a node, its process is suspended or overloaded$/);
  expect(await why(addressOf(foreign))).toMatch(/unexpected peer: it is a member of another cluster/);
});

test('identify does not register the caller at the probed node, and a node can probe itself', async () => {
  const [a, d] = await Promise.all([standalone('a'), standalone('d')]);
  expect(await Promise.all([d.transport.identify(addressOf(a)), a.transport.identify(addressOf(a))])).toEqual(['a', 'a']);
  expect(a.transport.send('d', bytes('hello'))).toBe(false);
  await a.transport.stop();
  expect(a.log).toEqual([]);
});

test('a pending identify fails when the transport stops', async () => {
  const d = await standalone('d');
  const silent = createServer(() => {}).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const asked = d.transport
    .identify(`127.0.0.1:${(silent.address() as { port: number }).port}`)
    .catch(({ code }: { code: string }) => code);
  await d.transport.stop();
  expect(await asked).toBe('STOPPED');
  await expect(d.transport.identify('127.0.0.1:1')).rejects.toMatchObject({ code: 'NOT_RUNNING' });
});
