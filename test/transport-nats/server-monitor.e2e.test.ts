import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { nextTurn } from '../support/sockets.js';
import { pausableProxy } from './proxy.js';
import {
  bytes,
  dialerFor,
  type NatsServer,
  natsServer,
  received,
  reported,
  resendUntil,
  runningNatsCluster,
  runningNatsServer,
  started,
} from './support.js';

/** Starts a on the first of two servers and b on the second. */
const acrossServers = async () => {
  const [one, two] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
  const a = await started('a', { servers: one.url, heartbeat: 200 });
  const b = await started('b', { servers: two.url });
  await expect.poll(() => a.transport.unwrap().info?.connect_urls).toHaveLength(2);
  return { a, b, one };
};

test('a node leaves a silent server although its socket is full', async () => {
  const { a, b, one } = await acrossServers();
  one.pause();
  for (let i = 0; i < 32; i++) a.transport.send('b', new Uint8Array(1024 * 1024));
  expect(await reported(a, 'unreachable')).toMatchObject({ at: `127.0.0.1:${one.port}`, reason: 'the server does not respond' });
  await resendUntil(() => a.transport.send('b', bytes('moved')), received(b, 'moved'));
});

test('a node leaves a server in lame duck mode before that closes the connection', async () => {
  const { a, b, one } = await acrossServers();
  one.enterLameDuckMode();
  expect((await reported(a, 'unreachable')).reason).toBe('the server is shutting down (lame duck mode)');
  await resendUntil(() => b.transport.send('a', bytes('moved')), received(a, 'moved'));
});

test('a silent server behind a load balancer is not mistaken for a slow one', async () => {
  const [one, two] = [await runningNatsServer(), await runningNatsServer()];
  let target = one;
  const a = await started('a', { servers: (await pausableProxy(() => target.port)).url, heartbeat: 200 });
  const b = await started('b', { servers: two.url });
  const statuses: string[] = [];
  a.status$.subscribe(({ status }) => statuses.push(status));
  one.pause();
  target = two;
  await resendUntil(() => a.transport.send('b', bytes('moved')), received(b, 'moved'));
  expect(statuses).not.toContain('slow');
});

test('a process that is repeatedly blocked for many heartbeats keeps its connection', async () => {
  const { a, b } = await acrossServers();
  const connection = a.transport.unwrap();
  for (const ms of [1_200, 250, 250, 250, 250, 250]) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    await nextTurn();
  }
  await resendUntil(() => b.transport.send('a', bytes('still there')), received(a, 'still there'));
  expect(a.transport.unwrap()).toBe(connection);
});

test('a node leaves a server that has no route to the other nodes', async () => {
  const [isolated, other] = [await runningNatsServer(), await natsServer()];
  const a = await started('a', { servers: `${isolated.url}, ${other.url}`, heartbeat: 100 });
  await other.start();
  const b = await started('b', { servers: other.url });
  await resendUntil(() => b.transport.send('a', bytes('found')), received(a, 'found'));
  expect((await reported(a, 'unreachable')).reason).toBe('the other nodes answer only through another server');
});

test('the next server is tried while the attempt at a silent one is pending', async () => {
  const events: string[] = [];
  const silent = createServer((socket) => socket.on('error', () => {}).on('close', () => events.push('gave up')));
  onTestFinished(() => void silent.close());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const { port } = await runningNatsServer();
  const next = await pausableProxy(() => {
    events.push('tried the next');
    return port;
  });
  const dialer = dialerFor({ servers: [`127.0.0.1:${(silent.address() as AddressInfo).port}`] });
  dialer.setAdvertisedServers([new URL(next.url).host]);
  await (await dialer.dial(new AbortController().signal, () => {}))?.close();
  // The probe and the NATS client each connect once.
  await expect.poll(() => events).toEqual(['tried the next', 'tried the next', 'gave up']);
});

test('frames for a peer that stops reading are dropped, and flow again once it reads', async () => {
  const { url, port } = await runningNatsServer();
  const proxy = await pausableProxy(() => port);
  const [a, b] = [await started('a', { servers: url, queueBytes: 1024 ** 4 }), await started('b', { servers: proxy.url })];
  const release = proxy.hold();
  const drop = await resendUntil(() => a.transport.send('b', new Uint8Array(200_000)), reported(a, 'dropped'));
  expect(drop).toMatchObject({ node: 'b', reason: 'queue full' });
  release();
  await resendUntil(() => a.transport.send('b', bytes('again')), received(b, 'again'));
});
