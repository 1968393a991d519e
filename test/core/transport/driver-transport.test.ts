import { colocated, logger, memoryStorage, replicated, SynodError, silentLogger, startNode } from '@synod/core';
import { portAccessOf } from '@synod/core/internal/text';
import { ControlFrames, defineTransport, type TransportDriver, type TransportHost, type TransportStatus } from '@synod/core/transport';
import { firstValueFrom } from 'rxjs';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { DriverTransport } from '../../../packages/core/src/transport/driver-transport.js';

const FRAME = Uint8Array.of(7, 8, 9);
const IDLE = { kind: 'test', open() {}, send() {}, close() {} } satisfies TransportDriver;
const NAMES = { own: 'a', format: 'a name', isValid: () => true, identify: async (at: string) => at };
const frameFrom = (node: string) => new ControlFrames(node, 'shop').write('', 'x');
const never = () => new Promise<never>(() => {});
const throwing = (error: unknown) => () => {
  throw error;
};

const transportOver = (driver: Partial<TransportDriver>) => {
  const warnings: string[] = [];
  let host!: TransportHost;
  const log = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const transport = new DriverTransport({ cluster: 'shop', self: 'a' }, log, (given) => {
    host = given;
    return { ...IDLE, ...driver };
  });
  const frames: Uint8Array[] = [];
  const statuses: TransportStatus[] = [];
  transport.inbound$.subscribe((frame) => frames.push(frame));
  transport.status$.subscribe((status) => statuses.push(status));
  return { transport, host, frames, statuses, warnings };
};

const started = async (driver: Partial<TransportDriver> = {}) => {
  const subject = transportOver(driver);
  await subject.transport.start();
  return subject;
};

describe('in virtual time', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] }));
  afterEach(() => void vi.useRealTimers());
  const nextReport = () => vi.advanceTimersByTimeAsync(1_000);

  test.each([
    ['returns a reason', () => 'broken', false],
    ['throws', throwing(new Error('broken')), false],
    ['rejects', () => Promise.reject(new Error('broken')), true],
  ])('a send that %s counts as a drop', async (_, send, isAccepted) => {
    const { transport, statuses } = await started({ send });
    expect([transport.send('b', FRAME), transport.send('b', FRAME)]).toEqual([isAccepted, isAccepted]);
    await nextReport();
    expect(statuses).toEqual([{ status: 'dropped', node: 'b', count: 2, reason: 'broken' }]);
  });

  test('send reaches the driver only while it is open, for another node, and with a frame that fits', async () => {
    const send = vi.fn();
    const { transport } = transportOver({ send, maxFrameBytes: 3 });
    transport.send('b', FRAME);
    await transport.start();
    expect([transport.send('a', FRAME), transport.send('b', new Uint8Array(4)), transport.send('c', FRAME)]).toEqual([false, false, true]);
    void transport.stop();
    transport.send('b', FRAME);
    expect(send.mock.calls).toEqual([['c', FRAME]]);
  });

  test('a received frame is a copy of its own size, and arrives after the call', async () => {
    const { host, frames } = await started();
    const pool = Buffer.alloc(8_192, 5);
    host.receive(pool.subarray(10, 13));
    pool.fill(6);
    expect(frames).toEqual([]);
    await nextReport();
    expect(frames.map(({ buffer }) => new Uint8Array(buffer))).toEqual([Uint8Array.of(5, 5, 5)]);
  });

  test('echoed frames, oversized frames and text are refused', async () => {
    const { host, frames, statuses } = await started({ maxFrameBytes: 100 });
    for (const data of [frameFrom('a'), new Uint8Array(101), 'text' as never, frameFrom('b')]) host.receive(data);
    await nextReport();
    expect(frames).toEqual([frameFrom('b')]);
    expect(statuses.map(({ status }) => status)).toEqual(['refused', 'refused', 'refused']);
  });

  test('an outage is reported once for each reason and logged once, until the driver listens again', async () => {
    const { host, statuses, warnings } = await started();
    const [refused, closed] = ['refused', 'closed'].map((reason) => ({ status: 'unreachable', at: 'x', reason }) as const);
    const listening = { status: 'listening', at: 'x' } as const;
    for (const status of [refused, closed, refused, closed, listening, closed]) host.report(status as TransportStatus);
    await nextReport();
    expect(statuses).toEqual([refused, closed, listening, closed]);
    expect(warnings).toEqual(['the test transport cannot reach x: refused', 'the test transport cannot reach x: closed']);
  });

  test('after a stop, the host ignores the driver and starts no timer', async () => {
    const { transport, host, frames, statuses } = await started();
    const failure = firstValueFrom(transport.failure$, { defaultValue: 'none' });
    host.receive(FRAME);
    const stopped = transport.stop();
    for (let i = 0; i < 2; i++) {
      host.receive(FRAME);
      host.report({ status: 'connected', node: 'b' });
      host.dropped('b', 'late');
      host.fail(new Error('late'));
      await stopped;
    }
    expect([frames, statuses, await failure, vi.getTimerCount()]).toEqual([[], [], 'none', 0]);
  });

  test.each([
    [new Error('no route'), 'TRANSPORT_FAILED'],
    [undefined, 'TRANSPORT_FAILED'],
    [Object.assign(new Error('EADDRINUSE'), { syscall: 'listen' }), 'BIND_FAILED'],
    [new SynodError('DUPLICATE_NODE', 'a runs'), 'DUPLICATE_NODE'],
  ])('an open that throws %s fails the start with %s, even if close throws too', async (error, code) => {
    const { transport, warnings } = transportOver({ open: throwing(error), close: throwing(new Error('not open')) });
    await expect(transport.start()).rejects.toMatchObject({ code });
    await transport.stop();
    expect(warnings).toEqual(['close of the test transport failed: not open']);
  });

  const untilAborted = (signal: AbortSignal) => new Promise<void>((_, reject) => signal.addEventListener('abort', reject));

  test('a stop ends a start whose open rejects on the signal, without an error', async () => {
    const { transport } = transportOver({ open: untilAborted });
    await expect(Promise.all([transport.start(), transport.stop()])).resolves.toHaveLength(2);
  });

  test('host.fail ends a pending start with its cause', async () => {
    const { transport, host } = transportOver({ open: untilAborted });
    const starting = transport.start();
    const cause = new Error('wrong password');
    host.fail(cause);
    await expect(starting).rejects.toMatchObject({ code: 'TRANSPORT_FAILED', cause });
  });

  test.each([
    ['throws', throwing(new Error('broken'))],
    ['finds no node', async () => undefined],
    ['hangs', never],
  ])('an identify that %s fails with NOBODY_ANSWERS', async (_, identify) => {
    const { transport } = await started({ addressing: { ...NAMES, identify } });
    const failed = expect(transport.identify?.('b')).rejects.toMatchObject({ code: 'NOBODY_ANSWERS' });
    await vi.advanceTimersByTimeAsync(5_000);
    await failed;
  });

  test('identify keeps the diagnosis of a node that has too many clients', async () => {
    const full = new SynodError('NOBODY_ANSWERS', 'full', { diagnosis: { code: 'TOO_MANY_CLIENTS' } as never });
    const { transport } = await started({ addressing: { ...NAMES, identify: throwing(full) } });
    await expect(transport.identify?.('b')).rejects.toBe(full);
  });

  test('a stop does not wait for identify or subscribe', async () => {
    const { transport, warnings } = await started({
      addressing: { ...NAMES, identify: never },
      broadcast: { send() {}, subscribe: never },
    });
    const failed = expect(transport.identify?.('b')).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    transport.hearBroadcasts?.();
    await Promise.all([transport.stop(), failed]);
    expect([warnings, vi.getTimerCount()]).toEqual([[], 0]);
  });

  test('addressing that throws causes only BAD_ADDRESS or a warning', async () => {
    const broken = throwing(new Error('broken'));
    const addressing = { ...NAMES, isValid: (at: string) => Boolean(new URL(at)), set: broken, delete: broken };
    const { transport, warnings } = await started({ addressing: Object.defineProperty(addressing, 'own', { get: broken }) });
    expect(() => transport.reach?.('b', 'no url')).toThrow('"no url" is not a node address; expected a name');
    transport.reach?.('b', 'ws://b');
    transport.forget?.('b');
    expect([transport.reachedAt, warnings.length]).toEqual([undefined, 2]);
  });

  test('a node that subscribed before its start does so once, after open, and receives its own broadcasts', async () => {
    const calls: string[] = [];
    const { transport, host, frames } = transportOver({
      open: () => void calls.push('open'),
      broadcast: { send: (frame) => host.receive(frame), subscribe: () => calls.push('subscribe') },
    });
    transport.hearBroadcasts?.();
    await transport.start();
    transport.hearBroadcasts?.();
    expect(transport.broadcast?.(frameFrom('a'))).toBe(true);
    await nextReport();
    expect([calls, frames]).toEqual([['open', 'subscribe'], [frameFrom('a')]]);
  });
});

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const start = (self: string, nodes: string[], create: Parameters<typeof defineTransport>[0]) =>
  startNode({ self, cluster: colocated(nodes) }, defineTransport(create), memoryStorage(), counter, logger(silentLogger));

test.each([
  [async () => IDLE, 'returned a promise'],
  [() => undefined, 'a function open'],
  [() => ({ ...IDLE, kind: undefined }), 'a kind'],
  [() => ({ ...IDLE, maxFrameBytes: 0.5 }), 'maxFrameBytes is 0.5'],
  [() => ({ ...IDLE, addressing: { isValid: () => true } }), 'addressing.identify'],
  [() => ({ ...IDLE, broadcast: () => {} }), 'broadcast.send'],
])('a node refuses the incomplete driver %#', async (create, problem) => {
  await expect(start('a', ['a'], create as never)).rejects.toMatchObject({ code: 'BAD_PART', message: expect.stringContaining(problem) });
});

test.each([
  ['a member', { self: 'b' }, false],
  ['a joining node', { self: 'd', joins: true }, false],
  ['a client', { self: 'shop' }, true],
])('the driver of %s learns the initial members, and whether it serves a client', async (_, options, isClient) => {
  const create = vi.fn((_host: TransportHost) => IDLE);
  const parts = [defineTransport(create), ...(isClient ? [] : [memoryStorage()]), counter, logger(silentLogger)];
  const node = await startNode({ ...options, cluster: colocated(['a', 'b']) }, ...parts);
  await node.stop();
  expect(create).toHaveBeenCalledWith(expect.objectContaining({ isClient, nodes: ['a', 'b'] }));
});

test('a node with a secret needs a driver that authenticates its peers, or the opt-out', async () => {
  vi.stubEnv('SYNOD_SECRET', '0123456789abcdef'.repeat(2));
  onTestFinished(() => void vi.unstubAllEnvs());
  const open = vi.fn();
  const openAccessWith = async (driver: Partial<TransportDriver>) => {
    const node = await start('a', ['a'], () => ({ ...IDLE, open, ...driver }));
    const { openAccess } = node.status();
    await node.stop();
    return openAccess;
  };
  await expect(openAccessWith({})).rejects.toMatchObject({ code: 'NO_CREDENTIALS', message: expect.stringContaining('isAuthenticated') });
  expect(open).not.toHaveBeenCalled();
  expect(await openAccessWith({ isAuthenticated: true })).toBeUndefined();
  vi.stubEnv('SYNOD_INSECURE', 'peer');
  expect(await openAccessWith({})).toEqual({ peers: [] });
});

test.each([
  ['redis://127.0.0.1:6379', true],
  ['[::1]:7101', true],
  ['channel://a', true],
  ['port 7101', true],
  ['redis://cache:6379', false],
  ['wss://user@broker.example/path', false],
  ['0.0.0.0:7101', false],
])('a driver at %s needs credentials or the opt-out, unless it is local: %s', async (at, isLocal) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const outcomesWith = async (driver: Partial<TransportDriver>) => {
    const creators: ((host: TransportHost) => TransportDriver)[] = [
      (host) => ({ ...IDLE, open: async () => host.report({ status: 'listening', at }), ...driver }),
      () => ({ ...IDLE, addressing: { ...NAMES, own: at }, ...driver }),
    ];
    const outcomes = new Set<unknown>();
    for (const create of creators)
      outcomes.add(
        await new DriverTransport({ cluster: 'test', self: 'a' }, silentLogger, create, portAccessOf('peer'))
          .start()
          .catch(({ code }) => code),
      );
    return [...outcomes];
  };
  expect(await outcomesWith({})).toEqual([isLocal ? undefined : 'NO_CREDENTIALS']);
  expect(await outcomesWith({ isAuthenticated: true })).toEqual([undefined]);
  vi.stubEnv('SYNOD_INSECURE', 'peer');
  expect(await outcomesWith({})).toEqual([undefined]);
});

test('host.fail fails a running node, which closes the driver once', async () => {
  const close = vi.fn();
  let fail!: TransportHost['fail'];
  const node = await start('a', ['a'], (host) => {
    fail = host.fail;
    return { ...IDLE, close };
  });
  const failure = firstValueFrom(node.failure$);
  fail(new Error('revoked'));
  expect(await failure).toMatchObject({ code: 'TRANSPORT_FAILED' });
  await node.stop();
  expect(close).toHaveBeenCalledOnce();
});

test('a cluster serves over a driver that delivers during send, echoes, reuses one buffer and throws', async () => {
  const hosts = new Map<string, TransportHost>();
  const buffer = new Uint8Array(1 << 20);
  const careless = (host: TransportHost): TransportDriver => ({
    kind: 'careless',
    open: () => void hosts.set(host.self, host),
    send(node, frame) {
      buffer.set(frame);
      for (const receiver of [host, hosts.get(node) as TransportHost]) receiver.receive(buffer.subarray(0, frame.length));
      buffer.fill(0, 0, frame.length);
    },
    close: throwing(new Error('broken')),
  });
  const names = ['a', 'b', 'c'];
  const nodes = await Promise.all(names.map((self) => start(self, names, careless)));
  const totals: number[] = [];
  for (const node of nodes) totals.push(await node.of(counter).add(7, { deadline: 60_000 }));
  await Promise.all(nodes.map((node) => node.stop()));
  expect(totals).toEqual([7, 14, 21]);
});
