import { colocated } from '@synod/core';
import type { TransportStatus } from '@synod/core/transport';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { NatsTransport } from '../../packages/transport-nats/src/nats-transport.js';
import { type LinkSettings, SimulatedServer } from './simulated-server.js';

const KIB = 1024;
const FAST: LinkSettings = { upMbitPerSecond: 1000, downMbitPerSecond: 1000, delayMs: 1 };
const SLOW: LinkSettings = { upMbitPerSecond: 5, downMbitPerSecond: 5, delayMs: 1 };
const SLOW_BYTES_PER_MS = 625;
/** The defaults of Multi-Paxos are a heartbeat every 50 ms, and a node that counts as down after 350 ms. */
const [HEARTBEAT_MS, MAX_SILENCE_MS] = [50, 350];

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const frameOf = (length: number, seed = 0): Uint8Array => Buffer.alloc(length, `frame ${seed} `);

let server: SimulatedServer;
let transports: NatsTransport[];

beforeEach(() => {
  vi.useFakeTimers();
  [server, transports] = [new SimulatedServer(), []];
});

afterEach(async () => {
  await Promise.all(transports.map((transport) => transport.stop()));
  vi.useRealTimers();
});

const start = async (self: string, link: LinkSettings, options = {}) => {
  const identity = { self, cluster: 'test', topology: colocated(['a', 'b', 'c']) };
  const transport = new NatsTransport(identity, { connection: server.connect(link), ...options });
  transports.push(transport);
  const arrivals: { readonly at: number; readonly frame: Uint8Array }[] = [];
  const statuses: TransportStatus[] = [];
  transport.inbound$.subscribe((frame) => arrivals.push({ at: performance.now(), frame }));
  transport.status$.subscribe((status) => statuses.push(status));
  transport.hearBroadcasts();
  await Promise.all([transport.start(), advance(1500)]);
  return {
    self,
    transport,
    arrivals,
    large: () => arrivals.filter(({ frame }) => frame.length > KIB),
    drops: () => statuses.filter(({ status }) => status === 'dropped'),
  };
};

type Node = Awaited<ReturnType<typeof start>>;

const startAll = async (a: LinkSettings, b: LinkSettings, c: LinkSettings) => ({
  a: await start('a', a),
  b: await start('b', b),
  c: await start('c', c),
});

/** Sends as much as a donor may have in flight, and returns its size. */
const sendSnapshot = (from: Node, to: string): number => {
  for (let i = 0; i < 8; i++) expect(from.transport.send(to, frameOf(256 * KIB, i))).toBe(true);
  return 8 * 256 * KIB;
};

/** Sends heartbeats for `ms`, and returns the longest time in which none has arrived. */
const longestSilenceMs = async (from: Node, to: Node, ms: number): Promise<number> => {
  const startedAt = performance.now();
  for (let passed = 0; passed < ms; passed += HEARTBEAT_MS) {
    from.transport.send(to.self, frameOf(100));
    await advance(HEARTBEAT_MS);
  }
  const heartbeats = to.arrivals.filter(({ at, frame }) => at >= startedAt && frame.length === 100);
  const times = [startedAt, ...heartbeats.map(({ at }) => at), performance.now()];
  return Math.max(...times.slice(1).map((at, i) => at - times[i]!));
};

describe('at 5 Mbit/s, heartbeats keep arriving', () => {
  test.each(['b', 'c'] as const)('at %s while their sender sends a snapshot to c, which takes the whole link', async (name) => {
    const nodes = await startAll(SLOW, SLOW, SLOW);
    const transferMs = sendSnapshot(nodes.a, 'c') / SLOW_BYTES_PER_MS;
    expect(await longestSilenceMs(nodes.a, nodes[name], 1.1 * transferMs)).toBeLessThan(MAX_SILENCE_MS);
    expect(nodes.c.large().map(({ frame }, i) => Buffer.compare(frame, frameOf(256 * KIB, i)))).toEqual(Array(8).fill(0));
  });

  test('at the only slow node, while two others send it snapshots', async () => {
    const { a, b, c } = await startAll(FAST, FAST, SLOW);
    const transferMs = (sendSnapshot(a, 'c') + sendSnapshot(b, 'c')) / SLOW_BYTES_PER_MS;
    expect(await longestSilenceMs(a, c, 1.1 * transferMs)).toBeLessThan(MAX_SILENCE_MS);
    expect(c.large()).toHaveLength(16);
  });

  test('at a leader while a client sends it a large command', async () => {
    const [a, b, client] = [await start('a', SLOW), await start('b', FAST), await start('web', FAST)];
    client.transport.send('a', frameOf(600_000));
    expect(await longestSilenceMs(b, a, 1100)).toBeLessThan(MAX_SILENCE_MS);
    expect(a.large()).toHaveLength(1);
  });

  test('while their sender sends large frames to a member that is down', async () => {
    const [a, b] = [await start('a', SLOW), await start('b', SLOW)];
    sendSnapshot(a, 'c');
    expect(await longestSilenceMs(a, b, 4000)).toBeLessThan(MAX_SILENCE_MS);
  });

  test('while their sender broadcasts a large frame, and sends another to the same node', async () => {
    const { a, b } = await startAll(SLOW, SLOW, SLOW);
    a.transport.send('b', frameOf(500_000));
    a.transport.broadcast(frameOf(600_000));
    expect(await longestSilenceMs(a, b, 2500)).toBeLessThan(MAX_SILENCE_MS);
    expect(b.large().map(({ frame }) => Buffer.compare(frame, frameOf(frame.length)))).toEqual([0, 0]);
  });

  test('on a link that was fast before a pause in the large frames', async () => {
    const link = { ...FAST };
    const { a, b } = await startAll(link, link, link);
    sendSnapshot(a, 'c');
    await advance(11_000);
    Object.assign(link, SLOW);
    sendSnapshot(a, 'c');
    expect(await longestSilenceMs(a, b, 4000)).toBeLessThan(MAX_SILENCE_MS);
  });
});

describe('recipients take turns by whole frames', () => {
  test('so the first copy of a command takes hardly longer than a single one', async () => {
    const { a, b, c } = await startAll(SLOW, SLOW, SLOW);
    for (const to of ['b', 'c']) a.transport.send(to, frameOf(600_000));
    await advance((1.2 * 600_000) / SLOW_BYTES_PER_MS);
    expect([b.large().length, c.large().length]).toEqual([1, 0]);
  });

  test('so a command does not wait for the whole snapshot of another node', async () => {
    const { a, b, c } = await startAll(SLOW, SLOW, SLOW);
    sendSnapshot(a, 'c');
    a.transport.send('b', frameOf(100_000));
    await advance(700);
    expect([b.large().length, c.large().length]).toEqual([1, 1]);
  });

  test('but a slow member does not hold up a fast one', async () => {
    const { a, b } = await startAll(FAST, FAST, SLOW);
    for (const to of ['c', 'b']) sendSnapshot(a, to);
    await advance(100);
    expect(b.large()).toHaveLength(8);
  });
});

describe('on a fast link', () => {
  test('small and large frames keep their order', async () => {
    const { a, b } = await startAll(FAST, FAST, FAST);
    const sizes = [900_000, 10, 40_000, 20, 30, 300_000, 40];
    for (const size of sizes) a.transport.send('b', frameOf(size));
    await advance(100);
    expect(b.arrivals.map(({ frame }) => frame.length)).toEqual(sizes);
  });

  test.each([1, 20, 75])('with a delay of %i ms, the windows open until large frames need no round trip', async (delayMs) => {
    const link = { ...FAST, delayMs };
    const { a, b } = await startAll(link, link, link);
    for (let round = 0; round < 3; round++) {
      sendSnapshot(a, 'b');
      await advance(3000);
    }
    const [sentAt, published] = [performance.now(), server.published.length];
    a.transport.send('b', frameOf(200_000));
    await advance(500);
    expect(b.large()).toHaveLength(25);
    expect(b.arrivals.at(-1)!.at - sentAt).toBeLessThan(2 * delayMs + 5);
    expect(server.published.slice(published)).toContainEqual({ subject: 'synod.test.b', bytes: 200_000, reply: undefined });
  });
});

test('the queue of each recipient is bounded, and a full one still admits small frames', async () => {
  const a = await start('a', SLOW, { queueBytes: 1024 * KIB });
  const send = (to: string, bytes: number): boolean => a.transport.send(to, frameOf(bytes));
  expect([send('b', 600_000), send('b', 600_000), send('b', 100), send('c', 600_000)]).toEqual([true, false, true, true]);
});

test('a member whose confirmations are denied loses the waiting frames, and receives later ones', async () => {
  const { a, b } = await startAll(FAST, FAST, FAST);
  server.denies = (subject) => subject.startsWith('synod.test.a.here.');
  sendSnapshot(a, 'b');
  await advance(11_000);
  expect(a.drops()).toMatchObject([{ node: 'b', reason: 'connection lost', count: 8 }]);
  sendSnapshot(a, 'b');
  await advance(100);
  expect(b.large()).toHaveLength(8);
});

test('the waiting frames of a forgotten node are discarded', async () => {
  const { a, b } = await startAll(SLOW, SLOW, SLOW);
  sendSnapshot(a, 'b');
  a.transport.forget('b');
  await advance(4000);
  expect(b.large()).toEqual([]);
});

test('a stop publishes the waiting frames, the small ones first', async () => {
  const { a, b } = await startAll(SLOW, SLOW, SLOW);
  for (const size of [600_000, 100]) a.transport.send('b', frameOf(size));
  await Promise.all([a.transport.stop(), advance(2000)]);
  expect(b.arrivals.map(({ frame }) => frame.length)).toEqual([100, 600_000]);
});
