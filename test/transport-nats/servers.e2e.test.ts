import { connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Dialer } from '../../packages/transport-nats/src/dialer.js';
import { bytes, freePorts, heard, insist, type NatsServer, runningNatsCluster, runningNatsServer, started, told } from './support.js';

/** In front of a server: it may hold what is on its way over the connections that stand, and goes on serving new ones. */
const slowing = async (port: number) => {
  const standing = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      standing.add(from);
      from.pipe(to);
      from
        .on('error', () => {})
        .on('close', () => {
          standing.delete(from);
          to.destroy();
        });
    }
  });
  const [own] = (await freePorts(1)) as [number];
  await new Promise<void>((done) => server.listen(own, '127.0.0.1', done));
  onTestFinished(() => {
    server.close();
    for (const socket of standing) socket.destroy();
  });
  return {
    url: `nats://127.0.0.1:${own}`,
    hold: (): (() => void) => {
      const held = [...standing];
      for (const socket of held) socket.pause();
      return () => {
        for (const socket of held) socket.resume();
      };
    },
  };
};

test('a slow server that accepts new connections is reported as slow, and its connection is kept', async () => {
  const { port } = await runningNatsServer();
  const proxy = await slowing(port);
  const a = await started('a', { servers: proxy.url, heartbeat: 200 });
  const b = await started('b', { servers: `nats://127.0.0.1:${port}` });
  const release = proxy.hold();
  a.transport.send('b', bytes('late'));
  expect(await told(a, 'slow')).toMatchObject({ at: proxy.url.slice('nats://'.length) });
  release();
  // Over the same connection: on another it would be lost.
  await heard(b, 'late');
});

test('a server that joined later takes over when the only one that was known ends', async () => {
  const [one, two] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
  await two.kill();
  const a = await started('a', { servers: one.url });
  const known = () => a.transport.unwrap().info?.connect_urls ?? [];
  while (known().length > 1) await new Promise((done) => setImmediate(done));
  await two.start();
  while (known().length < 2) await new Promise((done) => setImmediate(done));
  await one.kill();
  await told(a, 'listening', ({ at }) => at === two.url);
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
  const dialer = new Dialer({ servers: [`127.0.0.1:${port}`] }, 'test');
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
  const dialer = new Dialer({ servers: ['kv..b:4222'] }, 'test');
  const stop = new AbortController();
  await dialer.dial(stop.signal, (failed) => {
    failures.push(...failed.map(({ error }) => error.message));
    stop.abort();
  });
  expect(failures).toEqual([expect.stringMatching(/^its host name is unknown to the name server/)]);
  const [a, b] = await Promise.all([
    started('a', { servers: ['kv..b:4222', url] }),
    started('b', { servers: url.replace('127.0.0.1', 'localhost') }),
  ]);
  await insist(() => a.transport.send('b', bytes('hello')), heard(b, 'hello'));
});
