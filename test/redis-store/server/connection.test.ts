import { QueryError, RefusedError, StoppedError } from '@synod/core';
import { Redis } from 'ioredis';
import { expect, test } from 'vitest';
import { ClientStats } from '../../../packages/redis-store/src/server/client-stats.js';
import { LocalClient } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

/** Sends inline commands, and compares each reply byte for byte. */
const converse = async (port: number, ...turns: readonly (readonly [line: string, reply: string])[]): Promise<RawClient> => {
  const client = await RawClient.to(port);
  for (const [line, reply] of turns) {
    client.send(`${line}\r\n`);
    await client.expect(`${reply}\r\n`);
  }
  return client;
};

const greeting = (protocol: 2 | 3, id: number): string =>
  `${protocol === 3 ? '%7' : '*14'}\r\n$6\r\nserver\r\n$5\r\nredis\r\n$7\r\nversion\r\n$5\r\n7.2.0\r\n$5\r\nproto\r\n:${protocol}\r\n$2\r\nid\r\n:${id}\r\n` +
  '$4\r\nmode\r\n$10\r\nstandalone\r\n$4\r\nrole\r\n$6\r\nmaster\r\n$7\r\nmodules\r\n*0';

test('HELLO 3 switches to RESP3, with its null, map, set and verbatim types, and HELLO 2 switches back', async () => {
  await converse(
    await startServer(),
    ['GET none', '$-1'],
    ['HELLO', greeting(2, 1)],
    ['HELLO 3 SETNAME me', greeting(3, 1)],
    ['GET none', '_'],
    ['CLIENT GETNAME', '$2\r\nme'],
    ['CONFIG GET *-policy', '%1\r\n$16\r\nmaxmemory-policy\r\n$10\r\nnoeviction'],
    [
      'COMMAND INFO nonsense get',
      '*2\r\n_\r\n*10\r\n$3\r\nget\r\n:2\r\n~1\r\n+readonly\r\n:1\r\n:1\r\n:1\r\n~3\r\n+@read\r\n+@string\r\n+@slow\r\n~0\r\n~0\r\n*0',
    ],
    ['INFO keyspace', '=16\r\ntxt:# Keyspace\r\n'],
    ['HSET h f v', ':1'],
    ['HGETALL h', '%1\r\n$1\r\nf\r\n$1\r\nv'],
    ['HRANDFIELD h -2 WITHVALUES', '*2\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n*2\r\n$1\r\nf\r\n$1\r\nv'],
    ['HELLO 2', greeting(2, 1)],
    ['HRANDFIELD h 2 WITHVALUES', '*2\r\n$1\r\nf\r\n$1\r\nv'],
    ['CONFIG GET *-policy', '*2\r\n$16\r\nmaxmemory-policy\r\n$10\r\nnoeviction'],
    ['HELLO 4', '-NOPROTO unsupported protocol version'],
    ['HELLO x', '-ERR Protocol version is not an integer or out of range'],
    ['HELLO 3 SETNAME', "-ERR Syntax error in HELLO option 'SETNAME'"],
    ['GET none', '$-1'],
  );
});

test('SELECT, HELLO and MULTI apply to the commands pipelined after them', async () => {
  const client = await RawClient.to(await startServer());
  client.send('SET k zero\r\nSELECT 1\r\nGET k\r\nSET k one\r\nHELLO 3\r\nGET none\r\nSELECT 0\r\nGET k\r\n');
  await client.expect(`+OK\r\n+OK\r\n$-1\r\n+OK\r\n${greeting(3, 1)}\r\n_\r\n+OK\r\n$4\r\nzero\r\n`);
  client.send('MULTI\r\nSELECT 1\r\nGET k\r\nSELECT 99\r\nDISCARD\r\nGET k\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+OK\r\n$4\r\nzero\r\n');
  client.send('MULTI\r\nGET k\r\nSELECT 1\r\nGET k\r\nSELECT 99\r\nEXEC\r\nGET k\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n');
  await client.expect('*4\r\n$4\r\nzero\r\n+OK\r\n$3\r\none\r\n-ERR DB index is out of range\r\n$3\r\none\r\n');
});

test('two applications in two databases do not see each other, and INFO counts the keys of each', async () => {
  const port = await startServer();
  const [zero, one] = [new Redis({ port }), new Redis({ port, db: 1 })];
  await Promise.all([zero.set('session', 'of app 0'), one.set('session', 'of app 1')]);
  expect(await Promise.all([zero.get('session'), one.get('session')])).toEqual(['of app 0', 'of app 1']);
  expect(await zero.info('keyspace')).toBe('# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\ndb1:keys=1,expires=0,avg_ttl=0\r\n');
  await zero.flushdb();
  expect([await zero.keys('*'), await one.keys('*')]).toEqual([[], ['session']]);
  zero.disconnect();
  one.disconnect();
});

test('INFO reports keyspace hits and misses, expired keys and processed commands', async () => {
  const store = new LocalClient();
  const redis = new Redis({ port: await startServer({}, store) });
  const stats = async (): Promise<Readonly<Record<string, number>>> =>
    Object.fromEntries(Array.from((await redis.info('stats')).matchAll(/^(\w+):(\d+)\r$/gm), ([, name, count]) => [name!, Number(count)]));
  const before = await stats();
  await redis.mset('a', 1, 'b', 2);
  await redis.set('short', 1, 'PX', 1);
  expect([await redis.mget('a', 'none'), await redis.get('b'), await redis.hget('none', 'field'), await redis.exists('a')]).toHaveLength(4);
  store.replica.tick(store.replica.time + 1);
  const after = await stats();
  expect(after).toMatchObject({ keyspace_hits: 3, keyspace_misses: 2, expired_keys: 1, evicted_keys: 0, total_connections_received: 1 });
  expect(after.total_commands_processed! - before.total_commands_processed!).toBe(7);
  await redis.config('RESETSTAT');
  expect(await stats()).toMatchObject({ keyspace_hits: 0, keyspace_misses: 0, expired_keys: 0, total_commands_processed: 1 });
  // The counters continue after the node restores a snapshot.
  store.replica.machine.restore([...store.replica.machine.snapshot()]);
  await redis.get('a');
  expect(await stats()).toMatchObject({ keyspace_hits: 1, keyspace_misses: 0, expired_keys: 0 });
  redis.disconnect();
});

test('operations per second are those of the last whole second', () => {
  const traffic = new ClientStats();
  const rate = (at: number): number | undefined => traffic.report(at, [0, 0, 0]).instantaneous_ops_per_sec;
  for (const at of [5_000, 5_500, 5_999, 6_000]) traffic.countCommand(at);
  expect([rate(6_999), rate(7_000), rate(8_000), rate(60_000)]).toEqual([3, 1, 0, 0]);
});

test('with passwords, a client must authenticate with AUTH or HELLO, and RESET undoes that', async () => {
  const port = await startServer({ users: { default: 'secret', café: 'naïve' } });
  const wrong = '-WRONGPASS invalid username-password pair or user is disabled.';
  const missing = '-NOAUTH Authentication required.';
  await converse(
    port,
    ...[
      ['GET k', missing],
      ['PING', missing],
      ['MULTI', missing],
      ['AUTH wrong', wrong],
    ].map(([line, reply]) => [line!, reply!] as const),
    ['AUTH nobody secret', wrong],
    ['AUTH nobody ""', wrong],
    ['HELLO 3 AUTH default wrong', wrong],
    ['HELLO 3', '-NOAUTH HELLO must be called with the client already authenticated, or with AUTH <user> <password> after the version'],
    ['AUTH secret', '+OK'],
    ['PING', '+PONG'],
    ['RESET', '+RESET'],
    ['PING', missing],
    ['HELLO 3 AUTH default secret SETNAME me', greeting(3, 1)],
    ['GET k', '_'],
  );
  const redis = new Redis({ port, username: 'café', password: 'naïve' });
  expect(await redis.set('k', 'v')).toBe('OK');
  redis.disconnect();
});

test('without passwords, the default user is accepted with any password, and AUTH without a user is an error', async () => {
  await converse(
    await startServer(),
    ['AUTH default x', '+OK'],
    [
      'AUTH x',
      '-ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
    ],
    ['AUTH joe x', '-WRONGPASS invalid username-password pair or user is disabled.'],
    ['PING', '+PONG'],
  );
});

test('inline commands support quotes, and an unbalanced quote closes the connection', async () => {
  const client = await converse(
    await startServer(),
    ['SET greeting "hello world\\n\\x41\\""', '+OK'],
    ['GET greeting', '$14\r\nhello world\nA"'],
    [`ECHO 'it\\'s "so"'`, '$9\r\nit\'s "so"'],
    ['ECHO ""', '$0\r\n'],
  );
  client.send('PING\r\nSET k "open\r\n');
  expect(await client.rest()).toBe('+PONG\r\n-ERR Protocol error: unbalanced quotes in request\r\n');
  const joined = await RawClient.to(await startServer());
  joined.send('SET k "a"b\r\n');
  expect(await joined.rest()).toBe('-ERR Protocol error: unbalanced quotes in request\r\n');
});

test('an HTTP request is disconnected before its body can run as commands', async () => {
  const store = new LocalClient();
  const port = await startServer({}, store);
  for (const page of ['POST / HTTP/1.1\r\nHost: x\r\n\r\nSET k v\r\n', 'GET / HTTP/1.1\r\nHost: x\r\n\r\nSET k v\r\n']) {
    const browser = await RawClient.to(port);
    browser.send(page);
    expect(await browser.rest()).not.toContain('OK');
  }
  expect(store.sent).toEqual([]);
});

test('CLIENT lists and kills connections', async () => {
  const port = await startServer();
  const self = await converse(
    port,
    ['CLIENT SETNAME self', '+OK'],
    ['CLIENT SETINFO LIB-NAME lib', '+OK'],
    ['CLIENT NO-EVICT on', '+OK'],
    ['CLIENT ID', ':1'],
    ['CLIENT GETNAME x', "-ERR wrong number of arguments for 'client|getname' command"],
    ['CLIENT NONSENSE', "-ERR unknown subcommand 'NONSENSE'. Try CLIENT HELP."],
    ['CLIENT SETNAME "a b"', '-ERR Client names cannot contain spaces, newlines or special characters.'],
    ['CLIENT KILL ID 99', ':0'],
    ['CLIENT KILL 127.0.0.1:1', '-ERR No such client'],
  );
  const other = new Redis({ port, retryStrategy: null, connectionName: 'other' });
  expect(await other.client('LIST')).toMatch(/^id=1 .*name=self .*lib-name=lib .*resp=2\nid=2 .*name=other .*cmd=client .*\n$/);
  const gone = new Promise((resolve) => other.on('close', resolve));
  self.send('CLIENT KILL ID 2\r\n');
  await self.expect(':1\r\n');
  await gone;
  self.send('CLIENT KILL ID 1 SKIPME no\r\nPING\r\n');
  expect(await self.rest()).toBe(':1\r\n');
});

test('a client that does not close its end after QUIT does not keep its connection slot', async () => {
  const port = await startServer({ maxclients: 2 });
  const quitter = await RawClient.to(port);
  quitter.socket.allowHalfOpen = true;
  quitter.send('QUIT\r\n');
  await quitter.expect('+OK\r\n');
  const other = new Redis({ port });
  let clients = '';
  do clients = (await other.client('LIST')) as string;
  while (clients.includes('id=1 '));
  await converse(port, ['PING', '+PONG']);
  other.disconnect();
});

test('a client that is idle for longer than the timeout is disconnected', async () => {
  const port = await startServer({ timeout: 0.05 });
  const silent = await RawClient.to(port);
  expect(await silent.rest()).toBe('');
});

test('COMMAND GETKEYS finds the keys of any command, including those that follow a key count', async () => {
  await converse(
    await startServer(),
    ['COMMAND GETKEYS MSET a 1 b 2', '*2\r\n$1\r\na\r\n$1\r\nb'],
    ['COMMAND GETKEYS EVAL "return 1" 1 a b', '*1\r\n$1\r\na'],
    ['COMMAND GETKEYS LMPOP 2 a b LEFT', '*2\r\n$1\r\na\r\n$1\r\nb'],
    ['COMMAND GETKEYS XREAD STREAMS a 0', '*1\r\n$1\r\na'],
    ['COMMAND GETKEYS ZUNIONSTORE d 1 a', '*2\r\n$1\r\nd\r\n$1\r\na'],
    ['COMMAND GETKEYS PING', '-ERR The command has no key arguments'],
    ['COMMAND GETKEYS GET', '-ERR Invalid number of arguments specified for command'],
  );
});

test('SYNOD UPGRADE answers TIMEOUT unless it is known to have had no effect', async () => {
  const store = new LocalClient();
  const answers: readonly Error[] = [
    new RefusedError('UNAVAILABLE', 'ask again'),
    new StoppedError('STOPPED', 'the node stopped'),
    new RefusedError('OLD_NODES', "b is old, or gone: node.members.change({ remove: ['b', 'c'] })"),
  ];
  let asked = 0;
  store.upgrade = () => Promise.reject(answers[asked++]);
  await converse(
    await startServer({}, store),
    ['SYNOD UPGRADE', '-TIMEOUT ask again'],
    ['SYNOD UPGRADE', '-TIMEOUT the node stopped'],
    ['SYNOD UPGRADE', '-UNAVAILABLE b is old, or gone: SYNOD REMOVE b c'],
  );
});

test('a read whose reply is too large fails alone, and the rest of its pipeline is answered in order', async () => {
  const store = new LocalClient();
  store.before = (sent) => {
    if (sent.includes('HSCAN')) throw new QueryError('the answer is larger than resultBytes');
  };
  const client = await converse(await startServer({}, store), ['SET k 1', '+OK']);
  client.send('GET k\r\nHSCAN h 0\r\nGET k\r\nPING\r\nINCR k\r\n');
  await client.expect('$1\r\n1\r\n-ERR the answer is larger than resultBytes\r\n$1\r\n1\r\n+PONG\r\n:2\r\n');
});
