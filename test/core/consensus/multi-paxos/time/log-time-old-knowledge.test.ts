import { topology, type UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const TEN_MINUTES = 600_000;
const MEMBERS = ['A', 'B', 'C'];

const ahead = (t: ScriptedCluster, node: string): number => Number(t.gauges(node, 'learner').logTime) - (NOON + t.scheduler.now());

const write = (t: ScriptedCluster, node: string, ...among: string[]): ScriptedCluster => {
  t.submit(node, 'w');
  return t.runFor(200, ...among);
};

test('a node that was partitioned for long does not lead with its stale log time', () => {
  const options = { election: { least: 400, most: 1000 } };
  const cluster = topology({ A: ['*'], B: ['*'], C: ['*'], D: ['proposer'] });
  const t = ScriptedCluster.withLeader('A', ['A', 'D'], { topology: cluster, options });
  // All clocks are set forward: log time follows them, an eighth faster than time goes by.
  for (const node of MEMBERS) t.clocks[node] = TEN_MINUTES;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(100_000);
  t.submit('D', 'known');
  t.runFor(100);
  // The request of D does not reach the leader, and another copy comes to C, which keeps it for the next one.
  const x = t.submit('D', 'x', 1000);
  const [request] = t.hold('D→A', 'request');
  t.send('D→C', 'proposer', 'leader', (request as Envelope).message)
    .mute('D→*', 'request')
    .runFor(1100);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // The leader and the client are gone, and C is there again.
  t.crash('D').crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  t.runFor(2000);
  expect(t.applied('C')).not.toContain('x');
});

test('a node that comes back does not set log time ahead', () => {
  const t = ScriptedCluster.withLeader('A', ['A'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES } });
  // Log time is ahead of the clocks, and finds back slowly.
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(200_000);
  const before = ahead(write(t, 'A'), 'A');
  t.heal().runFor(1000);
  const after = ahead(write(t, 'A'), 'A');
  expect(t.leads('A')).toBe(true);
  // Leases that callers hold would end early by as much.
  expect(after - before).toBeLessThan(1000);
});

test('a node that comes back and leads does not set log time ahead', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES } });
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(200_000);
  const before = ahead(write(t, 'A'), 'A');
  t.crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  const after = ahead(write(t, 'C'), 'C');
  expect(after - before).toBeLessThan(1000);
});

test.each(['A', 'C'])('unchosen entries of a deposed leader do not make log time jump under the third leader %s', (leader) => {
  const t = ScriptedCluster.withLeader('A', MEMBERS, { options: { election: { least: 60_000, most: 70_000 } } });
  t.submit('A', 'late', 60_000);
  t.deliverAll('A');
  const late = t.hold('A→B,C', 'accept');
  // Only A votes for these entries, whose log time is right.
  for (let i = 0; i < 8; i++) {
    t.submit('A', `unchosen ${i}`, 60_000);
    t.runFor(1000, 'A');
  }
  // The first entry arrives 8 s late, so B starts 8 s behind.
  t.release(late).lose('*→*').crash('A').restart('B').restart('C').deliverAll('B', 'C').elect('B', 'C').deliverAll('B', 'C');
  expect(t.leads('B')).toBe(true);
  const before = ahead(write(t, 'B', 'B', 'C'), 'B');
  expect(before).toBeLessThan(-7000);
  t.crash('B').start('A').restart('C').deliverAll('A', 'C').elect(leader, 'A', 'C').deliverAll('A', 'C');
  expect(t.leads(leader)).toBe(true);
  expect(ahead(write(t, leader, 'A', 'C'), leader) - before).toBeLessThan(1000);
});
