import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import { freePort } from './support/free-port.mjs';
import { print } from './support/index.mjs';

const port = await freePort();
const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${await freePort()}`, redis: `127.0.0.1:${port}` }];
writeFileSync('kv.json', JSON.stringify({ cluster: 'shop', data: 'data', nodes }));
const server = fork(new URL('main.js', import.meta.resolve('@synod/redis-store')), ['--config', 'kv.json', '--node', 'a'], {
  stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
});
// Connections are refused until the server listens.
const redis = new Redis({ host: '127.0.0.1', port, maxRetriesPerRequest: null }).on('error', () => {});

for (const command of [
  'SET n 41',
  'INCR n',
  'INCRBYFLOAT n 0.25',
  'INCR n',
  'SET n 1 NX',
  'EXPIREAT n 4102444800',
  'EXPIRETIME n',
  'LPUSH n x',
  'HSET user name ada plan pro',
  'HGETALL user',
  'RPUSH jobs a b c',
  'LMOVE jobs active LEFT RIGHT',
  'LRANGE jobs 0 -1',
  'ZADD scores 2 ben 1.5 ada',
  'ZRANGE scores 0 -1 WITHSCORES',
  'SADD tags x y x',
  'XADD events 5-1 kind paid',
  'XRANGE events - +',
  'GET',
  'DBSIZE',
])
  print(command, await redis.call(...command.split(' ')).catch(({ message }) => message));
print('transaction', await redis.multi().set('m', 7).incr('m').exec());
print('script', await redis.eval("return {redis.call('GET', KEYS[1]), cjson.encode({ARGV[1]}), 3.9}", 1, 'm', 'argument'));
redis.disconnect();
server.kill();
print('exit', await once(server, 'exit'));
