import { expect, test } from 'vitest';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const HOUR = 3_600_000;

test('one wrong clock moves no log time after all have started again, though the new leader hears of no other clock', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR } });
  t.submit('A', 'x');
  t.runFor(200);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.start('B')
    .start('C')
    .deliverPending('B→C', 'enrol', 'enrolled')
    .deliverPending('C→B', 'enrol', 'enrolled')
    .deliverPending('B→C', 'enrolled');
  t.wait(1000).lose('*→*');
  t.mute('C→B', 'tellNode');
  t.elect('B', 'C').deliverAll();
  expect(t.leads('B')).toBe(true);
  t.heal().runFor(1500);
  t.submit('B', 'y');
  t.runFor(500);
  expect(t.applied('B')).toContain('y');
  const ahead = Number(t.gauges('B', 'learner').logTime) - (NOON + t.scheduler.now());
  expect(Math.abs(ahead)).toBeLessThan(2000);
});
