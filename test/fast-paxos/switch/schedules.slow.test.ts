/** Two schedules that random histories rarely reach. In both, the home site chooses x in a slot in which the other nodes have voted for y. */
import { majority } from '@synod/core';
import { expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { seeds } from '../../support/tier.js';
import { CLASSIC, home, RollingCluster, switching } from './rolling-cluster.js';

const SETTINGS = { fast: { timeout: 2000 } };
const HOME = switching(home('abc'), SETTINGS);

const lead = (cluster: RollingCluster, to: string): void => {
  cluster.lead(to);
  cluster.run(3000).write('c').write('d').run(300);
};

/** Returns the position at which x is acknowledged. */
const chooseAtHome = (cluster: RollingCluster): number => {
  expect(cluster.status().fast).toBe(true);
  cluster.network.partition([...'abc'], [...'de']);
  follow(cluster.append$('d', 'y'));
  const position = cluster.outcome(cluster.append$('c', 'x'));
  expect(position).toBeTypeOf('number');
  return position as number;
};

test.each(seeds(2, 10))('nodes that were rolled back do not lead on fast votes (seed %i)', (seed) => {
  const cluster = new RollingCluster('abcde', HOME, { seed }).untilActive('fastSets');
  lead(cluster, 'b');
  const position = chooseAtHome(cluster);
  cluster
    .crash(...'abcde')
    .run(100)
    .network.heal();
  for (const id of 'dea') cluster.deploy(id, CLASSIC);
  const hasLed = cluster.run(5000).running.some((id) => cluster.status(id).leader === id);
  if (!hasLed) for (const id of 'dea') cluster.deploy(id, HOME);
  expect(cluster.run(3000).read('d')[position]).toBe('x');
  expect(hasLed).toBe(false);
});

test.each(seeds(2, 10))('the first classic ballot keeps a value that the last fast ballot chose (seed %i)', (seed) => {
  // The schedule ends before the leader has learned the value, which a confirmed reply would outlast.
  const settings = { ...SETTINGS, confirm: false };
  const classic = switching(majority, settings);
  const cluster = new RollingCluster('abcde', switching(home('abc'), settings), { seed }).untilActive('fastSets').roll('abcd', classic);
  lead(cluster, 'd');
  // The log has chosen the classic quorums, but the fast ballot is still open.
  cluster.deploy('e', classic).runUntil(() => cluster.status('d').membersVersion === 2, 10_000, 1);
  const position = chooseAtHome(cluster.run(2));
  cluster.crash('b', 'c').run(6).network.heal();
  expect(cluster.run(5000).read('d')[position]).toBe('x');
});
