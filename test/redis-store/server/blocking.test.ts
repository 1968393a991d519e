import { expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../../support/probe.js';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

/** A server, its store, and a client that sends inline commands. */
const opened = async (): Promise<{ store: LocalClient; port: number; client: RawClient }> => {
  const store = new LocalClient();
  const port = await startServer({}, store);
  return { store, port, client: await RawClient.to(port) };
};

const waits = (store: LocalClient): Promise<void> =>
  vi.waitFor(() => expect(store.replica.audience.awaited.size).toBeGreaterThan(0), WAIT_TIMEOUT_MS);

test('a blocking command waits in the server, and enters the log only when an item is available', async () => {
  const { store, port, client } = await opened();
  client.send('BLPOP k l 0\r\nPING\r\n');
  await waits(store);
  expect(store.sent.filter((sent) => sent.startsWith('write'))).toEqual([]);
  const other = await RawClient.to(port);
  other.send('RPUSH l a b\r\n');
  await other.expect(':2\r\n');
  await client.expect('*2\r\n$1\r\nl\r\n$1\r\na\r\n+PONG\r\n');
  expect(store.sent.filter((sent) => sent.startsWith('write'))).toEqual(['write RPUSH', 'write BLPOP']);
  expect(store.replica.audience.awaited.size).toBe(0);
});

test('a blocked command is submitted right after a write to its key, and not again until an item arrives', async () => {
  const { store, port, client } = await opened();
  client.send('BLPOP l 0\r\n');
  await waits(store);
  const written = () => store.sent.filter((sent) => sent.startsWith('write'));
  const other = await RawClient.to(port);
  let done = (): void => {};
  store.before = (sent) =>
    sent === 'write RPUSH'
      ? new Promise((resolve) => {
          done = resolve;
        })
      : undefined;
  other.send('RPUSH l a\r\n');
  await vi.waitFor(() => expect(written()).toEqual(['write RPUSH', 'write BLPOP']), WAIT_TIMEOUT_MS);
  const third = await RawClient.to(port);
  third.send('EVAL "return 2" 1 l\r\nDEL l\r\n');
  await third.expect(':2\r\n:0\r\n');
  expect(written().filter((sent) => sent === 'write BLPOP')).toHaveLength(1);
  done();
  await client.expect('*2\r\n$1\r\nl\r\n$1\r\na\r\n');
});

test('each item goes to one client, in the order in which they blocked', async () => {
  const { store, port, client } = await opened();
  const second = await RawClient.to(port);
  client.send('BZPOPMIN z 0\r\n');
  await waits(store);
  second.send('CLIENT ID\r\nBZPOPMIN z 0\r\n');
  await second.expect(':2\r\n');
  await vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'local EXISTS')).toHaveLength(2), WAIT_TIMEOUT_MS);
  const third = await RawClient.to(port);
  third.send('ZADD z 1 a 2 b\r\n');
  await client.expect('*3\r\n$1\r\nz\r\n$1\r\na\r\n$1\r\n1\r\n');
  await second.expect('*3\r\n$1\r\nz\r\n$1\r\nb\r\n$1\r\n2\r\n');
});

test('no item is popped for a client that has disconnected', async () => {
  const { store, port, client } = await opened();
  client.send('BRPOPLPUSH l m 0\r\n');
  await waits(store);
  client.socket.destroy();
  await vi.waitFor(() => expect(store.replica.audience.awaited.size).toBe(0), WAIT_TIMEOUT_MS);
  const other = await RawClient.to(port);
  other.send('LPUSH l a\r\nLLEN l\r\n');
  await other.expect(':1\r\n:1\r\n');
});

test('a blocking command times out, and does not block within MULTI', async () => {
  const { client } = await opened();
  client.send(
    'BLPOP l 0.01\r\nXREAD BLOCK 10 STREAMS x $\r\nMULTI\r\nBLPOP l 0\r\nEXEC\r\nBLPOP l x\r\nBLPOP l -1\r\nBLPOP l 0x7fffffffffffffff\r\n',
  );
  await client.expect('*-1\r\n*-1\r\n+OK\r\n+QUEUED\r\n*1\r\n*-1\r\n');
  await client.expect('-ERR timeout is not a float or out of range\r\n-ERR timeout is negative\r\n-ERR timeout is out of range\r\n');
});

test('a blocked stream reader receives only new entries', async () => {
  const { store, port, client } = await opened();
  client.send('XADD x 1-1 a 1\r\nXREAD BLOCK 0 STREAMS x $\r\n');
  await client.expect('$3\r\n1-1\r\n');
  await waits(store);
  await vi.waitFor(() => expect(store.sent).toContain('read XREAD'), WAIT_TIMEOUT_MS);
  const other = await RawClient.to(port);
  other.send('XADD x 1-2 a 2\r\n');
  await client.expect('*1\r\n*2\r\n$1\r\nx\r\n*1\r\n*2\r\n$3\r\n1-2\r\n*2\r\n$1\r\na\r\n$1\r\n2\r\n');
});

test('CLIENT UNBLOCK ends the wait of another client', async () => {
  const { store, port, client } = await opened();
  const other = await RawClient.to(port);
  client.send('BLPOP l 0\r\n');
  await waits(store);
  other.send('CLIENT UNBLOCK 1 ERROR\r\nCLIENT UNBLOCK 2\r\n');
  await client.expect('-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n');
  await other.expect(':1\r\n:0\r\n');
});

test('a client stays blocked if its key gets a value of another type', async () => {
  const { store, port, client } = await opened();
  client.send('BLPOP l 0\r\n');
  await waits(store);
  const other = await RawClient.to(port);
  other.send('MULTI\r\nRPUSH l a\r\nDEL l\r\nSADD l a\r\nEXEC\r\n');
  await other.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n:1\r\n:1\r\n:1\r\n');
  await vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'write BLPOP')).toHaveLength(1), WAIT_TIMEOUT_MS);
  other.send('BLPOP l 0\r\nDEL l\r\nRPUSH l b\r\n');
  await other.expect('-WRONGTYPE Operation against a key holding the wrong kind of value\r\n:1\r\n:1\r\n');
  await client.expect('*2\r\n$1\r\nl\r\n$1\r\nb\r\n');
  client.send('XREAD BLOCK 0 STREAMS x 0\r\n');
  await waits(store);
  await vi.waitFor(() => expect(store.sent).toContain('read XREAD'), WAIT_TIMEOUT_MS);
  other.send('RPUSH x a\r\nDEL x\r\nXADD x 1-1 a 1\r\n');
  await client.expect('*1\r\n*2\r\n$1\r\nx\r\n*1\r\n*2\r\n$3\r\n1-1\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n');
});

test('a command with invalid arguments does not block', async () => {
  const { client } = await opened();
  client.send('BZMPOP 0 0 z MIN\r\nBZMPOP 0 1 z MID\r\nBLMPOP 0 1 l LEFT COUNT 0\r\nBLMOVE l m UP DOWN 0\r\n');
  await client.expect(
    '-ERR numkeys should be greater than 0\r\n-ERR syntax error\r\n-ERR count should be greater than 0\r\n-ERR syntax error\r\n',
  );
});

test('an item that one client cannot take goes to the next, and clients waiting for another type stay blocked', async () => {
  const { store, port, client } = await opened();
  const [second, third, writer] = await Promise.all([1, 2, 3].map(() => RawClient.to(port)));
  const waiting = (count: number): Promise<void> =>
    vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'local EXISTS')).toHaveLength(count), WAIT_TIMEOUT_MS);
  writer!.send('SET taken 1\r\n');
  await writer!.expect('+OK\r\n');
  client.send('BZPOPMIN l 0\r\n');
  await waiting(1);
  second!.send('BRPOPLPUSH l taken 0\r\n');
  await waiting(2);
  third!.send('BRPOPLPUSH l m 0\r\n');
  await waiting(3);
  writer!.send('LPUSH l a\r\n');
  await second!.expect('-WRONGTYPE Operation against a key holding the wrong kind of value\r\n');
  await third!.expect('$1\r\na\r\n');
  writer!.send('ZADD l 1 b\r\n');
  await client.expect('*3\r\n$1\r\nl\r\n$1\r\nb\r\n$1\r\n1\r\n');
});

test('a transaction that writes several keys wakes all their blocked clients', async () => {
  const { store, port, client } = await opened();
  const [second, writer] = await Promise.all([1, 2].map(() => RawClient.to(port)));
  client.send('BLMPOP 0 2 l m LEFT COUNT 9\r\n');
  await vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'write BLMPOP')).toHaveLength(1), WAIT_TIMEOUT_MS);
  second!.send('BLMPOP 0 2 l m LEFT COUNT 9\r\n');
  await vi.waitFor(() => expect(store.sent.filter((sent) => sent === 'write BLMPOP')).toHaveLength(2), WAIT_TIMEOUT_MS);
  writer!.send('MULTI\r\nRPUSH l a\r\nRPUSH m b\r\nEXEC\r\n');
  await client.expect('*2\r\n$1\r\nl\r\n*1\r\n$1\r\na\r\n');
  await second!.expect('*2\r\n$1\r\nm\r\n*1\r\n$1\r\nb\r\n');
});
