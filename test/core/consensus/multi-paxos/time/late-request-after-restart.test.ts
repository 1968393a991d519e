import type { UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const TEN_MINUTES = 600_000;
const ALL = ['A', 'B', 'C'];

test.each([
  ['', {}],
  [', also in a log that a setting keeps at format 4', { format: 4 }],
])('a leader that has just started proposes nothing that was meant for the one before%s', (_, format) => {
  const options = { ...format, election: { least: 400, most: 2000 } };
  const clocks = { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES };
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks, options });
  // Log time is ahead of all clocks from now on.
  for (const node of ALL) t.clocks[node] = 0;
  t.runFor(1000);
  t.submit('C', 'known');
  t.runFor(100);
  const x = t.submit('C', 'x', 1000);
  const [request] = t.hold('C→A', 'request');
  t.mute('C→*', 'request').runFor(1100);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  expect(settledIn).toBeGreaterThan(0);
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // B has started again when A dies. Promises take 300 ms, so B is patient with C.
  t.restart('B').lose('*→*').crash('A').wait(1000).deliverPending('B→C', 'askNode').deliverPending('C→B', 'tellNode').lose('*→*');
  t.tell('B', 'leader', { kind: 'electionTimer' }).deliverPending('B→C', 'probe').deliverPending('C→B', 'probed');
  t.wait(300).deliverPending('B→C', 'prepare').deliverPending('C→B', 'promise');
  expect(t.leads('B')).toBe(true);
  // Now the old request comes. What C says is half a second on its way.
  t.send('C→B', 'proposer', 'leader', (request as Envelope).message);
  const slow = t.holdAll('C→B');
  t.runFor(480);
  t.heal().mute('C→*', 'request').release(slow).runFor(2000);
  expect(t.leads('B')).toBe(true);
  expect(t.applied('B')).not.toContain('x');
});
