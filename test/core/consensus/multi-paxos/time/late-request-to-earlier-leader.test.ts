import type { UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

const TEN_MINUTES = 600_000;

test('a request that is long on its way has no effect at a node that led when it was sent, and leads again', () => {
  const options = { election: { least: 400, most: 1000 } };
  const clocks = { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES };
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks, options });
  for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
  t.runFor(1000);
  t.submit('C', 'known');
  t.runFor(100);
  const x = t.submit('C', 'x', 4000);
  const [request] = t.hold('C→A', 'request');
  t.mute('C→*', 'request');
  // B has started again, and leads for a moment.
  t.restart('B').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.runFor(20, 'B', 'C').crash('B');
  // A is back and leads, until the caller of x knows that x does not happen any more.
  t.heal()
    .mute('C→*', 'request')
    .start('A')
    .deliverPending('A→C', 'enrol')
    .deliverPending('C→A', 'enrolled', 'enrol')
    .deliverPending('A→C', 'enrolled');
  t.wait(1000).lose('*→*').elect('A', 'C').runFor(3000);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // Now B is back and leads, and hears first what C had asked long ago.
  t.start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.send('C→B', 'proposer', 'leader', (request as Envelope).message).runFor(2500);
  expect(t.applied('B')).not.toContain('x');
});
