import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

/** So many callers of B ask one after the other, and nobody has answered. */
const asked = (callers: number): { t: ScriptedCluster; tickets: number[] } => {
  const t = ScriptedCluster.withLeader('A', ['B']);
  return { t, tickets: Array.from({ length: callers }, (_, i) => t.submit('B', `command ${i}`)) };
};

test('while few ask, each command leaves at once', () => {
  expect(asked(7).t.onWire('B→A')).toHaveLength(7);
});

test('while many ask, commands wait for those under way, and then leave together', () => {
  const { t, tickets } = asked(20);
  const before = t.onWire('B→A').length;
  expect(before).toBeLessThan(10);
  t.deliver('B→A').deliverAll('A', 'C').deliver('A→B', 'reply').wait(1);
  expect(t.onWire('B→A')).toHaveLength(1);
  t.deliverAll();
  for (const ticket of tickets) expect(t.outcome(ticket)).toBeTypeOf('number');
});

test('nobody waits long for an answer that does not come', () => {
  const { t } = asked(20);
  const before = t.onWire('B→A').length;
  t.wait(5);
  expect(t.onWire('B→A')).toHaveLength(before + 1);
});
