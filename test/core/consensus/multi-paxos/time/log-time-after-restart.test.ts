import { expect, test } from 'vitest';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const HOUR = 3_600_000;

/** How far the log time that `node` has executed is ahead of the time of day, ms. */
const ahead = (t: ScriptedCluster, node: string): number => Number(t.gauges(node, 'learner').logTime) - (NOON + t.scheduler.now());

/** The data of B begin with a checkpoint without the barrier of the leader if it has forgotten the beginning of the log. */
test.each([
  ['has the whole log', 1, false],
  ['has forgotten the beginning of the log', 100, false],
  ['has heard the beginning of the log late, and has forgotten it', 100, true],
])('an acceptor that %s knows after a restart by how much its clock was set wrong since then', (_, writes, isLate) => {
  const t = new ScriptedCluster({ options: { snapshot: { slots: 10, bytes: 2000 }, tail: 1 } }).form().elect('A');
  const barrier = isLate ? t.hold('A→B', 'accept') : [];
  t.submit('B', 'hello');
  t.submit('A', 'hello');
  t.deliverAll().release(barrier).deliverAll().commit().deliverAll().sendLogTime('A');
  for (let i = 0; i < writes; i++) {
    t.submit('A', 'w');
    t.runFor(50);
  }
  t.restart('B').runFor(1000);
  expect(Number(t.gauges('B', 'acceptor').truncatedBelow) > 0).toBe(writes > 1);
  // Nobody else comes to lead before all start again.
  t.clocks.B = -HOUR;
  t.submit('A', 'x');
  t.runFor(1000);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.wait(2 * HOUR).lose('*→*');
  t.start('B').start('C').deliverAll().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  t.submit('B', 'y');
  t.runFor(500);
  expect(t.applied('C')).toContain('y');
  expect(Math.abs(ahead(t, 'C'))).toBeLessThan(2000);
});
