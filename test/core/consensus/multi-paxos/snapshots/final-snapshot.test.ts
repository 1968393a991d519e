import { expect, test } from 'vitest';
import { Transcript } from '../../scripted-cluster.js';

const stop = (t: Transcript, node: string): Transcript => t.tell(node, 'learner', { kind: 'saveState' });
const isSaving = (t: Transcript, node: string): unknown => t.gauges(node, 'learner').saving;

test('a stopping node first executes what it has voted for, and then nothing more', () => {
  const t = Transcript.led('A');
  t.submit('A', 'voted');
  stop(t.flow(), 'B');
  expect([t.applied('B').includes('voted'), isSaving(t, 'B')]).toEqual([false, true]);
  t.commit().flow();
  const { applied, snapshot, saving } = t.gauges('B', 'learner');
  expect([t.applied('B').at(-1), snapshot, saving]).toEqual(['voted', applied, false]);
  const later = t.submit('A', 'later');
  t.live(1000);
  expect([t.outcome(later), t.applied('B').at(-1)]).toEqual([3, 'voted']);
});

test('it does not wait for a vote that is never decided', () => {
  const t = Transcript.led('A');
  t.submit('A', 'undecided');
  stop(t.lose('*→*'), 'A').live(1000, 'A');
  const { applied, snapshot, saving } = t.gauges('A', 'learner');
  expect([snapshot, saving]).toEqual([applied, false]);
});

test('it waits for a slow snapshot, unless the disk is full', () => {
  const t = Transcript.led('A');
  t.disk('B').savesNothing = true;
  expect(isSaving(stop(t, 'B').live(5000), 'B')).toBe(true);
  t.disk('B').free = 0;
  expect(isSaving(t.live(1000), 'B')).toBe(false);
});
