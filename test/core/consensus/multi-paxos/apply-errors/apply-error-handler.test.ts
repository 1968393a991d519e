import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const ALL = ['A', 'B', 'C'];

/** Only A votes for `commands` and for the entry that skips "bad". All nodes crash, and B and C execute "bad" with a fixed program. */
const abandonMark = (commands: number, format?: number): ScriptedCluster => {
  const t = ScriptedCluster.withLeader('A', ['A'], { options: format === undefined ? {} : { format } });
  for (const node of ALL) t.failingCommands[node] = ['bad'];
  t.submit('A', 'bad');
  t.mute('A→B,C', 'accept');
  for (let i = 0; i < commands; i++) {
    t.submit('A', `lost ${i}`);
    t.wait(1);
  }
  t.deliverAll().runFor(100).runFor(400, 'A');
  for (const node of ALL) t.crash(node);
  for (const node of ALL) t.failingCommands[node] = [];
  t.heal().start('B').start('C').runFor(5000, 'B', 'C');
  expect(t.applied('B').at(-1)).toBe('bad');
  return t;
};

test.each([1, 4, undefined])('a node that voted for an abandoned skip entry catches up with an idle log of format %s', (format) => {
  const t = abandonMark(3, format).start('A').runFor(3000);
  expect(t.applied('A')).toEqual(t.applied('B'));
});

test('the log is extended once, and only up to the slot of the skip entry', () => {
  const t = abandonMark(3).start('A').runFor(3000);
  const { applied } = t.gauges('A', 'learner');
  expect(t.slot(Number(applied) - 1)).toBe('no-op');
  expect(t.runFor(3000).gauges('A', 'learner').applied).toBe(applied);
});

test('such a node also catches up if its requests to extend the log are lost at first', () => {
  const t = abandonMark(3).mute('A→B,C', 'extendLog').start('A').runFor(2000);
  expect(t.applied('A')).not.toContain('bad');
  expect(t.heal().runFor(2000).applied('A')).toEqual(t.applied('B'));
});
