import type { GroupStatus } from '@synod/core';
import { expect, test } from 'vitest';
import { viewOf } from '../../packages/operator/src/command/cluster/cluster-view.js';
import type { OperatorStatus } from '../../packages/operator/src/http/status.js';
import { LiveRecorder } from '../../packages/playground/src/live/live-recorder.js';
import type { LiveView } from '../../packages/playground/src/live/live-view.js';

const BEGUN = 1.7e12;

/** What is known of three nodes at a moment, `after` ms from the first. `led`: by whom each group is. */
const seenAfter = (after: number, led: Readonly<Record<string, string>>, members = ['a', 'b', 'c']): LiveView => {
  const groups = Object.fromEntries(
    Object.entries(led).map(([group, leader]) => [group, { roles: [], leader, ballot: `1.${leader}` } as GroupStatus]),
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
    now: BEGUN + after,
    findings: [],
    problems: new Map(),
    paces: new Map(),
    events: new Map(),
    hours: new Map(),
  } as unknown as LiveView;
};

const leadersAt = (watched: LiveRecorder, time: number): readonly string[] =>
  watched.recording
    .at(time)
    .nodes.filter(({ leading }) => leading === 'leads')
    .map(({ node }) => node);

test('the live view can rewind to an earlier state of each group', () => {
  const watched = new LiveRecorder();
  watched.add(seenAfter(0, { kv: 'a', locks: 'c' }));
  watched.add(seenAfter(1000, { kv: 'b', locks: 'c' }));
  expect([0, 999, 1000].map((time) => leadersAt(watched, time))).toEqual([['a'], ['a'], ['b']]);
  expect(watched.at(999)?.now).toBe(BEGUN);
  watched.choose('locks');
  expect([0, 1000].map((time) => leadersAt(watched, time))).toEqual([['c'], ['c']]);
  // A link to a group that is not there, or not yet.
  watched.choose('orders');
  expect(watched.group).toBe('kv');
});

test('a node that was taken out is shown only when it was there', () => {
  const watched = new LiveRecorder();
  watched.add(seenAfter(0, { kv: 'a' }));
  watched.add(seenAfter(1000, { kv: 'a' }, ['a', 'b']));
  expect([0, 1000].map((time) => watched.recording.at(time).nodes.length)).toEqual([3, 2]);
});

test('a long recording keeps its most recent part', () => {
  const watched = new LiveRecorder();
  const others = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`locks ${i}`, 'c']));
  for (let second = 0; second < 100; second++) watched.add(seenAfter(1000 * second, { kv: second < 95 ? 'a' : 'b', ...others }));
  expect(watched.recording.end).toBe(99_000);
  expect(watched.from).toBeGreaterThan(30_000);
  expect(leadersAt(watched, watched.from)).toEqual(['a']);
  expect(watched.recording.views.length).toBeLessThan(10);
});
