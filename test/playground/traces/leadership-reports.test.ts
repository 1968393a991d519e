import type { NodeEvent } from '@synod/core';
import type { TracedEvent } from '@synod/core/tracing';
import { expect, test } from 'vitest';
import { eventText } from '../../../packages/operator/src/text/event-text.js';
import { leadershipReportsIn } from '../../../packages/playground/src/traces/leadership-reports.js';

const vote = (at: number, round: number, owner: string) => ({ at, node: 'b', event: 'vote', ballot: { round, node: owner } });
const says = (at: number, node: string, event: string, fields: object) => ({
  ...{ at, node, event: 'says', of: event },
  text: eventText({ event, ...fields } as NodeEvent, node),
});
const loses = (at: number) => says(at, 'b', 'transport', { status: 'disconnected', node: 'c' });
const unavailable = (at: number) => says(at, 'b', 'unavailable', { seconds: 3, reason: 'no node leads' });

/** Returns the reports without the closing remark on their limits. */
const reportsIn = (events: readonly object[]): readonly string[] => leadershipReportsIn(events as TracedEvent[], String).slice(0, -1);

test.each<[string, object[], string[]]>([
  ['a follower of an idle leader loses its connection', [vote(0, 1, 'c'), loses(1000)], []],
  [
    'only a follower recorded an outage',
    [loses(1000), unavailable(4000), says(9000, 'b', 'available', { seconds: 8 })],
    [
      'At 4000, b reported that it has been unavailable for at least 3 s: no node leads.',
      'At 9000, b reported that it is available again, 8 s after it noticed the outage.',
    ],
  ],
  [
    'a frozen leader is replaced',
    [
      vote(1000, 1, 'c'),
      vote(2999, 2, 'a'),
      says(3000, 'a', 'leading', { ballot: '2.a' }),
      says(3001, 'b', 'following', { leader: 'a', ballot: '2.a' }),
    ],
    ['At 3000, a reported that it leads (ballot 2.a). The last recorded vote at another ballot, 1.c, was 2.0 s earlier.'],
  ],
  [
    'the new leader left no trace',
    [says(3001, 'b', 'following', { leader: 'a', ballot: '2.a' })],
    ['At 3001, b reported that it follows a (ballot 2.a).'],
  ],
])('the reports when %s', (_, events, reports) => {
  expect(reportsIn(events)).toEqual(reports);
});

test('omitted reports are counted', () => {
  expect(reportsIn(Array.from({ length: 20 }, (_, at) => unavailable(at)))[0]).toBe('These are the last 12 of 20 reports.');
});
