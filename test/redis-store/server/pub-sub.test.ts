import { expect, test } from 'vitest';
import { STATUS } from '../support/local-client.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

test('subscribers receive messages, also from scripts, and cannot run other commands in RESP2', async () => {
  const port = await startServer();
  const [client, other] = [await RawClient.to(port), await RawClient.to(port)];
  client.send('SUBSCRIBE news\r\nPSUBSCRIBE n*\r\nGET a\r\nPING\r\n');
  await client.expect('*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n*3\r\n$10\r\npsubscribe\r\n$2\r\nn*\r\n:2\r\n');
  await client.expect(
    "-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context\r\n",
  );
  await client.expect('*2\r\n$4\r\npong\r\n$0\r\n\r\n');
  other.send('PUBLISH news hello\r\nPUBLISH sports x\r\nPUBSUB NUMSUB news\r\n');
  await other.expect(':2\r\n:0\r\n*2\r\n$4\r\nnews\r\n:1\r\n');
  await client.expect(
    '*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$5\r\nhello\r\n*4\r\n$8\r\npmessage\r\n$2\r\nn*\r\n$4\r\nnews\r\n$5\r\nhello\r\n',
  );
  client.send('PUNSUBSCRIBE\r\n');
  await client.expect('*3\r\n$12\r\npunsubscribe\r\n$2\r\nn*\r\n:1\r\n');
  other.send(`EVAL "redis.call('PUBLISH', 'news', 'bye')" 0\r\n`);
  await client.expect('*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$3\r\nbye\r\n');
  client.send('UNSUBSCRIBE news\r\nGET a\r\n');
  await client.expect('*3\r\n$11\r\nunsubscribe\r\n$4\r\nnews\r\n:0\r\n$-1\r\n');
});

test('a client that publishes to its own channel gets the reply before the message', async () => {
  const client = await RawClient.to(await startServer());
  client.send('HELLO 3\r\n');
  await client.pass('modules\r\n*0\r\n');
  client.send('SUBSCRIBE news\r\nPUBLISH news a\r\nMULTI\r\nPUBLISH news b\r\nINCR n\r\nEXEC\r\n');
  await client.expect('>3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n:1\r\n>3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\na\r\n');
  await client.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:1\r\n>3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\nb\r\n');
});

test('CLIENT REPLY suppresses replies, but not messages', async () => {
  const port = await startServer();
  const [client, other] = [await RawClient.to(port), await RawClient.to(port)];
  client.send('CLIENT REPLY SKIP\r\nSET a 1\r\nGET a\r\nCLIENT REPLY OFF\r\nSET a 2\r\nSUBSCRIBE news\r\n');
  await client.expect('$1\r\n1\r\n*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n');
  other.send('PUBLISH news x\r\nGET a\r\n');
  await other.expect(':1\r\n$1\r\n2\r\n');
  await client.expect('*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\nx\r\n');
  client.send('UNSUBSCRIBE\r\nGET a\r\nCLIENT REPLY ON\r\nCLIENT REPLY MAYBE\r\n');
  await client.expect('*3\r\n$11\r\nunsubscribe\r\n$4\r\nnews\r\n:0\r\n+OK\r\n-ERR syntax error\r\n');
});

test('a script that is rolled back publishes nothing', async () => {
  const port = await startServer();
  const [client, other] = [await RawClient.to(port), await RawClient.to(port)];
  client.send('SUBSCRIBE news\r\n');
  await client.expect('*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n');
  other.send(`EVAL "redis.call('PUBLISH', 'news', 'bad') while true do end" 0\r\n`);
  await other.expect('-ERR the script took more than 50000000 steps, with those before it in its transaction; nothing happened\r\n');
  other.send('PUBLISH news good\r\n');
  await client.expect('*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$4\r\ngood\r\n');
});

test('each node reports itself as the master to Sentinel clients, and lists the other nodes', async () => {
  const others = [{ id: 'b', host: 'kv-b', port: 7002 }];
  const port = await startServer({ others });
  const client = await RawClient.to(port);
  client.send('SENTINEL get-master-addr-by-name any\r\n');
  await client.expect(`*2\r\n$9\r\n127.0.0.1\r\n$${String(port).length}\r\n${port}\r\n`);
  client.send('SENTINEL sentinels any\r\n');
  await client.expect('*1\r\n*10\r\n$4\r\nname\r\n$1\r\nb\r\n$2\r\nip\r\n$4\r\nkv-b\r\n$4\r\nport\r\n$4\r\n7002\r\n');
  await client.expect('$5\r\nrunid\r\n$1\r\nb\r\n$5\r\nflags\r\n$8\r\nsentinel\r\n');
  expect(client.socket.destroyed).toBe(false);
});

test('a node that is cut off names no master, so that the client asks another', async () => {
  const groups = { kv: { roles: ['proposer' as const], obstacle: 'no leader is known' } };
  const client = await RawClient.to(await startServer({}, undefined, { status: () => ({ ...STATUS, groups }) }));
  client.send('SENTINEL get-master-addr-by-name any\r\n');
  await client.expect('*-1\r\n');
  expect(client.socket.destroyed).toBe(false);
});
