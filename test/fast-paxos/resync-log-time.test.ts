import { group, WALL_CLOCK } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { Cluster, counterAt, follow, part } from '../core/node/cluster.js';

const HOUR = 3_600_000;

test('commands that are under way while log time is set forward take effect once', async () => {
  const cluster = new Cluster();
  let ahead = 0;
  const clock = () =>
    part(({ unbind, bind }) => {
      unbind(WALL_CLOCK);
      bind(WALL_CLOCK).toConstantValue({ now: () => cluster.scheduler.now() + ahead });
    });
  const fast = new Map(['a', 'b', 'c'].map((self) => [self, group('fast', fastPaxos(), counterAt(self))]));
  for (const [self, counters] of fast) cluster.add(self, counters, clock());
  cluster.run(2000);
  const clientOf = (self: string) => cluster.node(self).of(fast.get(self) as NonNullable<ReturnType<typeof fast.get>>);
  const leader = cluster.node('a').status().groups.fast?.leader as string;
  ahead = HOUR;
  const believed = cluster.node(leader).believeClocks({ groups: ['fast'] });
  const added = Array.from({ length: 60 }, (_, i) => {
    cluster.run(5);
    return follow(clientOf(['a', 'b', 'c'][i % 3] as string).submit$({ add: 1 }));
  });
  cluster.run(2000);
  expect(await believed).toEqual(new Map([['fast', expect.closeTo(HOUR, -4)]]));
  expect(added.map(({ value, error }) => error ?? value).sort((a, b) => Number(a) - Number(b))).toEqual(added.map((_, i) => i + 1));
});
