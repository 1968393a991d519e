import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

/** Submits this many commands at B, without delivering any message. */
const asked = (callers: number): { t: ScriptedCluster; tickets: number[] } => {
  const t = ScriptedCluster.withLeader('A', ['B']);
  return { t, tickets: Array.from({ length: callers }, (_, i) => t.submit('B', `command ${i}`)) };
};

test('with few callers, each command is sent immediately', () => {
  expect(asked(7).t.onWire('B→A')).toHaveLength(7);
});

test('with many callers, commands wait for the batches in flight, and are then sent together', () => {
  const { t, tickets } = asked(20);
  const before = t.onWire('B→A').length;
  expect(before).toBeLessThan(10);
  t.deliver('B→A').deliverAll('A', 'C').deliver('A→B', 'reply').wait(1);
  expect(t.onWire('B→A')).toHaveLength(1);
  t.deliverAll();
  for (const ticket of tickets) expect(t.outcome(ticket)).toBeTypeOf('number');
});

test('lingering commands are sent after 5 ms even if no reply arrives', () => {
  const { t } = asked(20);
  const before = t.onWire('B→A').length;
  t.wait(5);
  expect(t.onWire('B→A')).toHaveLength(before + 1);
});
