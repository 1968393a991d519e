import { group, register, WALL_CLOCK } from '@synod/core';
import { expect, test } from 'vitest';
import { Cluster, part } from '../cluster.js';

const HOUR = 3_600_000;

/** Three nodes whose clocks can be set together. */
const cluster = (): Cluster & { ahead: number } => {
  const made = Object.assign(new Cluster(), { ahead: 0 });
  const clock = () =>
    part(({ unbind, bind }) => {
      unbind(WALL_CLOCK);
      bind(WALL_CLOCK).toConstantValue({ now: () => made.scheduler.now() + made.ahead });
    });
  for (const self of ['a', 'b', 'c']) made.add(self, clock());
  made.run(2000);
  return made;
};

test.each(['resyncLogTime', 'believeClocks'] as const)('%s at the leader steps log time forward to the clocks', async (method) => {
  const made = cluster();
  const leader = made.node(made.leader);
  made.ahead = HOUR;
  made.run(100);
  expect(leader.status().groups.counters?.logTimeAhead).toBeLessThan(-HOUR + 1000);
  const believed = leader[method]();
  made.run(200);
  expect(await believed).toEqual(new Map([['counters', expect.closeTo(HOUR, -3)]]));
  expect(Math.abs(Number(leader.status().groups.counters?.logTimeAhead))).toBeLessThan(100);
});

test('at a node that does not lead it says which one does', async () => {
  const made = cluster();
  for (const groups of [undefined, ['counters']])
    await expect(made.node(made.follower).resyncLogTime({ ...(groups && { groups }) })).rejects.toMatchObject({
      code: 'NOT_LEADING',
      message: `node ${made.follower} does not lead group counters: call it at ${made.leader}`,
    });
  await expect(made.node(made.leader).resyncLogTime({ groups: ['orders'] })).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  await expect(made.node(made.leader).resyncLogTime({ group: 'counters' } as never)).rejects.toMatchObject({ code: 'BAD_OPTION' });
});

test('while no majority answers it says so', async () => {
  const made = cluster();
  const { leader } = made;
  const believed = made.node(leader).resyncLogTime({ deadline: 50 });
  const refused = expect(believed).rejects.toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining('no majority') });
  for (const self of made.topology.nodes) if (self !== leader) made.node(self).stop$().subscribe();
  made.run(100);
  await refused;
});

test('a group without log time has nothing to set', async () => {
  const made = new Cluster();
  const flags = group('flags', register());
  for (const self of ['a', 'b', 'c']) made.add(self, flags);
  made.run(2000);
  expect(await made.node(made.follower).resyncLogTime({ groups: ['flags'] })).toEqual(new Map());
});
