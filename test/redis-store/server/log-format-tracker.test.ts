import { test } from 'vitest';
import { RULES_2_FORMAT, RULES_3_FORMAT, TYPES_FORMAT } from '../../../packages/redis-store/src/store/log-format-versions.js';
import { LocalClient, STATUS } from '../support/local-client.js';
import { bulk, RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';

/** A node that reports format 1, as after a start, until its first write has gone through a log with `format`. */
const startingNode = async (format: number, hasMajority = (): boolean => true): Promise<RawClient> => {
  const store = new LocalClient();
  let reported = 1;
  store.before = (sent) => {
    if (!hasMajority()) throw new Error('no leader');
    if (sent.startsWith('write')) reported = format;
  };
  const status = () => ({ ...STATUS, groups: { kv: { ...STATUS.groups.kv!, format: reported } } });
  return RawClient.to(await startServer({}, store, { status }));
};

const FORMAT_MS = bulk('EVAL', "return string.format('%d', 1.7e12)", '0');

test.each([
  ['a list command', bulk('RPUSH', 'jobs', 'one'), ':1\r\n'],
  ['a hash command', bulk('HSET', 'job', 'name', 'one'), ':1\r\n'],
  ['WATCH', bulk('WATCH', 'job'), '+OK\r\n'],
  ['a transaction', bulk('MULTI') + bulk('RPUSH', 'jobs', 'one') + bulk('EXEC'), '+OK\r\n+QUEUED\r\n*1\r\n:1\r\n'],
  ['a script', FORMAT_MS, '$13\r\n1700000000000\r\n'],
])('a new store runs %s by the newest rules, even if it is the first command', async (_, sent, reply) => {
  const client = await startingNode(RULES_2_FORMAT);
  client.send(sent);
  await client.expect(reply);
});

test('a node that cannot learn the format answers UNAVAILABLE, and serves once it can', async () => {
  let hasMajority = false;
  const client = await startingNode(RULES_2_FORMAT, () => hasMajority);
  client.send(bulk('RPUSH', 'jobs', 'one'));
  await client.expect('-UNAVAILABLE');
  await client.pass('\r\n');
  hasMajority = true;
  client.send(bulk('RPUSH', 'jobs', 'one'));
  await client.expect(':1\r\n');
});

test('a log that really is old keeps its rules', async () => {
  const [first, last] = [await startingNode(1), await startingNode(TYPES_FORMAT)];
  first.send(bulk('RPUSH', 'jobs', 'one'));
  await first.expect('-ERR the cluster was created by an older version');
  last.send(FORMAT_MS);
  await last.expect('$11\r\n-2147483648\r\n');
});

test.each([
  [RULES_3_FORMAT - 1, '-ERR the cluster was created by an older version'],
  [RULES_3_FORMAT, '*1\r\n:1\r\n'],
])("BITFIELD is refused until the log's format rules out older nodes (format %i)", async (format, reply) => {
  const client = await startingNode(format);
  client.send(bulk('BITFIELD', 'k', 'INCRBY', 'u8', '0', '1'));
  await client.expect(reply);
});
