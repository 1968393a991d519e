import { colocated, type Topology, topology } from '@synod/core';
import { expect, test } from 'vitest';
import { isLong } from '../../../../support/histories.js';
import { Transcript } from '../../scripted-cluster.js';

const formats = (t: Transcript, nodes: readonly string[]): unknown[] => nodes.map((node) => t.gauges(node, 'learner').format);

/** Creates a log on nodes of an older version, and submits the commands. */
const old = (placement: Topology, format: number, commands: readonly string[]): Transcript => {
  const t = new Transcript({ topology: placement, options: { format } }).live(5000);
  for (const command of commands) {
    t.submit('A', command);
    t.live(3000);
  }
  return t;
};

/** One after the other is replaced by a newer version. */
const replaced = (t: Transcript, ...nodes: string[]): Transcript => {
  t.configure({});
  for (const node of nodes) t.crash(node).live(100).start(node).live(5000);
  return t;
};

const others = ['acceptor', 'learner', 'proposer'] as const;

test.each([1, 4])('a log of format %i keeps it while nodes are replaced one by one, until an upgrade is requested', (format) => {
  const t = replaced(old(colocated(['A', 'B', 'C']), format, ['x']), 'A', 'B', 'C', 'A', 'B', 'C');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
});

test.runIf(isLong)('a log also keeps its format if it has had no calls yet', () => {
  const t = old(colocated(['A', 'B', 'C']), 4, []);
  expect(formats(t, ['A', 'B', 'C'])).toEqual([4, 4, 4]);
  replaced(t, 'A', 'B', 'C', 'A', 'B', 'C');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([4, 4, 4]);
});

test.runIf(isLong).each([1, 4])('a log of format %i keeps it also where leaders have nodes of their own', (format) => {
  const t = old(topology({ L: ['leader'], M: ['leader'], A: others, B: others, C: others }), format, ['x']);
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
  replaced(t, 'A', 'B', 'C', 'M', 'L', 'M', 'L');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
});

test.runIf(isLong)('a log does not get a format that its learners do not know', () => {
  const states = ['learner', 'proposer'] as const;
  const votes = ['acceptor'] as const;
  const t = old(topology({ L: ['leader'], M: ['leader'], V: votes, W: votes, X: votes, A: states, B: states }), 4, ['x']);
  // A and B are still of the older version, which fails at a barrier with a newer format.
  replaced(t, 'V', 'W', 'X', 'M', 'L', 'M', 'L');
  expect(formats(t, ['A', 'B'])).toEqual([4, 4]);
});

test('a new log starts with the newest format that all acceptors and learners support', () => {
  const t = new Transcript({
    topology: topology({ L: ['leader'], V: ['acceptor'], W: ['acceptor'], X: ['acceptor'], A: ['learner', 'proposer'] }),
  });
  t.configure({ format: 4 }).crash('A').start('A').live(5000);
  expect(formats(t, ['A'])).toEqual([4]);
});
