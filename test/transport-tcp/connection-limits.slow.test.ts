import { once } from 'node:events';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TcpOptions } from '@synod/transport-tcp';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { HandshakeLimiter } from '../../packages/transport-tcp/src/handshake-limiter.js';
import { authority } from '../support/certificates.js';
import {
  addressOf,
  bytes,
  closed,
  connected,
  dial,
  framed,
  freePeers,
  listen,
  NODES,
  received,
  refused,
  reported,
  standalone,
  started,
} from './support.js';

const LIMIT = /node a is at its limit of 1 clients \(maxConnections\)/;
const MAX_HANDSHAKES = 64;

/** Starts node a, and a client that takes its only slot. */
const fullNode = async (hasTls = false) => {
  const ca = hasTls ? await authority() : undefined;
  const tlsOf = async (name: string): Promise<TcpOptions> => {
    if (ca === undefined) return {};
    const { certificate: cert, key } = await ca.issue(name, 'both');
    return { tls: { key, cert, ca: ca.certificate } };
  };
  const peers = await freePeers();
  const a = await started('a', { listen: peers.a, peers, maxConnections: 1, heartbeat: 60_000, ...(await tlsOf('a')) });
  const client = async (name: string, cluster = 'test') =>
    started(name, { peers: { a: peers.a }, heartbeat: 60_000, ...(await tlsOf(name)) }, NODES, cluster);
  const first = await client('first');
  first.transport.send('a', bytes('from the first'));
  await received(a, 'from the first');
  return { a, peers, first, client, tlsOf };
};

describe.each([
  ['without TLS', false],
  ['with TLS', true],
])('a node at its client limit, %s', (_, hasTls) => {
  test('admits a member and a joining node beside unfinished handshakes, and keeps its client', async () => {
    const { a, peers, first, tlsOf } = await fullNode(hasTls);
    const mute: Socket[] = [];
    for (let i = 0; i < 2 * MAX_HANDSHAKES; i++) mute.push(await dial(peers.a));
    await Promise.all(mute.slice(0, MAX_HANDSHAKES).map(closed));
    const b = await started('b', { listen: peers.b, peers, ...(await tlsOf('b')) });
    await connected(b, 'a');
    const d = await standalone('d', await tlsOf('d'));
    expect(await d.transport.identify(peers.a)).toBe('a');
    d.transport.reach('a', addressOf(a));
    d.transport.send('a', bytes('from the joiner'));
    await received(a, 'from the joiner');
    expect(a.transport.send('first', bytes('still connected'))).toBe(true);
    await received(first, 'still connected');
  });

  test('names the limit to a surplus client, which gets in with its queued frame once a slot is free', async () => {
    const { a, peers, first, client } = await fullNode(hasTls);
    const second = await client('second');
    second.transport.send('a', bytes('from the second'));
    const diagnosis = { code: 'TOO_MANY_CLIENTS' };
    expect(await reported(second, 'disconnected')).toMatchObject({ reason: expect.stringMatching(LIMIT), diagnosis });
    await expect(second.transport.identify(peers.a)).rejects.toMatchObject({ message: expect.stringMatching(LIMIT), diagnosis });
    await first.transport.stop();
    await received(a, 'from the second');
  });

  test('names its cluster to a client of another one', async () => {
    const { client } = await fullNode(hasTls);
    expect((await reported(await client('second', 'old'), 'disconnected')).reason).toContain('named "test" instead of "old"');
  });
});

test('a surplus client receives a refusal and no hello, which would reset its backoff, and its frames are ignored', async () => {
  const { a, peers, first } = await fullNode();
  const old = await dial(peers.a);
  old.write(framed('synod-tcp/2\nold\nclient parts refusals\ntest', 'from the surplus'));
  expect(String((await buffer(old)).subarray(4))).toMatch(/^synod-tcp\/2 refused: .* \[TOO_MANY_CLIENTS\]$/);
  await refused(a, LIMIT);
  const delivered: string[] = [];
  first.transport.send('a', bytes('last'));
  await received(a, 'last');
  a.frames$.subscribe((frame) => delivered.push(Buffer.from(frame).toString()));
  expect(delivered).toEqual(['from the first', 'last']);
});

test('the refusal of surplus clients omits their addresses, which would give each a log line of its own', async () => {
  const { a, client } = await fullNode();
  await client('second');
  expect((await reported(a, 'refused')).reason).toMatch(/^a client: node a is at its limit/);
});

test('a surplus client backs off up to five seconds, even if a hello precedes the refusal', async () => {
  const peers = await freePeers();
  const refusal = 'synod-tcp/2 refused: full [TOO_MANY_CLIENTS]';
  let attempts = 0;
  await listen(peers.a, (socket) =>
    socket.resume().end(attempts++ === 0 ? framed('synod-tcp/2\na\nnode\ntest', refusal) : framed(refusal)),
  );
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const shop = await started('shop', { peers: { a: peers.a } });
  for (const maxDelayMs of [1_000, 2_000, 4_000, 5_000, 5_000]) {
    await once(shop.transport.unwrap().connections[0] as Socket, 'close');
    vi.advanceTimersByTime(maxDelayMs / 2 - 1);
    expect(shop.transport.unwrap().connections).toHaveLength(0);
    vi.advanceTimersByTime(maxDelayMs / 2 + 1);
    expect(shop.transport.unwrap().connections).toHaveLength(1);
  }
});

test('connections of unknown nodes are bounded, and do not keep a member out', async () => {
  const { a, peers } = await fullNode();
  for (let i = 0; i < MAX_HANDSHAKES + NODES.length; i++) {
    const socket = await dial(peers.a);
    socket.write(framed(`synod-tcp/2\nstranger-${i}\nnode\ntest`));
    await once(socket, 'data');
  }
  await refused(a, /64 nodes that are not members/);
  (await dial(peers.a)).write(framed('synod-tcp/2\nb\nnode\ntest', 'from the member'));
  await received(a, 'from the member');
});

test('the oldest handshake of the busiest address is evicted, so a member’s older one survives a storm', () => {
  const evicted: string[] = [];
  const limiter = new HandshakeLimiter(3, (key) => evicted.push(key));
  const add = (remoteAddress: string, remotePort: number) =>
    limiter.add({ localAddress: 'here', remoteAddress, remotePort, once() {}, destroy() {} } as unknown as Socket);
  add('member', 7);
  for (const port of [1, 2, 3, 4]) add('pod', port);
  expect(evicted).toEqual(['here pod 1', 'here pod 2']);
});
