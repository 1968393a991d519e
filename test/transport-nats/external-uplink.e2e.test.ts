import { connect as connect3 } from '@nats-io/transport-node';
import type { NatsConnection } from '@synod/transport-nats';
import { type ConnectionOptions, connect as connect2 } from 'nats';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  bytes,
  freezeTimers,
  type NatsServer,
  probe,
  received,
  reported,
  resendUntil,
  runningNatsCluster,
  runningNatsServer,
  started,
} from './support.js';

type Connect = (
  options: Pick<ConnectionOptions, 'servers' | 'maxReconnectAttempts' | 'reconnectTimeWait' | 'noEcho' | 'waitOnFirstConnect'>,
) => Promise<NatsConnection>;

const CLIENTS: readonly (readonly [string, Connect])[] = [
  ['nats 2', connect2],
  ['@nats-io/transport-node 3', connect3],
];

describe.each(CLIENTS)('a connection of %s', (_, connect) => {
  const given = async ({ url }: Pick<NatsServer, 'url'>, options = {}) => {
    const connection = await connect({ servers: url, maxReconnectAttempts: -1, reconnectTimeWait: 50, ...options });
    onTestFinished(() => connection.close());
    return connection;
  };

  test('can be shared by several nodes', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    const a = await started('a', { connection });
    const b = await started('b', { connection });
    const c = await started('c', { servers: server.url });
    for (const [from, to, node] of [
      [a, 'b', b],
      [b, 'c', c],
      [c, 'a', a],
    ] as const) {
      expect(from.transport.send(to, bytes(`to ${to}`))).toBe(true);
      await received(node, `to ${to}`);
    }
    expect(a.transport.unwrap()).toBe(connection);
    expect(await reported(a, 'listening')).toEqual({ status: 'listening', at: server.url });
    expect(a.transport.send('a', bytes('to itself'))).toBe(false);
  });

  test('reports a duplicate node id after it fails over to another server', async () => {
    const [first, second] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
    const connection = await given(first);
    const a = await started('a', { connection });
    // A server is ready before its routes are, and only advertises the other server after that.
    await expect.poll(() => connection.info?.connect_urls ?? []).toContain(`127.0.0.1:${second.port}`);
    const other = await given(second);
    other.subscribe('synod.test.a.here', {
      callback: (_, message) => void (message.reply && other.publish(message.reply, new Uint8Array())),
    });
    await other.flush();
    await first.kill();
    expect((await reported(a, 'refused')).reason).toBe('another node a: both use the same id');
  });

  test('stays open when the transport stops, and keeps its other subscriptions', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    const other = new Promise<string>((done) => {
      connection.subscribe('something.else', { callback: (_, { data }) => done(Buffer.from(data).toString()) });
    });
    const a = await started('a', { connection });
    await a.transport.stop();
    expect(connection.isClosed()).toBe(false);
    connection.publish('something.else', bytes('still here'));
    expect(await other).toBe('still here');
    const again = await started('a', { connection });
    const b = await started('b', { servers: server.url });
    b.transport.send('a', bytes('restarted'));
    await received(again, 'restarted');
  });

  test('refuses a second node with the same id', async () => {
    const server = await runningNatsServer();
    const a = await started('a', { servers: server.url });
    const second = probe('a', { connection: await given(server) });
    await expect(second.transport.start()).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
    const b = await started('b', { connection: await given(server) });
    const third = probe('b', { servers: server.url });
    await expect(third.transport.start()).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
    b.transport.send('a', bytes('still connected'));
    await received(a, 'still connected');
  });

  test('works with noEcho', async () => {
    const server = await runningNatsServer();
    const a = await started('a', { connection: await given(server, { noEcho: true }) });
    const b = await started('b', { connection: await given(server, { noEcho: true }) });
    a.transport.send('b', bytes('hello'));
    await received(b, 'hello');
  });

  test('reports a reconnect, and drops and counts the frames sent meanwhile', async () => {
    const server = await runningNatsServer();
    const a = await started('a', { connection: await given(server) });
    const b = await started('b', { connection: await given(server) });
    await server.kill();
    await reported(a, 'unreachable');
    for (let i = 0; i < 10; i++) expect(a.transport.send('b', bytes('stale'))).toBe(false);
    expect(await reported(a, 'dropped')).toMatchObject({ node: 'b', count: 10, reason: 'not connected' });
    await server.start();
    await resendUntil(() => a.transport.send('b', bytes('fresh')), received(b, 'fresh'));
  });

  test('fails over to another server of its cluster', async () => {
    const servers = (await runningNatsCluster(3)) as [NatsServer, NatsServer, NatsServer];
    const urls = servers.map(({ url }) => url);
    const a = await started('a', { connection: await connectTo(urls) });
    const b = await started('b', { connection: await connectTo(urls) });
    await resendUntil(() => a.transport.send('b', bytes('all up')), received(b, 'all up'));
    await servers[0].kill();
    await servers[1].kill();
    await resendUntil(() => a.transport.send('b', bytes('one left')), received(b, 'one left'));
  });

  test('leaves a silent server, although its own pings and its connect timeout would take minutes', async () => {
    const [first, second] = (await runningNatsCluster(2)) as [NatsServer, NatsServer];
    const connection = await given(first, { timeout: 600_000 });
    const [a, b] = [await started('a', { connection }), await started('b', { servers: second.url })];
    await expect.poll(() => connection.info?.connect_urls).toHaveLength(2);
    first.pause();
    expect((await reported(a, 'unreachable')).reason).toBe('the server does not respond');
    await reported(a, 'listening', ({ at }) => at === second.url);
    await resendUntil(() => b.transport.send('a', bytes('moved')), received(a, 'moved'));
  });

  const connectTo = (urls: string[]) => given({ url: urls as unknown as string });

  test('fails the start if it is closed', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    await connection.close();
    await expect(probe('a', { connection }).transport.start()).rejects.toMatchObject({
      code: 'CONNECT_FAILED',
      message: expect.stringContaining('Pass an open one'),
    });
  });

  test('fails the start if it is closed during the duplicate check', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    const request = connection.request.bind(connection);
    connection.request = (...question) => {
      const answer = request(...question);
      void connection.close();
      return answer;
    };
    await expect(probe('a', { connection }).transport.start()).rejects.toMatchObject({ code: 'CONNECT_FAILED' });
  });

  test('delays the start while its server is down, but does not delay stop', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    await server.kill();
    const a = probe('a', { connection });
    const starting = a.transport.start();
    await reported(a, 'unreachable');
    const c = probe('c', { connection });
    const stopped = c.transport.start();
    await c.transport.stop();
    await stopped;
    await server.start();
    await starting;
    const b = await started('b', { servers: server.url });
    await resendUntil(() => b.transport.send('a', bytes('here')), received(a, 'here'));
  });

  test('is reported when its owner closes it, and the transport still stops', async () => {
    const server = await runningNatsServer();
    const connection = await given(server);
    const a = await started('a', { connection });
    await connection.close();
    expect(await reported(a, 'unreachable')).toMatchObject({ reason: 'the connection was closed' });
    expect(a.transport.send('b', bytes('lost'))).toBe(false);
    freezeTimers();
    await a.transport.stop();
  });

  test('fails the transport after its owner closes it, but leaves time for a shutdown', async () => {
    const connection = await given(await runningNatsServer());
    const a = await started('a', { connection });
    const failures: Error[] = [];
    a.transport.failure$.subscribe((error) => failures.push(error));
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    await connection.close();
    await reported(a, 'unreachable');
    vi.advanceTimersByTime(12_000);
    expect(failures).toEqual([]);
    vi.advanceTimersByTime(3_000);
    expect(failures).toMatchObject([{ code: 'CONNECT_FAILED' }]);
  });

  test('keeps a bounded queue while its server is suspended', async () => {
    const server = await runningNatsServer();
    const queueBytes = 4 * 1024 * 1024;
    const a = await started('a', { connection: await given(server), queueBytes });
    server.pause();
    let accepted = 0;
    for (let i = 0; i < 500; i++) {
      if (a.transport.send('b', Buffer.alloc(64 * 1024, 1))) accepted++;
      if (i % 10 === 0) await new Promise((done) => setImmediate(done));
    }
    // Each frame also counts its subject and protocol header, and the server reads some frames before SIGSTOP takes effect.
    expect(accepted).toBeGreaterThan(60);
    expect(accepted).toBeLessThan(128);
    server.resume();
    const b = await started('b', { servers: server.url });
    await resendUntil(() => a.transport.send('b', bytes('resumed')), received(b, 'resumed'));
  });

  test('accepts a frame of the maximum size after small ones, if queueBytes equals maxFrameBytes', async () => {
    const server = await runningNatsServer();
    const maxFrameBytes = 64 * 1024;
    const a = await started('a', { connection: await given(server), maxFrameBytes, queueBytes: maxFrameBytes });
    const b = await started('b', { servers: server.url });
    for (let round = 1; round <= 3; round++) {
      await resendUntil(() => a.transport.send('b', bytes(`small ${round}`)), received(b, `small ${round}`));
      const large = 'x'.repeat(maxFrameBytes - round);
      await resendUntil(() => a.transport.send('b', bytes(large)), received(b, large));
    }
  });

  test('never changes a frame after delivering it', async () => {
    const server = await runningNatsServer();
    const a = await started('a', { servers: server.url });
    const b = await started('b', { connection: await given(server) });
    const copies: Uint8Array[] = [];
    const kept: Uint8Array[] = [];
    const all = new Promise<void>((done) => {
      b.transport.inbound$.subscribe((frame) => {
        kept.push(frame);
        if (copies.push(Uint8Array.from(frame)) === 1_000) done();
      });
    });
    for (let i = 0; i < 1_000; i++) a.transport.send('b', Buffer.alloc(1 + ((i * 97) % 9_000), i));
    await all;
    expect(kept.findIndex((frame, i) => Buffer.compare(frame, copies[i]!) !== 0)).toBe(-1);
  });
});
