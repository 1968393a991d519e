import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { isLong } from '../../../support/histories.js';
import { Transcript } from '../scripted-cluster.js';

/** All three nodes record each other. The replies to C are lost, and then C crashes. D joins later. */
const missed = (): Transcript => {
  const t = new Transcript({ topology: colocated(['A', 'B', 'C']), newcomers: ['D'] });
  t.mute('A,B→C', 'enrolled').flow().elect('A', 'B', 'C').live(300);
  t.crash('C').heal();
  t.submit('A', 'begun');
  t.live(1500);
  const change = t.changeMembers('A', { add: ['D'] });
  t.live(8000);
  expect(t.outcome(change)).toBe('done');
  return t;
};

test('a founding node that crashed before its enrolment was confirmed votes after a restart, even if the members have changed', () => {
  const t = missed();
  // It has the data with which it began.
  t.start('C').live(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
  // Three of four voting nodes are up.
  t.crash('A').live(10_000);
  const x = t.submit('B', 'x');
  t.live(6000);
  expect(t.outcome(x)).toBe(2);
});

test.runIf(isLong)(
  'a founding node also votes if it learned of the change and crashed again before enough nodes could confirm its enrolment',
  () => {
    const t = missed();
    t.crash('A').start('C').live(3000);
    expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: false, noVote: expect.stringContaining('replace') });
    t.crash('C').start('C').start('A').live(10_000);
    expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
  },
);

test.runIf(isLong)('a node with an empty disk is not taken for it', () => {
  const t = missed();
  t.start('C').wipe('C').live(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: false, admitted: false, noVote: expect.stringContaining('replace') });
  const change = t.changeMembers('A', { replace: ['C'] });
  t.live(8000);
  expect(t.outcome(change)).toBe('done');
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});
