import { expect, test } from 'vitest';
import { clusterOf, expectServes, lastEra } from '../../membership-helpers.js';
import type { ScriptedCluster } from '../../scripted-cluster.js';

/** Runs until the membership change is decided. */
const untilDecided = (t: ScriptedCluster, at: string): ScriptedCluster => {
  for (let left = 2000; t.gauges(at, 'proposer').membersVersion !== 1; left--) {
    if (left === 0) throw new Error('nothing was decided');
    t.runFor(1);
  }
  return t;
};

test('a single node accepts commands after a restart, although a new member crashed before it could vote', () => {
  const t = clusterOf('A', 'B');
  t.changeMembers('A', { add: ['B'], force: true });
  untilDecided(t, 'A').crash('B').runFor(1000);
  expect(lastEra(t, 'A', 'lead')).toBe(0);
  expectServes(t, 'A', 'x');
  t.crash('A').start('A').runFor(5000);
  expect(t.leads('A')).toBe(true);
  expect(expectServes(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
});

test('three of five voters accept commands after one restarts, although two remaining members crashed before a change took effect', () => {
  const t = clusterOf('ABCDE', '');
  t.changeMembers('A', { remove: ['D', 'E'] });
  untilDecided(t, 'A').crash('B').crash('C').runFor(2000);
  expect(lastEra(t, 'A', 'lead')).toBe(0);
  expectServes(t, 'A', 'x');
  t.restart('A').wait(1000).lose('*→*').elect('A', 'D', 'E').runFor(5000);
  expect(t.leads('A')).toBe(true);
  expect(expectServes(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
});
