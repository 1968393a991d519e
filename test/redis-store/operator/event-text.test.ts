import type { NodeEvent } from '@synod/core';
import { expect, test } from 'vitest';
import { eventText } from '../../../packages/redis-store/src/operator/event-text.js';

test('forwarding events are formatted as sentences', () => {
  const reason = 'leader c does not answer this node';
  expect(eventText({ event: 'served through another', node: 'b', reason })).toBe(`serves through b: ${reason}`);
  expect(eventText({ event: 'leader answers', leader: 'c' })).toBe('gets responses from leader c again');
});

test('a membership event states whether this node is a member', () => {
  const changed: NodeEvent = { event: 'members changed', members: ['a', 'b'], left: [], settled: true };
  expect(eventText(changed, 'a')).toBe('now has these members: a, b');
  expect(eventText(changed, 'c')).toBe('is not a member; the members are a, b');
  const leaving = { ...changed, settled: false, leaves: true };
  expect(eventText(leaving, 'c')).toBe('is being removed, and must keep running until that completes; the members will be a, b');
});

test('a membership event names a protocol switch', () => {
  const changed = { event: 'members changed', members: ['a'], left: [], protocol: 'fastPaxos', settled: false };
  expect(eventText(changed, 'a')).toBe('now has these members: a; the group is switching to Fast Paxos');
  expect(eventText({ ...changed, protocol: 'multiPaxos', settled: true }, 'a')).toMatch(/; the group has switched to Multi-Paxos$/);
});

test('a joining node logs its join address, and its name only once', () => {
  expect(eventText({ event: 'waiting', reason: 'node d asks where it may join' }, 'd')).toBe('asks where it may join');
  const recovering: NodeEvent = { event: 'still recovering', data: 'data/d', join: 'tcp://10.0.0.1:7101', seconds: 5 };
  expect(eventText(recovering)).toBe('is still recovering its data from data/d, or is trying to join through tcp://10.0.0.1:7101 (5 s)');
  const reason = 'node d asks at tcp://10.0.0.1:7101 where it may join, and has no answer yet';
  expect(eventText({ ...recovering, reason }, 'd')).toBe(
    'has not started yet (5 s): it asks at tcp://10.0.0.1:7101 where it may join, and has no answer yet',
  );
});

test.each<[NodeEvent, string]>([
  [{ event: 'leading', group: 'kv', role: 'leader', ballot: '2.b', from: 9 }, 'leads (ballot 2.b)'],
  [{ event: 'stepped down', ballot: '1.b', reason: 'preempted by 12.c', preemptedBy: 'c' }, 'stepped down: c has a higher ballot'],
  [{ event: 'stepped down', ballot: '1.b', reason: 'preempted by 2:3.c', preemptedBy: 'c' }, 'stepped down: c has a higher ballot'],
  [{ event: 'stepped down', ballot: '1.b', reason: 'it leaves' }, 'stepped down: it leaves'],
  [{ event: 'disks full', nodes: ['a'], reason: 'the disk of a is full' }, 'warns: the disk of a is full'],
  [{ event: 'waiting', reason: 'waits for a server' }, 'waits for a server'],
  [{ event: 'transport', status: 'slow', at: 'broker:4222', reason: 'it is slow' }, 'waits for broker:4222: it is slow'],
  [{ event: 'transport', status: 'disconnected', node: 'b' }, 'lost the connection to b'],
  [{ event: 'transport', status: 'disconnected', node: 'b', reason: 'its name is unknown' }, 'has no connection to b: its name is unknown'],
  [{ event: 'storage', reason: 'cut off', file: 'segment-1', offset: 48 }, 'storage: cut off, file segment-1, offset 48'],
  [{ event: 'started' }, 'started'],
])('an event is formatted as a sentence: %j', (event, text) => {
  expect(eventText(event)).toBe(text);
});
