import { expect, test } from 'vitest';
import { submitWhileFull } from '../../../packages/redis-store/src/server/submit-while-full.js';
import { LocalClient } from '../support/local-client.js';
import { call, plain } from '../support/store.js';

const OOM = expect.stringMatching(/^\(error\) OOM/);
const PIPELINE = [call('SET', 'k', 1), call('DEL', 'k'), call('INCR', 'k'), call('EVAL', "return redis.call('DEL', 'k')", 0)];

test('only the allowed commands of a pipeline reach the log, and all are answered in order', async () => {
  const client = new LocalClient();
  expect(plain(await submitWhileFull({ client, protocol: 'multi-paxos' }, PIPELINE))).toEqual([OOM, 0, OOM, 0]);
  expect(client.sent).toEqual(['write PEER DEL EVAL']);
});

test('a store under EPaxos gets no mark, and no script', async () => {
  const client = new LocalClient();
  expect(plain(await submitWhileFull({ client, protocol: 'epaxos' }, PIPELINE))).toEqual([OOM, 0, OOM, OOM]);
  expect(client.sent).toEqual(['write DEL']);
});

test('the replies end where the store stopped executing the batch', async () => {
  const client = new LocalClient();
  client.replica.run('SET', 'large', 'x'.repeat(4 << 20));
  const replies = await submitWhileFull({ client, protocol: 'multi-paxos' }, [call('GETDEL', 'large'), ...PIPELINE]);
  expect(plain(replies.slice(1))).toEqual([OOM]);
});
