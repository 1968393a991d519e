import type { UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { Transcript } from '../../scripted-cluster.js';

const TEN_MINUTES = 600_000;

test('a request that is long on its way has no effect at a node that led when it was sent, and leads again', () => {
  const options = { election: { least: 400, most: 1000 } };
  const clocks = { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES };
  const t = Transcript.led('A', ['A', 'C'], { clocks, options });
  for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
  t.live(1000);
  t.submit('C', 'known');
  t.live(100);
  const x = t.submit('C', 'x', 4000);
  const [request] = t.hold('C→A', 'request');
  t.mute('C→*', 'request');
  // B has started again, and leads for a moment.
  t.restart('B').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.live(20, 'B', 'C').crash('B');
  // A is back and leads, until the caller of x knows that x does not happen any more.
  t.heal().mute('C→*', 'request').start('A').flowOnly('A→C', 'enrol').flowOnly('C→A', 'enrolled', 'enrol').flowOnly('A→C', 'enrolled');
  t.wait(1000).lose('*→*').elect('A', 'C').live(3000);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.live(settledIn as number);
  const read = t.query('A');
  t.live(50);
  expect(t.outcome(read)).not.toContain('x');
  // Now B is back and leads, and hears first what C had asked long ago.
  t.start('B').flowOnly('B→*', 'enrol').flowOnly('*→B', 'enrolled').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.send('C→B', 'proposer', 'leader', (request as Envelope).message).live(2500);
  expect(t.applied('B')).not.toContain('x');
});
