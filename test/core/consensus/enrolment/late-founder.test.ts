import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { Transcript } from '../transcript.js';

/** All three put each other on record. What C is answered does not arrive, and then C dies. Later D comes in. */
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

test('a node that the cluster was formed with, and that died before it was told so, votes when it is back, though members have changed', () => {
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

test('so it does if it has heard of the change and died again, before enough were there to tell that it had been', () => {
  const t = missed();
  t.crash('A').start('C').live(3000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: false, noVote: expect.stringContaining('replace') });
  t.crash('C').start('C').start('A').live(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});

test('a node with an empty disk is not taken for it', () => {
  const t = missed();
  t.start('C').wipe('C').live(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: false, admitted: false, noVote: expect.stringContaining('replace') });
  const change = t.changeMembers('A', { replace: ['C'] });
  t.live(8000);
  expect(t.outcome(change)).toBe('done');
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});
