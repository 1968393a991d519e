import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const stop = (t: ScriptedCluster, node: string): ScriptedCluster => t.trigger(node, 'learner', { kind: 'saveState' });
const isSaving = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').saving;

test('a stopping node first executes what it has voted for, and then nothing more', () => {
  const t = ScriptedCluster.withLeader('A');
  t.submit('A', 'voted');
  stop(t.deliverAll(), 'B');
  expect([t.applied('B').includes('voted'), isSaving(t, 'B')]).toEqual([false, true]);
  t.commit().deliverAll();
  const { applied, snapshot, saving } = t.gauges('B', 'learner');
  expect([t.applied('B').at(-1), snapshot, saving]).toEqual(['voted', applied, false]);
  const later = t.submit('A', 'later');
  t.runFor(1000);
  expect([t.outcome(later), t.applied('B').at(-1)]).toEqual([3, 'voted']);
});

test('a stopping node does not wait for a vote that is never decided', () => {
  const t = ScriptedCluster.withLeader('A');
  t.submit('A', 'undecided');
  stop(t.lose('*→*'), 'A').runFor(1000, 'A');
  const { applied, snapshot, saving } = t.gauges('A', 'learner');
  expect([snapshot, saving]).toEqual([applied, false]);
});

test('a stopping node waits for a slow snapshot, unless the disk is full', () => {
  const t = ScriptedCluster.withLeader('A');
  t.disk('B').stallsCheckpoints = true;
  expect(isSaving(stop(t, 'B').runFor(5000), 'B')).toBe(true);
  t.disk('B').free = 0;
  expect(isSaving(t.runFor(1000), 'B')).toBe(false);
});
