import type { NodeEvent } from '@synod/core';
import type { Redis } from 'ioredis';
import { Subject, VirtualTimeScheduler } from 'rxjs';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { noVoteReason } from '../../packages/core/src/consensus/membership/no-vote-reason.js';
import {
  changeMembers,
  doneText,
  faultToleranceWarning,
  nonMembersMessage,
} from '../../packages/redis-store/src/operator/change-members.js';
import { eventText } from '../../packages/redis-store/src/operator/event-text.js';
import { LeaderTracker } from '../../packages/redis-store/src/operator/leader-tracker.js';
import { withCliCommands } from '../../packages/redis-store/src/operator/rewrite-api-hints.js';
import { commandText } from '../../packages/redis-store/src/operator/shell-command-hints.js';
import { throttleEvents } from '../../packages/redis-store/src/operator/throttle-events.js';
import { withProgress } from '../../packages/redis-store/src/operator/with-progress.js';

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

test('API hints are rewritten as CLI commands', () => {
  const newest = { version: 1, era: 1, members: [{ node: 'c', data: 'lost', roles: ['acceptor'], at: '' }] };
  const why = (node: string, hasOperators = true): string =>
    withCliCommands(
      noVoteReason({ newest, settled: { era: 1, floor: 1 } }, { self: { node, group: 'kv', role: 'acceptor' }, generation: 'new' }, false)
        .text,
      hasOperators,
    );
  expect(why('c')).toContain(': "synod members replace c" admits it with its current data');
  expect(why('d')).toBe('it is not a member yet: "synod members add d" adds it');
  // Where nobody answers that command, the one that speaks Redis.
  expect(why('d', false)).toBe(`it is not a member yet: "${commandText('members')} add d" adds it`);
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

test('the completion message of a change fits one node and several', () => {
  expect(doneText('add', ['d', 'e'])).toBe('done: d, e are members');
  expect(doneText('remove', ['c'])).toBe('done: c can be shut down, and its data deleted');
  expect(nonMembersMessage(['a', 'bb'], ['a at tcp://10.0.0.1:7101', 'b'])).toBe('bb is not a member; the members are a, b');
  expect(nonMembersMessage(['a'], ['a'])).toBeUndefined();
});

test('a change that leaves few voters warns about fault tolerance', () => {
  const members = ['a at 10.0.0.1:7101', 'b at 10.0.0.2:7101 (does not answer)', 'c', 'd at 10.0.0.4:7101 as learner, proposer'];
  expect(faultToleranceWarning('remove', ['c'], undefined, members)).toMatch(/^Then a and b vote, and both are needed/);
  expect(faultToleranceWarning('change', ['b', 'c'], 'learner', members)).toMatch(/^Then a is the only voter/);
  expect(faultToleranceWarning('remove', ['d'], undefined, members)).toBeUndefined();
  expect(faultToleranceWarning('replace', ['c'], undefined, members)).toBeUndefined();
});

describe('a recurring event', () => {
  const dropped = (count: number): NodeEvent => ({ event: 'transport', status: 'dropped', node: 'b', count, reason: 'not connected' });
  const connected: NodeEvent = { event: 'transport', status: 'connected', node: 'b' };
  const closed = (count = 1): NodeEvent => ({
    event: 'transport',
    status: 'refused',
    reason: 'by b: it closes',
    ...(count > 1 && { reason: 'reworded', repeated: { reason: 'by b: it closes', count } }),
  });

  /** What is told of events that come at these ms, with when. */
  const told = (events: readonly (readonly [at: number, event: NodeEvent])[], until: number): string[] => {
    const scheduler = new VirtualTimeScheduler();
    const events$ = new Subject<NodeEvent>();
    const lines: string[] = [];
    events$.pipe(throttleEvents(scheduler)).subscribe((event) => lines.push(`${scheduler.now()} ${eventText(event)}`));
    for (const [at, event] of events) scheduler.schedule(() => events$.next(event), at);
    scheduler.schedule(() => events$.complete(), until);
    scheduler.flush();
    return lines;
  };

  const everySecond = (from: number, to: number, event: NodeEvent): (readonly [number, NodeEvent])[] =>
    Array.from({ length: (to - from) / 1000 }, (_, i) => [from + i * 1000, event] as const);

  test('is logged when it begins, every 30 s with a sum, and when the peer is back', () => {
    // The transport tells of the last drops when the connection is there already.
    const away = [[300, dropped(10)] as const, ...everySecond(1000, 70_000, dropped(10))];
    const events = [...away, [70_100, connected] as const, [70_900, dropped(3)] as const];
    expect(told(events, 100_000)).toEqual([
      '300 cannot send to b: not connected',
      '30300 could not send to b 300 times in 30 s: not connected',
      '60300 could not send to b 300 times in 30 s: not connected',
      '70100 is connected to b',
      '71600 could not send to b 93 times in 11 s: not connected',
    ]);
  });

  test('is logged as new after a quiet period', () => {
    expect(told([[0, dropped(1)] as const, [61_000, dropped(1)] as const], 62_000)).toEqual([
      '0 cannot send to b: not connected',
      '61000 cannot send to b: not connected',
    ]);
  });

  test('is summed up when the node stops', () => {
    expect(told(everySecond(0, 3000, dropped(2)), 4000)).toEqual([
      '0 cannot send to b: not connected',
      '4000 could not send to b 4 times in 4 s: not connected',
    ]);
  });

  test('is aggregated even if the transport adds repeat counts', () => {
    expect(told([[0, closed()] as const, [1000, closed(4)] as const, [2000, closed(5)] as const], 40_000)).toEqual([
      '0 refused by b: it closes',
      '30000 refused 9 times in 30 s: by b: it closes',
    ]);
  });

  test('is kept apart by peer and reason, and holds up nothing else', () => {
    const events = [dropped(1), { ...dropped(1), node: 'c' }, { ...dropped(1), reason: 'queue full' }, connected, connected];
    expect(
      told(
        events.map((event) => [0, event] as const),
        1,
      ),
    ).toEqual([
      '0 cannot send to b: not connected',
      '0 cannot send to c: not connected',
      '0 cannot send to b: queue full',
      '0 is connected to b',
      '0 is connected to b',
    ]);
  });
});

describe('the leader', () => {
  const following = (ballot: string): NodeEvent => ({ event: 'following', leader: ballot.split('.')[1], ballot });
  const leading = (ballot: string): NodeEvent => ({ event: 'leading', ballot, from: 0 });

  const leaders = (...events: readonly NodeEvent[]): string[] => {
    const changes: string[] = [];
    const leadership = new LeaderTracker((leader) => changes.push(leader));
    for (const event of events) leadership.onEvent(event);
    return changes;
  };

  test('is reported when it changes, whichever node announces it first', () => {
    expect(leaders(leading('1.a'), following('1.a'), following('2.c'), leading('2.c'), following('2.c'))).toEqual(['a', 'c']);
  });

  test('is the node of the highest ballot: a node that is late does not bring a leader back', () => {
    expect(leaders(leading('10.b'), following('9.a'), following('10.a'), following('10.c'))).toEqual(['b', 'c']);
  });

  test('is reported after membership changes too: a ballot of a later era is above all earlier ones', () => {
    expect(leaders(leading('2:3.b'), following('9.a'), following('1:9.a'), leading('3:1.c'))).toEqual(['b', 'c']);
  });

  test('is not reported again when the same node is re-elected', () => {
    expect(leaders(leading('1.a'), { event: 'stepped down', ballot: '1.a', reason: '' }, leading('2.a'))).toEqual(['a']);
  });
});

test.each<[NodeEvent, string]>([
  [{ event: 'leading', group: 'kv', role: 'leader', ballot: '2.b', from: 9 }, 'leads (ballot 2.b)'],
  [{ event: 'stepped down', ballot: '1.b', reason: 'preempted by 12.c' }, 'stepped down: c took over'],
  [{ event: 'stepped down', ballot: '1.b', reason: 'preempted by 2:3.c' }, 'stepped down: c took over'],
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

describe('a long operation', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  test('reports progress every few seconds until it is done', async () => {
    const said: number[] = [];
    const work = new Promise<string>((resolve) => setTimeout(() => resolve('done'), 9_000));
    const done = withProgress(work, 4_000, (seconds) => said.push(seconds));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await done).toBe('done');
    expect(said).toEqual([4, 8]);
  });

  test('stops reporting progress when it fails', async () => {
    const said: number[] = [];
    const work = new Promise<never>((_, reject) => setTimeout(() => reject(new Error('no')), 5_000));
    const done = expect(withProgress(work, 4_000, (seconds) => said.push(seconds))).rejects.toThrow('no');
    await vi.advanceTimersByTimeAsync(60_000);
    await done;
    expect(said).toEqual([4]);
  });
});

test('a membership change reports a lost connection with advice, and passes on refusals', async () => {
  const asked = (status: string, message: string) =>
    ({ status, options: { host: '127.0.0.1', port: 7001 }, call: () => Promise.reject(new Error(message)) }) as unknown as Redis;
  const change = (redis: Redis): Promise<void> => changeMembers(redis, 'replace', ['b']);
  await expect(change(asked('end', 'Connection is closed.'))).rejects.toThrow(
    /127.0.0.1:7001 stopped responding\. .* send the same command to another node/,
  );
  await expect(change(asked('ready', 'ERR no remaining node would have the role leader'))).rejects.toThrow(
    'ERR no remaining node would have the role leader',
  );
});
