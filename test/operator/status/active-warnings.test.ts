import type { NodeEvent } from '@synod/core';
import { Subject } from 'rxjs';
import { expect, test } from 'vitest';
import { ActiveWarnings } from '../../../packages/operator/src/status/active-warnings.js';

const warningsAfter = (...events: readonly NodeEvent[]) => {
  const events$ = new Subject<NodeEvent>();
  const warnings = new ActiveWarnings();
  warnings.watch({ events$ });
  for (const event of events) events$.next(event);
  return warnings.all;
};

const THROUGH = { event: 'served through another', group: 'kv', node: 'b', leader: 'c', reason: 'leader c does not answer' };

test.each([
  { event: 'leader answers', group: 'kv', leader: 'c' },
  { event: 'following', group: 'kv', leader: 'b' },
  { event: 'leading', group: 'kv' },
])('the warning of an unresponsive leader is cleared by $event $leader', (event) => {
  expect(warningsAfter(THROUGH, event)).toEqual([]);
});

test('the warning of an unresponsive leader is not cleared by following it, or by an election in another group', () => {
  expect(warningsAfter(THROUGH, { event: 'following', group: 'kv', leader: 'c' }, { event: 'leading', group: 'other' })).toHaveLength(1);
});

test('a warning about log time is cleared when the node stops leading that group', () => {
  const behind = { event: 'log time behind', group: 'kv', by: 90_000, reason: 'log time is 90 s behind the clocks' };
  const gone = (group: string) => ({ event: 'stepped down', group, reason: 'b took over' });
  expect(warningsAfter(behind, gone('kv')).filter(({ event }) => event === behind.event)).toEqual([]);
  expect(warningsAfter(behind, gone('other')).filter(({ event }) => event === behind.event)).toHaveLength(1);
});

test('a warning of lost messages names the node that they were for', () => {
  const event = { event: 'transport', status: 'dropped', node: 'b', reason: 'connection lost', count: 3, seconds: 10 };
  expect(warningsAfter(event)).toMatchObject([{ reason: 'could not send to b 3 times in 10 s: connection lost' }]);
});

test('a warning of lost messages keeps the code of the drop', () => {
  const diagnosis = { code: 'NOT_CONNECTED' };
  expect(warningsAfter({ event: 'transport', status: 'dropped', node: 'b', count: 3, reason: 'link down', diagnosis })).toMatchObject([
    { reason: 'cannot send to b: link down', diagnosis },
  ]);
});

test.each(['transport', 'uplink'])('the status of the event %s decides whether it raises or clears a warning', (event) => {
  const problems = ['unreachable', 'slow', 'disconnected'].map((status) => ({ event, status, reason: 'no route' }));
  const unrelated = [
    { event: 'mirror', status: 'listening' },
    { event, status: 'listening', node: 'b' },
  ];
  expect(warningsAfter(...problems, ...unrelated)).toMatchObject([{ status: 'unreachable' }, { status: 'slow' }]);
  expect(warningsAfter(...problems, { event, status: 'listening' })).toEqual([]);
});
