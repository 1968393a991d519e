import { expect, test } from 'vitest';
import { KeyValueMachine, type Requests, STORE_COMMANDS } from '../../../packages/redis-store/src/index.js';
import { dump } from '../../../packages/redis-store/src/recovery/dump.js';
import { DUMPERS_BY_TYPE } from '../../../packages/redis-store/src/recovery/dump-key.js';

test('a dump supports every data type of the store', () => {
  const kinds = new Set([...STORE_COMMANDS.values()].map(({ group }) => (group === 'sorted-set' ? 'zset' : group)));
  // Bitmaps are strings.
  for (const none of ['generic', 'server', 'scripting', 'pubsub', 'bitmap']) kinds.delete(none);
  expect(Object.keys(DUMPERS_BY_TYPE).sort()).toEqual([...kinds].sort());
});

test('replaying a dump recreates every key with its bytes, database and expiry time', () => {
  const [store, again] = [new KeyValueMachine(), new KeyValueMachine()];
  const run = (machine: KeyValueMachine, database: number, name: string, ...args: readonly string[]): unknown =>
    machine.apply([{ command: STORE_COMMANDS.get(name)!, args, database }] satisfies Requests, { index: 0, time: 1000 });
  run(store, 0, 'SET', 'plain', 'one\r\n*2');
  run(store, 0, 'SET', 'bytes\xff\x00', '\x80\xfe');
  run(store, 3, 'SET', 'brief', 'x', 'PXAT', '5000');
  run(store, 3, 'HSET', 'cart', ...Array.from({ length: 5000 }, (_, i) => String(i)));
  run(store, 0, 'RPUSH', 'queue', ...Array.from({ length: 3000 }, (_, i) => `${i}`.repeat(100)));
  run(store, 0, 'SADD', 'tags', ...Array.from({ length: 3000 }, (_, i) => `tag ${i}`));
  run(store, 0, 'ZADD', 'prices', '1.5', 'tea', '-inf', 'air', '3e21', 'gold');
  for (const id of ['1-1', '1-2', '7-0']) run(store, 0, 'XADD', 'events', id, 'what', `event ${id}`, 'bytes', '\xff\x00');
  run(store, 0, 'XDEL', 'events', '7-0');
  run(store, 0, 'XGROUP', 'CREATE', 'events', 'readers', '0');
  run(store, 0, 'XREADGROUP', 'GROUP', 'readers', 'ann', 'COUNT', '1', 'STREAMS', 'events', '>');
  run(store, 0, 'XGROUP', 'CREATECONSUMER', 'events', 'readers', 'bob');
  run(store, 0, 'XGROUP', 'CREATE', 'quiet', 'readers', '5-5', 'MKSTREAM');

  let database = 0;
  for (const command of dump((requests) => store.query(requests))) {
    const words: string[] = [];
    let rest = command.toString('latin1').replace(/^\*\d+\r\n/, '');
    while (rest !== '') {
      const [head, length] = /^\$(\d+)\r\n/.exec(rest) as unknown as [string, string];
      words.push(rest.slice(head.length, head.length + Number(length)));
      rest = rest.slice(head.length + Number(length) + 2);
    }
    const [name = '', ...args] = words;
    if (name === 'SELECT') database = Number(args[0]);
    else run(again, database, name, ...args);
  }
  const digest = (machine: KeyValueMachine): unknown => run(machine, 0, 'DEBUG', 'DIGEST');
  expect(digest(again)).toEqual(digest(store));
  expect(run(again, 3, 'PEXPIRETIME', 'brief')).toEqual([5000]);
});
