import { type CommandChange, colocated, replicated } from '@synod/core';
import { expect, expectTypeOf, test } from 'vitest';
import { ChangeLogSaver } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/change-feed/change-log-saver.js';
import { ChangeLog } from '../../../../../../packages/core/src/replication/log/change-log.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const LONG = { deadline: 30_000 };
const orders = replicated({ name: 'orders', initial: { count: 0 }, commands: { place: (value, _id: number) => ++value.count } });

const start = async (...ids: string[]) => {
  const cluster = new VirtualCluster({ topology: colocated(ids), parts: [orders] }).autoAdvance();
  const nodes = new Map(await Promise.all(ids.map(async (id) => [id, await cluster.startAsync(id)] as const)));
  let placed = 0;
  let after: string | undefined;
  return {
    client: () => cluster.node('a').of(orders),
    async place(count: number) {
      for (let i = 0; i < count; i++) await cluster.node('a').of(orders).place(++placed, LONG);
    },
    async restart(id: string) {
      await nodes.get(id)?.stop();
      nodes.set(id, await cluster.startAsync(id));
      await cluster.sleep(3000);
    },
    /** Resumes on node `a`, and returns the next orders. */
    async consume(count: number) {
      const seen: number[] = [];
      for await (const { command, position } of cluster.node('a').of(orders).changes({ after })) {
        after = position;
        if (seen.push(command[1]) === count) break;
      }
      return seen;
    },
  };
};

test.each([[['a']], [['a', 'b', 'c']]])('a consumer resumes after the nodes %j have each restarted twice', async (ids) => {
  const { place, restart, consume } = await start(...ids);
  await place(4);
  expect(await consume(2)).toEqual([1, 2]);
  for (const id of [...ids, ...ids]) await restart(id);
  await place(1);
  expect(await consume(3)).toEqual([3, 4, 5]);
  for (const id of ids) await restart(id);
  await place(1);
  expect(await consume(1)).toEqual([6]);
});

test('a replica without consumers saves no commands, so a later one fails unless it accepts states', async () => {
  const { client, place, restart, consume } = await start('a');
  await place(2);
  await restart('a');
  await expect(consume(1)).rejects.toMatchObject({ code: 'CHANGES_FORGOTTEN', message: expect.stringContaining('states: true') });
  for (const options of [{ states: true }, { begin: 'state' }] as const)
    expect((await client().changes(options).next()).value?.state).toBeDefined();
  for (const options of [{ states: 'yes' }, { states: false, begin: 'state' }])
    expect(() => client().changes(options as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  const feed = client().changes({ begin: 'now' });
  expectTypeOf<Exclude<Awaited<ReturnType<typeof feed.next>>['value'], void>>().toExtend<CommandChange>();
  expectTypeOf<Exclude<Awaited<ReturnType<typeof feed.next>>['value'], void>>().not.toHaveProperty('state');
});

test('any prefix of the saved pages restores the newest batches without a gap, and only at the slot of the stop', () => {
  const changes = new ChangeLog();
  changes.hasConsumers = true;
  for (const slot of [1, 3, 4, 7]) changes.add({ slot, time: 0, commands: new Uint8Array(1 << 20), results: new Uint8Array(1) });
  const records = new ChangeLogSaver(changes, undefined).takeRecords(9);
  const restored = (next: number, count: number) => {
    const log = new ChangeLog();
    log.restore(next);
    new ChangeLogSaver(log, records.slice(0, count));
    return [log.first, log.from(0, Number.POSITIVE_INFINITY).map(({ slot }) => slot)];
  };
  expect([0, 1, 2, 4].map((count) => restored(9, count))).toEqual([
    [9, []],
    [5, [7]],
    [4, [4, 7]],
    [0, [1, 3, 4, 7]],
  ]);
  expect(restored(12, 4)).toEqual([12, []]);
  expect(changes.encode()).toBeUndefined();
});
