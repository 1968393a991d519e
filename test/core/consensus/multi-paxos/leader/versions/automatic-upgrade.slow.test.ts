import { colocated, type Topology, topology } from '@synod/core';
import { expect, test } from 'vitest';
import { endLegacyFormat, writeLegacyFormat } from '../../../../../support/legacy-format.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const format = 11;

const formats = (t: ScriptedCluster, nodes: readonly string[]): unknown[] => nodes.map((node) => t.gauges(node, 'learner').format);

/** Creates a log on nodes of an older version, and submits the commands. */
const old = (placement: Topology, commands: readonly string[]): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: placement, options: { format } }).runFor(5000);
  for (const command of commands) {
    t.submit('A', command);
    t.runFor(3000);
  }
  return t;
};

/** Upgrades the nodes to the current release, one at a time. */
const replaced = (t: ScriptedCluster, ...nodes: string[]): ScriptedCluster => {
  t.configure({});
  for (const node of nodes) t.crash(node).runFor(100).start(node).runFor(5000);
  return t;
};

const others = ['acceptor', 'learner', 'proposer'] as const;

test('a log of the previous format keeps it while nodes are replaced one by one', () => {
  const t = replaced(old(colocated(['A', 'B', 'C']), ['x']), 'A', 'B', 'C', 'A', 'B', 'C');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
});

test('a log also keeps its format if it has had no calls yet', () => {
  const t = old(colocated(['A', 'B', 'C']), []);
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
  replaced(t, 'A', 'B', 'C', 'A', 'B', 'C');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
});

test('a log also keeps its format where leaders have nodes of their own', () => {
  const t = old(topology({ L: ['leader'], M: ['leader'], A: others, B: others, C: others }), ['x']);
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
  replaced(t, 'A', 'B', 'C', 'M', 'L', 'M', 'L');
  expect(formats(t, ['A', 'B', 'C'])).toEqual([format, format, format]);
});

test('a log does not get a format that its learners do not know', () => {
  const states = ['learner', 'proposer'] as const;
  const votes = ['acceptor'] as const;
  const t = old(topology({ L: ['leader'], M: ['leader'], V: votes, W: votes, X: votes, A: states, B: states }), ['x']);
  // A and B are still of the older version, which fails at a barrier with a newer format.
  replaced(t, 'V', 'W', 'X', 'M', 'L', 'M', 'L');
  expect(formats(t, ['A', 'B'])).toEqual([format, format]);
});

test('a new log starts with the newest format that all acceptors and learners support', () => {
  const t = new ScriptedCluster({
    topology: topology({ L: ['leader'], V: ['acceptor'], W: ['acceptor'], X: ['acceptor'], A: ['learner', 'proposer'] }),
  });
  t.configure({ format }).crash('A').start('A').runFor(5000);
  expect(formats(t, ['A'])).toEqual([format]);
});

test('a leader on a node of its own switches a legacy log with its first barrier', () => {
  writeLegacyFormat(4);
  const t = old(topology({ L: ['leader'], A: others, B: others, C: others }), ['x']);
  expect(formats(t, ['A'])).toEqual([4]);
  endLegacyFormat();
  expect(formats(replaced(t, 'L'), ['A', 'B', 'C'])).toEqual([11, 11, 11]);
});
