import type { GroupStatus } from '@synod/core';
import { expect, test } from 'vitest';
import type { PastEvent } from '../../../packages/operator/src/status/recent-events.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';
import { linesIn } from '../../../packages/playground/src/live/event-lines.js';
import { LiveRecorder } from '../../../packages/playground/src/live/live-recorder.js';
import type { LiveView } from '../../../packages/playground/src/live/live-view-builder.js';

const START_MS = 1.7e12;

/** Returns the view of a cluster `after` ms from the start. `leaders` maps each group to its leader. */
const seenAfter = (after: number, leaders: Readonly<Record<string, string>>, members = ['a', 'b', 'c']): LiveView => {
  const groups = Object.fromEntries(
    Object.entries(leaders).map(([group, leader]) => [group, { roles: [], leader, ballot: `1.${leader}` } as GroupStatus]),
  );
  const peers = Object.fromEntries(members.map((node) => [node, 'connected']));
  const view = viewOf(
    members.map((node) => ({
      status: { node, state: 'running', groups, peers } as unknown as OperatorStatus,
      clock: { least: 0, most: 0 },
      place: { host: '', port: 0, text: '' },
    })),
  );
  return {
    view,
    now: START_MS + after,
    findings: [],
    problems: new Map(),
    paces: new Map(),
    events: new Map(),
    hours: new Map(),
  } as unknown as LiveView;
};

const leadersAt = (recorder: LiveRecorder, time: number): readonly string[] =>
  recorder.recording
    .at(time)
    .nodes.filter(({ leading }) => leading === 'leads')
    .map(({ node }) => node);

test('the live view can rewind to an earlier state of each group', () => {
  const recorder = new LiveRecorder();
  recorder.add(seenAfter(0, { kv: 'a', locks: 'c' }));
  recorder.add(seenAfter(1000, { kv: 'b', locks: 'c' }));
  expect([0, 999, 1000].map((time) => leadersAt(recorder, time))).toEqual([['a'], ['a'], ['b']]);
  expect(recorder.at(999)?.now).toBe(START_MS);
  recorder.selectGroup('locks');
  expect([0, 1000].map((time) => leadersAt(recorder, time))).toEqual([['c'], ['c']]);
  // A link may name a group that does not exist.
  recorder.selectGroup('orders');
  expect(recorder.group).toBe('kv');
});

test('a removed node is shown only at the times when it was a member', () => {
  const recorder = new LiveRecorder();
  recorder.add(seenAfter(0, { kv: 'a' }));
  recorder.add(seenAfter(1000, { kv: 'a' }, ['a', 'b']));
  expect([0, 1000].map((time) => recorder.recording.at(time).nodes.length)).toEqual([3, 2]);
});

test('the time during which the feed was lost has no view and no leader, in any group', () => {
  const recorder = new LiveRecorder();
  const leaders = { kv: 'a', locks: 'c' };
  recorder.add(seenAfter(0, leaders));
  recorder.onLost();
  recorder.add(seenAfter(20_000, leaders));
  // A large cluster is polled rarely, which is no gap.
  recorder.add(seenAfter(30_000, leaders));
  const times = [999, 1000, 19_999, 20_000, 29_999];
  expect(times.map((time) => recorder.at(time) !== undefined)).toEqual([true, false, false, true, true]);
  expect(times.map((time) => leadersAt(recorder, time))).toEqual([['a'], [], [], ['a'], ['a']]);
  recorder.selectGroup('locks');
  expect(times.map((time) => leadersAt(recorder, time))).toEqual([['c'], [], [], ['c'], ['c']]);
});

test('a long recording keeps its most recent part', () => {
  const recorder = new LiveRecorder();
  const others = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`locks ${i}`, 'c']));
  for (let second = 0; second < 100; second++) recorder.add(seenAfter(1000 * second, { kv: second < 95 ? 'a' : 'b', ...others }));
  expect(recorder.recording.end).toBe(99_000);
  expect(recorder.from).toBeGreaterThan(30_000);
  expect(leadersAt(recorder, recorder.from)).toEqual(['a']);
  expect(recorder.recording.views.length).toBeLessThan(10);
});

const withEvents = (seen: LiveView, ...ofA: readonly PastEvent[]): LiveView => ({ ...seen, events: new Map([['a', ofA]]) });
const linesOf = ({ events, newest, begun }: LiveRecorder) => linesIn(events.all, (newest as LiveView).view, 'kv', begun);

test.each([-5000, 0, 5000])("an event selects the first state after it, if its node's clock is off by %i ms", (skewMs) => {
  const recorder = new LiveRecorder();
  const elected = { event: 'leading', group: 'kv', ballot: '2.a', time: START_MS + 1400 + skewMs };
  recorder.add(withEvents(seenAfter(0, { kv: 'c' })));
  recorder.add(withEvents(seenAfter(1000, { kv: 'c' })));
  recorder.add(withEvents(seenAfter(2000, { kv: 'a' }), elected));
  recorder.add(withEvents(seenAfter(3000, { kv: 'b' }), { ...elected }));
  expect(linesOf(recorder)).toEqual([{ at: 2000, occurredAt: 1400 + skewMs, text: expect.stringContaining('a  was elected') }]);
  expect(leadersAt(recorder, 2000)).toEqual(['a']);
});

test("a node's events stay after its restart, and those from before the recording have no state", () => {
  const recorder = new LiveRecorder();
  recorder.add(withEvents(seenAfter(0, { kv: 'a' }), { event: 'started', time: START_MS - 9000 }));
  recorder.add(withEvents(seenAfter(1000, { kv: 'a' }), { event: 'started', time: START_MS + 500 }));
  expect(linesOf(recorder).map(({ at }) => at)).toEqual([-9000, 1000]);
});

test('an event that grows to cover more groups is listed once, and the oldest events are evicted', () => {
  const recorder = new LiveRecorder();
  for (let second = 0; second < 300; second++)
    for (const groups of [2, 3])
      recorder.add(withEvents(seenAfter(1000 * second, { kv: 'a' }), { event: 'started', time: START_MS + 1000 * second, groups }));
  expect(recorder.events.all.get('a')).toEqual(
    Array.from({ length: 200 }, (_, i) => expect.objectContaining({ shownAt: 1000 * (100 + i), groups: 3 })),
  );
});

test('the selected group stays while no node reports any group', () => {
  const recorder = new LiveRecorder();
  recorder.add(seenAfter(0, { kv: 'a', locks: 'c' }));
  recorder.selectGroup('locks');
  recorder.add(seenAfter(1000, {}));
  expect([recorder.group, recorder.groups]).toEqual(['locks', ['kv', 'locks']]);
});
