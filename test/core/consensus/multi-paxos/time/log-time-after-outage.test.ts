import type { Message } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { NOON, Transcript } from '../../transcript.js';

const HOUR = 3_600_000;

test('log time goes on from the clocks, which are right, after two of three nodes were down for hours, and one is back', () => {
  const t = Transcript.led('A', ['A', 'B']).live(1000);
  t.crash('A')
    .crash('B')
    .wait(2 * HOUR);
  t.lose('*→*').start('A').flow().wait(1000).lose('*→*').elect('A', 'C');
  expect(t.leads('A')).toBe(true);
  t.live(1000);
  t.submit('A', 'x');
  t.live(500);
  expect(t.applied('A')).toContain('x');
  const behind = NOON + t.scheduler.now() - Number(t.gauges('A', 'learner').logTime);
  expect(Math.abs(behind)).toBeLessThan(2000);
});

/** What a new leader hears after a power cut, in order: the clock of another node, when that voted last, and its promise. */
const ORDERS = [
  ['tellNode', 'timeVoted', 'promise'],
  ['timeVoted', 'tellNode', 'promise'],
  ['timeVoted', 'promise', 'tellNode'],
  ['promise', 'tellNode', 'timeVoted'],
] as const;

test.each(ORDERS)('log time begins by the clocks after a power cut if a leader hears %s, %s and %s', (...kinds) => {
  const t = Transcript.led('A', ['A', 'B']).live(1000);
  t.submit('A', 'x');
  t.live(200);
  const last = Number(t.gauges('A', 'learner').logTime);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.wait(60_000);
  for (const node of ['A', 'B', 'C']) t.start(node);
  const clock = t.flow().wait(1000).flowOnly('C→B', 'askNode').hold('B→C', 'tellNode');
  expect(clock).not.toEqual([]);
  t.lose('*→*').tell('C', 'leader', { kind: 'electionTimer' });
  t.flowOnly('C→B', 'probe').flowOnly('B→C', 'probed').flowOnly('C→B', 'prepare');
  for (const kind of kinds) {
    // Acceptors of an earlier version say that, and their promise no more.
    if (kind === 'timeVoted') t.send('B→C', 'acceptor', 'leader', { kind, time: last } as Message);
    else if (kind === 'tellNode') t.release(clock);
    else t.deliver('B→C', kind);
  }
  expect(t.leads('C')).toBe(true);
  t.flow().live(200);
  t.submit('C', 'y');
  t.live(200);
  expect(t.applied('C')).toContain('y');
  expect(Math.abs(NOON + t.scheduler.now() - Number(t.gauges('C', 'learner').logTime))).toBeLessThan(1000);
});
