import { expect, test } from 'vitest';
import { lastEra, led, serves } from '../../membership-helpers.js';
import type { ScriptedCluster } from '../../scripted-cluster.js';

/** Until the log has said that the members are others. */
const untilDecided = (t: ScriptedCluster, at: string): ScriptedCluster => {
  for (let left = 2000; t.gauges(at, 'proposer').membersVersion !== 1; left--) {
    if (left === 0) throw new Error('nothing was decided');
    t.runFor(1);
  }
  return t;
};

test('a single node takes commands after a restart, though a newcomer died before it could vote', () => {
  const t = led('A', 'B');
  t.changeMembers('A', { add: ['B'], force: true });
  untilDecided(t, 'A').crash('B').runFor(1000);
  expect(lastEra(t, 'A', 'lead')).toBe(0);
  serves(t, 'A', 'x');
  t.crash('A').start('A').runFor(5000);
  expect(t.leads('A')).toBe(true);
  expect(serves(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
});

test('three of five voting nodes take commands after a restart of one, though two of the next ones died before a change took effect', () => {
  const t = led('ABCDE', '');
  t.changeMembers('A', { remove: ['D', 'E'] });
  untilDecided(t, 'A').crash('B').crash('C').runFor(2000);
  expect(lastEra(t, 'A', 'lead')).toBe(0);
  serves(t, 'A', 'x');
  t.restart('A').wait(1000).lose('*→*').elect('A', 'D', 'E').runFor(5000);
  expect(t.leads('A')).toBe(true);
  expect(serves(t, 'A', 'y')).toEqual(['begun', 'x', 'y']);
});
