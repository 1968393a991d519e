import type { Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const HOUR = 3_600_000;

test('log time resumes from the correct clocks after two of three nodes were down for hours, and one returns', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000);
  t.crash('A')
    .crash('B')
    .wait(2 * HOUR);
  t.lose('*→*').start('A').deliverAll().wait(1000).lose('*→*').elect('A', 'C');
  expect(t.leads('A')).toBe(true);
  t.runFor(1000);
  t.submit('A', 'x');
  t.runFor(500);
  expect(t.applied('A')).toContain('x');
  const behind = NOON + t.scheduler.now() - Number(t.gauges('A', 'learner').logTime);
  expect(Math.abs(behind)).toBeLessThan(2000);
});

/** The orders in which a new leader may receive the clock, the last vote time and the promise of another node after a power cut. */
const ORDERS = [
  ['tellNode', 'timeVoted', 'promise'],
  ['timeVoted', 'tellNode', 'promise'],
  ['timeVoted', 'promise', 'tellNode'],
  ['promise', 'tellNode', 'timeVoted'],
] as const;

test.each(ORDERS)('log time starts from the clocks after a power cut if a leader receives %s, %s and %s', (...kinds) => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000);
  t.submit('A', 'x');
  t.runFor(200);
  const last = Number(t.gauges('A', 'learner').logTime);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.wait(60_000);
  for (const node of ['A', 'B', 'C']) t.start(node);
  const clock = t.deliverAll().wait(1000).deliverPending('C→B', 'askNode').hold('B→C', 'tellNode');
  expect(clock).not.toEqual([]);
  t.lose('*→*').tell('C', 'leader', { kind: 'electionTimer' });
  t.deliverPending('C→B', 'probe').deliverPending('B→C', 'probed').deliverPending('C→B', 'prepare');
  for (const kind of kinds) {
    // Acceptors of an earlier version send this message; the promise no longer carries the time.
    if (kind === 'timeVoted') t.send('B→C', 'acceptor', 'leader', { kind, time: last } as Message);
    else if (kind === 'tellNode') t.release(clock);
    else t.deliver('B→C', kind);
  }
  expect(t.leads('C')).toBe(true);
  t.deliverAll().runFor(200);
  t.submit('C', 'y');
  t.runFor(200);
  expect(t.applied('C')).toContain('y');
  expect(Math.abs(NOON + t.scheduler.now() - Number(t.gauges('C', 'learner').logTime))).toBeLessThan(1000);
});
