import { createServer } from 'node:net';
import { colocated, silentLogger } from '@synod/core';
import { DropCounter } from '@synod/core/transport';
import { expect, onTestFinished, test } from 'vitest';
import { ManagedUplink } from '../../packages/transport-nats/src/managed-uplink.js';
import { checkOptions } from '../../packages/transport-nats/src/options.js';
import { probe as probeServer } from '../../packages/transport-nats/src/server-probe.js';
import { Subjects } from '../../packages/transport-nats/src/subjects.js';
import { nextTurn } from '../support/sockets.js';
import { pausableProxy } from './proxy.js';
import {
  bytes,
  dialerFor,
  freePorts,
  type NatsServer,
  natsServer,
  policyFor,
  probe,
  received,
  reported,
  resendUntil,
  run,
  runningNatsCluster,
  runningNatsServer,
  started,
} from './support.js';

test('a node that starts before its server reports the wait, and delivers frames once the server is up', async () => {
  const server = await natsServer();
  const warnings: string[] = [];
  const nothing = () => {};
  const logger = { debug: nothing, info: nothing, error: nothing, warn: (message: string) => void warnings.push(message) };
  const a = probe('a', { servers: server.url }, { logger });
  const starting = a.transport.start();
  expect(await reported(a, 'unreachable')).toMatchObject({
    at: `127.0.0.1:${server.port}`,
    reason: expect.stringContaining('ECONNREFUSED'),
  });
  expect(warnings).toEqual([expect.stringContaining(`127.0.0.1:${server.port}`)]);
  expect(a.transport.send('b', bytes('too early'))).toBe(false);
  await server.start();
  await starting;
  expect(await reported(a, 'listening')).toMatchObject({ at: server.url });
  const b = await started('b', { servers: server.url });
  a.transport.send('b', bytes('in time'));
  await received(b, 'in time');
});

test('frames sent while no server is up are dropped and counted, and do not arrive later', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url });
  await server.kill();
  await reported(a, 'unreachable');
  for (let i = 0; i < 100; i++) expect(a.transport.send('b', bytes('stale'))).toBe(false);
  expect(await reported(a, 'dropped')).toMatchObject({ node: 'b', count: 100, reason: 'not connected' });
  await server.start();
  const b = await started('b', { servers: server.url });
  const first = new Promise<string>((done) => b.frames$.subscribe((frame) => done(Buffer.from(frame).toString())));
  await resendUntil(() => a.transport.send('b', bytes('fresh')), received(b, 'fresh'));
  expect(await first).toBe('fresh');
});

test('one reachable server among several is enough, at the start and after failures', async () => {
  const [absent] = (await freePorts(1)) as [number];
  const [one, two, three] = (await runningNatsCluster(3)) as [NatsServer, NatsServer, NatsServer];
  const servers = [`nats://127.0.0.1:${absent}`, one.url, two.url, three.url];
  const a = await started('a', { servers });
  const b = await started('b', { servers });
  await resendUntil(() => a.transport.send('b', bytes('all up')), received(b, 'all up'));
  for (const server of [one, two]) await server.kill();
  await resendUntil(() => a.transport.send('b', bytes('one left')), received(b, 'one left'));
  await resendUntil(() => b.transport.send('a', bytes('both ways')), received(a, 'both ways'));
});

test('a node configured with one server of a cluster fails over to the advertised servers', async () => {
  const [one] = (await runningNatsCluster(3)) as [NatsServer, NatsServer, NatsServer];
  // Wait until the server has routes to the others, so that it advertises them to b.
  const a = await started('a', { servers: one.url });
  const other = () => a.transport.unwrap().info?.connect_urls?.length ?? 0;
  await expect.poll(other).toBe(3);
  const again = await started('b', { servers: one.url });
  await one.kill();
  expect((await reported(again, 'listening', ({ at }) => at !== one.url)).at).toMatch(/^nats:\/\/127\.0\.0\.1:/);
});

test('a node fails over from a suspended server after a few missed heartbeats', async () => {
  const [one, two] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
  const servers = [one.url, two.url];
  const a = await started('a', { servers, heartbeat: 100 });
  const { at } = await reported(a, 'listening');
  const [suspended, other] = at === one.url ? [one, two] : [two, one];
  suspended.pause();
  await reported(a, 'unreachable');
  await reported(a, 'listening', ({ at }) => at === other.url);
  suspended.resume();
});

test('a node that was suspended until the server disconnected it reconnects', async () => {
  const server = await runningNatsServer('write_deadline: "500ms"\nmax_pending: 4194304');
  const a = await started('a', { servers: server.url });
  const b = run(`
    import { colocated } from '@synod/core';
    import { NatsTransport } from '@synod/transport-nats';
    const b = new NatsTransport({ self: 'b', cluster: 'test', topology: colocated(['a', 'b', 'c']) }, { servers: '${server.url}' });
    b.inbound$.subscribe((frame) => b.send('a', frame.subarray(0, 20)));
    b.status$.subscribe(({ status }) => console.log(status));
    await b.start();
  `);
  await b.printed('listening');
  b.process.kill('SIGSTOP');
  for (let i = 0; i < 1_000; i++) {
    a.transport.send('b', Buffer.alloc(32 * 1024));
    if (i % 20 === 0) await nextTurn();
  }
  b.process.kill('SIGCONT');
  await resendUntil(() => a.transport.send('b', bytes('you are back')), received(a, 'you are back'));
});

test('the queue for a suspended server is bounded, and drops are reported', async () => {
  const server = await runningNatsServer();
  const queueBytes = 8 * 1024 * 1024;
  const a = await started('a', { servers: server.url, queueBytes, heartbeat: 60_000 });
  const b = await started('b', { servers: server.url });
  server.pause();
  let accepted = 0;
  for (let i = 0; i < 1_000; i++) {
    if (a.transport.send('b', Buffer.alloc(64 * 1024, 1))) accepted++;
    if (i % 10 === 0) await nextTurn();
  }
  const capacity = queueBytes / (64 * 1024);
  // Each frame also counts its subject and protocol header, and the server reads some frames before SIGSTOP takes effect.
  expect(accepted).toBeGreaterThan(capacity - 3);
  expect(accepted).toBeLessThan(2 * capacity);
  let dropped = 0;
  await reported(
    a,
    'dropped',
    ({ node, reason, count }) => node === 'b' && reason === 'queue full' && (dropped += count) >= 1_000 - accepted,
  );
  expect(dropped).toBe(1_000 - accepted);
  server.resume();
  await resendUntil(() => a.transport.send('b', bytes('resumed')), received(b, 'resumed'));
});

test('sockets to a suspended server do not accumulate, and stop closes the last one', async () => {
  const server = await runningNatsServer();
  const a = await started('a', { servers: server.url, heartbeat: 100 });
  server.pause();
  await reported(a, 'unreachable');
  await reported(a, 'unreachable', ({ reason }) => reason.includes('no answer within'));
  const sockets = () => process.getActiveResourcesInfo().filter((resource) => resource.startsWith('TCPSocket')).length;
  await expect.poll(sockets).toBeLessThanOrEqual(1);
  await a.transport.stop();
  await expect.poll(sockets).toBe(0);
  server.resume();
});

test('after the server’s max_payload is lowered, larger frames are split', async () => {
  const server = await runningNatsServer();
  const [a, b] = [await started('a', { servers: server.url }), await started('b', { servers: server.url })];
  await server.kill();
  await reported(a, 'unreachable');
  await server.start('max_payload: 4096');
  await resendUntil(() => a.transport.send('b', bytes('small')), received(b, 'small'));
  for (const length of [4096, 4097, 8192, 200_000]) {
    const text = Array.from({ length }, (_, i) => i % 7).join('');
    expect(a.transport.send('b', bytes(text))).toBe(true);
    await received(b, text);
  }
});

test('a slow server that accepts new connections is reported as slow, and its connection is kept', async () => {
  const { port } = await runningNatsServer();
  const proxy = await pausableProxy(() => port);
  const a = await started('a', { servers: proxy.url, heartbeat: 200 });
  const b = await started('b', { servers: `nats://127.0.0.1:${port}` });
  const release = proxy.hold();
  a.transport.send('b', bytes('late'));
  expect(await reported(a, 'slow')).toMatchObject({ at: proxy.url.slice('nats://'.length) });
  release();
  // The frame would have been lost if the connection had been replaced.
  await received(b, 'late');
});

test('a node fails over to a server that joined the NATS cluster after the node connected', async () => {
  const [one, two] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
  await two.kill();
  const a = await started('a', { servers: one.url });
  const known = () => a.transport.unwrap().info?.connect_urls ?? [];
  await expect.poll(() => known().length).toBeLessThanOrEqual(1);
  await two.start();
  await expect.poll(known).toHaveLength(2);
  await one.kill();
  await reported(a, 'listening', ({ at }) => at === two.url);
});

test('advertised servers are not tried while a configured server is up', async () => {
  const { port } = await runningNatsServer();
  let tried = 0;
  const trap = createServer((socket) => {
    tried++;
    socket.destroy();
  });
  const [other] = (await freePorts(1)) as [number];
  await new Promise<void>((done) => trap.listen(other, '127.0.0.1', done));
  onTestFinished(() => void trap.close());
  const dialer = dialerFor({ servers: [`127.0.0.1:${port}`] });
  for (let i = 0; i < 10; i++) {
    dialer.setAdvertisedServers([`127.0.0.1:${other}`]);
    dialer.resetBackoff();
    await (await dialer.dial(new AbortController().signal, () => {}))?.close();
  }
  expect(tried).toBe(0);
});

test('a server with an unknown host name is reported with the reason', async () => {
  const { url } = await runningNatsServer();
  const failures: string[] = [];
  const dialer = dialerFor({ servers: ['kv..b:4222'] });
  const stop = new AbortController();
  await dialer.dial(stop.signal, (failed) => {
    failures.push(...failed.map(({ error }) => error.message));
    stop.abort();
  });
  expect(failures).toEqual([expect.stringMatching(/^its host name is unknown to the name server/)]);
  const [a, b] = await Promise.all([
    started('a', { servers: ['kv..b.localhost:4222', url] }),
    started('b', { servers: url.replace('127.0.0.1', 'localhost') }),
  ]);
  await resendUntil(() => a.transport.send('b', bytes('hello')), received(b, 'hello'));
});

test('stop during a reconnect closes the new connection', async () => {
  const options = { servers: (await runningNatsServer()).url };
  const { limits, access } = checkOptions(options);
  const stopping = new AbortController();
  const context = {
    ...{ self: 'a', isClient: false, incarnation: 'one', limits, logger: silentLogger, signal: stopping.signal },
    subjects: new Subjects({ self: 'a', cluster: 'test', topology: colocated(['a']) }),
    policy: policyFor(options),
    tally: new DropCounter(() => {}),
    deliver: () => {},
    reportStatus: () => {},
    onBroadcastsDenied: () => {},
    isAnswering: () => false,
    isolatedFrom: () => [],
    fail: () => {},
  };
  let stopped = (): void => {};
  const isStopped = new Promise<void>((resolve) => {
    stopped = resolve;
  });
  const uplink = new ManagedUplink(context, access!, 'test', async (_, time) => {
    if (time === 'first') return;
    stopping.abort();
    void uplink.stop().then(stopped);
  });
  await uplink.start();
  await uplink.link?.connection.close();
  await isStopped;
  expect(uplink.link).toBeUndefined();
});

test('a probe of a silent server fails at once if the transport has already stopped', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await new Promise((done) => silent.once('listening', done));
  const { port } = silent.address() as { port: number };
  await expect(probeServer(`127.0.0.1:${port}`, undefined, 600_000, AbortSignal.abort())).rejects.toThrow('stopped');
});
