import { expect, onTestFinished, test, vi } from 'vitest';
import { ClientMemoryLimit } from '../../../packages/redis-store/src/server/client-memory-limit.js';
import { LIMITS, UNAUTHENTICATED_LIMITS } from '../../../packages/redis-store/src/server/limits.js';
import { bulk, RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

const GUARDED = { users: { default: 'secret' } };
const MISSING = '-NOAUTH Authentication required.\r\n';

/** Returns a command without its last byte. */
const unfinished = (bytes: number): string => bulk('SET', 'k', 'x'.repeat(bytes)).slice(0, -3);

test.each([
  [`*2\r\n$3\r\nGET\r\n$${UNAUTHENTICATED_LIMITS.commandBytes}\r\n`, 'invalid bulk length (a command has at most 16384 bytes)'],
  [`*${UNAUTHENTICATED_LIMITS.words + 1}\r\n`, 'invalid multibulk length (at most 16 words)'],
  ['x'.repeat(UNAUTHENTICATED_LIMITS.inlineBytes + 1), 'too big inline request (at most 16384 bytes)'],
])('an unauthenticated client may not send a large command: %.20j', async (large, message) => {
  const stranger = await RawClient.to(await startServer(GUARDED));
  stranger.send(`PING\r\n${large}`);
  expect(await stranger.rest()).toBe(`${MISSING}-ERR Protocol error: ${message}\r\n`);
});

test('a large command is accepted right after AUTH, and refused after RESET', async () => {
  const client = await RawClient.to(await startServer(GUARDED));
  const large = 'x'.repeat(1 << 20);
  client.send(`PING\r\n${bulk('AUTH', 'secret')}${bulk('SET', 'k', large)}${bulk('STRLEN', 'k')}`);
  await client.expect(`${MISSING}+OK\r\n+OK\r\n:${large.length}\r\n`);
  client.send(bulk('RESET'));
  await client.expect('+RESET\r\n');
  client.send(unfinished(1 << 20));
  expect(await client.rest()).toContain('-ERR Protocol error: invalid bulk length');
});

test('an unauthenticated client that reads no replies is disconnected', async () => {
  const stranger = await RawClient.to(await startServer(GUARDED));
  stranger.socket.pause();
  const closed = new Promise((resolve) => stranger.socket.once('error', resolve).once('close', resolve));
  const more = (error?: Error | null): void => {
    if (!error) stranger.socket.write('x\n'.repeat(50_000), more);
  };
  more();
  await closed;
});

test('a new client evicts an unauthenticated one at the connection limit', async () => {
  const start = Date.now();
  const now = vi.spyOn(Date, 'now').mockReturnValue(start);
  onTestFinished(() => void now.mockRestore());
  const port = await startServer({ ...GUARDED, maxclients: 2 });
  const silent = [await RawClient.to(port), await RawClient.to(port)];
  for (const client of silent) client.send('PING\r\n');
  for (const client of silent) await client.expect(MISSING);
  expect(await (await RawClient.to(port)).rest()).toBe('-ERR max number of clients reached\r\n');
  now.mockReturnValue(start + 10_000);
  const client = await RawClient.to(port);
  client.send('AUTH secret\r\n');
  await client.expect('+OK\r\n');
  expect(await silent[0]!.rest()).toBe('');
});

test('clients that together exceed the memory limit are disconnected, the largest first', async () => {
  const port = await startServer({ heldBytes: 4 << 20 });
  const small = await RawClient.to(port);
  small.send(unfinished(100_000));
  const large = await Promise.all(Array.from({ length: 4 }, () => RawClient.to(port)));
  for (const client of large) client.send(unfinished(3 << 20));
  const rest = await Promise.race(large.map((client) => client.rest()));
  expect(rest).toMatch(/^-UNAVAILABLE the clients of this node exceed its memory limit/);
  small.send('x\r\n');
  await small.expect('+OK\r\n');
  small.send('INFO stats\r\n');
  await small.pass('evicted_clients:');
});

test('while many replies are unread, a client must read its own before more of its commands run', () => {
  let unsent = 10 << 20;
  const evict = vi.fn();
  const members = Array.from({ length: 3 }, () => ({ bufferedBytes: () => ({ received: 0, unsent }), evict }));
  const crowd = new ClientMemoryLimit(() => members, 32 << 20);
  crowd.recordTraffic(32 << 20);
  expect(crowd.unsentBytes).toBeLessThan(1 << 20);
  unsent = 1 << 20;
  crowd.recordTraffic(32 << 20);
  expect(crowd.unsentBytes).toBe(LIMITS.unsentBytes);
  expect(evict).not.toHaveBeenCalled();
  unsent = 20 << 20;
  crowd.recordTraffic(32 << 20);
  expect(evict).toHaveBeenCalledTimes(2);
});
