import type { TracedEvent } from '@synod/core/tracing';
import { expect, test } from 'vitest';
import { leaderlessIn } from '../../packages/playground/src/traces/leaderless-periods.js';

const withBallot = (at: number, node: string, event: string, round: number, owner: string) => ({
  at,
  node,
  event,
  ballot: { round, node: owner },
});
const says = (at: number, node: string, of: string, text: string) => ({ at, node, event: 'says', of, text });
const loses = (at: number) => ({ ...says(at, 'b', 'transport', 'lost the connection to c'), other: 'c', status: 'disconnected' });
const reconnects = (at: number) => ({ ...says(at, 'b', 'transport', 'is connected to c'), other: 'c', status: 'connected' });
const unavailable = (at: number) => says(at, 'b', 'unavailable', 'has been unavailable for 3 s');
const election = (at: number) => [withBallot(at, 'b', 'stand', 2, 'b'), withBallot(at + 200, 'b', 'lead', 2, 'b')];

/** Returns the first sentence of each report on a trace of 60 s, in which c leads at first. */
const periodsIn = (events: readonly object[]): readonly string[] =>
  leaderlessIn([withBallot(0, 'c', 'lead', 1, 'c'), ...events] as TracedEvent[], 60_000, String).map((report) =>
    report.replace(/ s\. .*/, ' s'),
  );

test.each<[string, object[], string[]]>([
  ['a follower reconnects', [loses(1000), reconnects(1050)], []],
  ['the others keep voting without a follower', [loses(1000), unavailable(4000), withBallot(5000, 'a', 'vote', 1, 'c')], []],
  [
    'the leader fails long after a reconnection',
    [loses(1000), reconnects(1050), loses(30_000), ...election(30_100)],
    ['At 30000, there was no leader for 0.3 s'],
  ],
  [
    'the leader restarts during an outage',
    [loses(1000), unavailable(4000), reconnects(9000), ...election(9800)],
    ['At 1000, there was no leader for 9.0 s'],
  ],
  [
    'the leader steps down while disconnected',
    [loses(1000), says(2000, 'c', 'stepped down', 'stepped down'), reconnects(2500)],
    ['At 1000, there was no leader for 59.0 s'],
  ],
])('the leaderless periods when %s', (_, events, periods) => {
  expect(periodsIn(events)).toEqual(periods);
});
