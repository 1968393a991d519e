import { topology, type UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { isLong } from '../../../../support/histories.js';
import { NOON, Transcript } from '../../scripted-cluster.js';

const TEN_MINUTES = 600_000;
const MEMBERS = ['A', 'B', 'C'];

const ahead = (t: Transcript, node: string): number => Number(t.gauges(node, 'learner').logTime) - (NOON + t.scheduler.now());

const write = (t: Transcript, node: string, ...among: string[]): Transcript => {
  t.submit(node, 'w');
  return t.live(200, ...among);
};

test.runIf(isLong)('a node that was partitioned for long does not lead with its stale log time', () => {
  const options = { election: { least: 400, most: 1000 } };
  const cluster = topology({ A: ['*'], B: ['*'], C: ['*'], D: ['proposer'] });
  const t = Transcript.led('A', ['A', 'D'], { topology: cluster, options });
  // All clocks are set forward: log time follows them, an eighth faster than time goes by.
  for (const node of MEMBERS) t.clocks[node] = TEN_MINUTES;
  t.live(1000).cut('C→A,B', 'A,B→C').live(100_000);
  t.submit('D', 'known');
  t.live(100);
  // The request of D does not reach the leader, and another copy comes to C, which keeps it for the next one.
  const x = t.submit('D', 'x', 1000);
  const [request] = t.hold('D→A', 'request');
  t.send('D→C', 'proposer', 'leader', (request as Envelope).message)
    .mute('D→*', 'request')
    .live(1100);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.live(settledIn as number);
  const read = t.query('A');
  t.live(50);
  expect(t.outcome(read)).not.toContain('x');
  // The leader and the client are gone, and C is there again.
  t.crash('D').crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').flow();
  expect(t.leads('C')).toBe(true);
  t.live(2000);
  expect(t.applied('C')).not.toContain('x');
});

test.runIf(isLong)('a node that comes back does not set log time ahead', () => {
  const t = Transcript.led('A', ['A'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES } });
  // Log time is ahead of the clocks, and finds back slowly.
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.live(1000).cut('C→A,B', 'A,B→C').live(200_000);
  const before = ahead(write(t, 'A'), 'A');
  t.heal().live(1000);
  const after = ahead(write(t, 'A'), 'A');
  expect(t.leads('A')).toBe(true);
  // Leases that callers hold would end early by as much.
  expect(after - before).toBeLessThan(1000);
});

test.runIf(isLong)('a node that comes back and leads does not set log time ahead', () => {
  const t = Transcript.led('A', ['A', 'C'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES } });
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.live(1000).cut('C→A,B', 'A,B→C').live(200_000);
  const before = ahead(write(t, 'A'), 'A');
  t.crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').flow();
  expect(t.leads('C')).toBe(true);
  const after = ahead(write(t, 'C'), 'C');
  expect(after - before).toBeLessThan(1000);
});

test.each(['A', 'C'])('unchosen entries of a deposed leader do not make log time jump under the third leader %s', (leader) => {
  const t = Transcript.led('A', MEMBERS, { options: { election: { least: 60_000, most: 70_000 } } });
  t.submit('A', 'late', 60_000);
  t.flow('A');
  const late = t.hold('A→B,C', 'accept');
  // Only A votes for these entries, whose log time is right.
  for (let i = 0; i < 8; i++) {
    t.submit('A', `unchosen ${i}`, 60_000);
    t.live(1000, 'A');
  }
  // The first entry arrives 8 s late, so B starts 8 s behind.
  t.release(late).lose('*→*').crash('A').restart('B').restart('C').flow('B', 'C').elect('B', 'C').flow('B', 'C');
  expect(t.leads('B')).toBe(true);
  const before = ahead(write(t, 'B', 'B', 'C'), 'B');
  expect(before).toBeLessThan(-7000);
  t.crash('B').start('A').restart('C').flow('A', 'C').elect(leader, 'A', 'C').flow('A', 'C');
  expect(t.leads(leader)).toBe(true);
  expect(ahead(write(t, leader, 'A', 'C'), leader) - before).toBeLessThan(1000);
});
