import { expect, test, vi } from 'vitest';
import { ProcessCluster } from '../../support/process-cluster.js';
import { EVENTUALLY } from '../support/cluster.js';
import { clientOf, infoOf, send } from './launched-store.js';

const HEAP_MIB = 96;
const MIB = 1 << 20;

test('without maxmemory, the heap flag limits collections but not strings, and the node warns', async () => {
  const cluster = await ProcessCluster.start({
    ids: ['a'],
    launch: (id, each) => {
      const { command, ready } = each.storeLaunch(id, 'main.js');
      return { command: command.toSpliced(1, 0, `--max-old-space-size=${HEAP_MIB}`), ready };
    },
  });
  await cluster.node('a').prints('--max-old-space-size is set without maxmemory');
  const redis = clientOf(cluster.clientPort('a'));
  // A new store takes writes once it has a leader, and then records its limits.
  await vi.waitFor(() => redis.lpop('none'), EVENTUALLY);
  await vi.waitFor(async () => {
    await redis.flushall();
    await expect(redis.eval("for i = 1, 32 do redis.call('SET', i, string.rep('x', 2e6)) end", 0)).rejects.toThrow('OOM');
  }, EVENTUALLY);

  const value = 'x'.repeat(10_000);
  for (let n = 0; n < 120; n++) await redis.mset(Array.from({ length: 100 }, (_, i) => [`${n}:${i}`, value]).flat());
  expect((await infoOf(redis)).used_memory_dataset).toBeGreaterThan(HEAP_MIB * MIB);

  await redis.sadd('set', ...Array.from({ length: 20_000 }, (_, member) => `member ${member}`));
  const copies = Array.from({ length: 200 }, (_, copy) => ['SUNIONSTORE', `copy ${copy}`, 'set']);
  const replies = await Promise.all([['MULTI'], ...copies, ['EXEC']].map((words) => send(redis, words)));
  expect(String(replies.at(-1))).toContain('OOM');
  expect(await redis.exists('set', 'copy 0')).toBe(1);
});
