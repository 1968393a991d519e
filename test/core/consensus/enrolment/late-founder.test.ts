import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { ScriptedCluster } from '../scripted-cluster.js';

/** All three nodes record each other. The replies to C are lost, and then C crashes. D joins later. */
const missed = (): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: colocated(['A', 'B', 'C']), newcomers: ['D'] });
  t.mute('A,B→C', 'enrolled').deliverAll().elect('A', 'B', 'C').runFor(300);
  t.crash('C').heal();
  t.submit('A', 'begun');
  t.runFor(1500);
  const change = t.changeMembers('A', { add: ['D'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  return t;
};

test('a founding node that crashed before its enrolment was confirmed votes after a restart, even if the members have changed', () => {
  const t = missed();
  // C restarts with its original data.
  t.start('C').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
  // Three of four voting nodes are up.
  t.crash('A').runFor(10_000);
  const x = t.submit('B', 'x');
  t.runFor(6000);
  expect(t.outcome(x)).toBe(2);
});

test('a founding node also votes if it learned of the change and crashed again before enough nodes could confirm its enrolment', () => {
  const t = missed();
  t.crash('A').start('C').runFor(3000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: false, noVote: expect.stringContaining('replace') });
  t.crash('C').start('C').start('A').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});

test('a node with an empty disk is not mistaken for the founding node', () => {
  const t = missed();
  t.start('C').wipe('C').runFor(10_000);
  expect(t.gauges('C', 'acceptor')).toMatchObject({ formed: false, admitted: false, noVote: expect.stringContaining('replace') });
  const change = t.changeMembers('A', { replace: ['C'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  expect(t.gauges('C', 'acceptor')).toMatchObject({ admitted: true, noVote: undefined });
});
