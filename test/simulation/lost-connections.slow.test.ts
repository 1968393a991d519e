import { expect, test } from 'vitest';
import { seeds } from '../support/tier.js';
import { cluster } from './cluster.js';

const withLeader = (seed: number) => {
  const simulated = cluster({ seed });
  simulated.world.boot();
  simulated.world.runFor(3000);
  const [leader] = simulated.leaders() as [string];
  return { ...simulated, leader };
};

test.each(seeds(5))('if a leader crashes and its connections break, another node leads within 200 ms (seed %i)', (seed) => {
  const { world, leader, leaders } = withLeader(seed);
  world.crash(leader);
  world.network.reportDisconnected(leader);
  world.runFor(200);
  expect(leaders()).toEqual([expect.not.stringMatching(leader)]);
});

test.each(seeds(5))('a live leader stays leader although all its connections break repeatedly (seed %i)', (seed) => {
  const { world, leader, leaders, changes } = withLeader(seed);
  const before = changes.length;
  for (let i = 0; i < 100; i++) {
    world.network.reportDisconnected(leader);
    world.runFor(100);
  }
  expect(leaders()).toEqual([leader]);
  expect(changes.slice(before)).toEqual([]);
});
