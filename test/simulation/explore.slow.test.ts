import type { Message } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import { describe, expect, test } from 'vitest';
import { subjectOf } from '../simulator/src/campaign.js';
import { readExploreOptions } from '../simulator/src/explore/options.js';
import { replaySchedule, violationIn } from '../simulator/src/explore/replay-schedule.js';
import { Search } from '../simulator/src/explore/search.js';
import type { Step } from '../simulator/src/explore/step.js';
import { walk } from '../simulator/src/explore/walk.js';

test('the same seed and steps produce the same history', () => {
  const steps: readonly Step[] = [
    { do: 'connect', among: [['a', 'b']], but: [{ from: 'a', to: 'c', frames: 1, beyond: 'held' }] },
    { do: 'campaign', node: 'b', silence: 500, isolated: false },
    { do: 'call', node: 'b', what: 'command', times: 12, apart: 1, deadline: 2000 },
    { do: 'crash', node: 'a', how: 'power cut' },
    { do: 'release', from: 'a', to: 'c', again: false },
  ];
  const happens = (seed: number) => walk(subjectOf('multi-paxos', 3), seed, steps).result;
  const once = happens(1);
  expect(once.verdict).toEqual({ verdict: 'passed' });
  expect(once.operations.filter(({ outcome }) => outcome === 'done').length).toBeGreaterThan(12);
  expect(happens(1).hash).toBe(once.hash);
  expect(happens(2).hash).not.toBe(once.hash);
});

test('late votes of a fast round keep the invariants of log time', async () => {
  const all = ['a', 'b', 'c', 'd', 'outside'];
  const steps: readonly Step[] = [
    { do: 'wait', ms: 12 },
    { do: 'crash', node: 'd', how: 'power cut' },
    { do: 'call', node: 'c', what: 'command', times: 1, apart: 0, deadline: 300 },
    { do: 'wait', ms: 1 },
    { do: 'crash', node: 'outside', how: 'power cut' },
    { do: 'connect', among: [['c'], ['a', 'b', 'd', 'outside']], but: [] },
    { do: 'wait', ms: 800 },
    { do: 'connect', among: [all], but: [] },
    { do: 'until', moment: 'collided', within: 500 },
    { do: 'connect', among: [all], but: [{ from: 'a', to: '*', frames: 0, beyond: 'held' }] },
    { do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 300 },
    { do: 'wait', ms: 9300 },
  ];
  expect(await replaySchedule({ protocol: 'fast-paxos', nodes: 4, seed: 625311, steps })).toBeUndefined();
});

test('restoring copies that contain a command that throws is not a violation, since the program must be fixed first', async () => {
  const steps: readonly Step[] = [
    { do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 5000 },
    { do: 'call', node: 'b', what: 'command', times: 2, apart: 0, deadline: 5000 },
    { do: 'restore', nodes: ['a'] },
  ];
  expect(await replaySchedule({ protocol: 'multi-paxos-throws', nodes: 2, seed: 415913, steps })).toBeUndefined();
});

test('a step can be triggered by an event at a node, and a link can drop one kind of message', () => {
  const steps: readonly Step[] = [
    { do: 'connect', among: [['a', 'b', 'c']], but: [{ from: '*', to: 'c', frames: 0, beyond: 'lost', kind: 'prepare' }] },
    { do: 'campaign', node: 'a', silence: 500, isolated: false },
    { do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 2000 },
    { do: 'until', moment: 'take heartbeat', within: 5000 },
    { do: 'crash', node: 'b', how: 'kill' },
  ];
  const events: TracedEvent[] = [];
  walk(subjectOf('multi-paxos', 3), 1, steps, undefined, { listen: (event) => void events.push(event) });
  const crash = events.findIndex(({ event }) => event === 'crash');
  const isHeartbeat = ({ event, message }: TracedEvent): boolean => event === 'deliver' && (message as Message).kind === 'heartbeat';
  const last = events.slice(0, crash).findLast(isHeartbeat);
  expect(last?.at).toBe(events[crash]?.at);
  const lost = events.slice(0, crash).filter(({ event, reason }) => event === 'drop' && reason === 'the link is narrow');
  expect(lost.map(({ message }) => (message as Message).kind)).toContain('prepare');
});

test('a step can start while the effects of the previous step are in flight', () => {
  const steps: readonly Step[] = [
    { do: 'campaign', node: 'a', silence: 500, isolated: false },
    { do: 'call', node: 'a', what: 'command', times: 1, apart: 0, deadline: 2000 },
    { do: 'until', moment: 'take accept', node: 'b', within: 500 },
    { do: 'crash', node: 'b', how: 'kill' },
  ];
  const events: TracedEvent[] = [];
  walk(subjectOf('multi-paxos', 3), 1, steps, undefined, { listen: (event) => void events.push(event) });
  const before = events.slice(
    0,
    events.findIndex(({ event }) => event === 'crash'),
  );
  const asked = before.findLastIndex(({ event }) => event === 'invoke');
  expect(asked).toBeGreaterThan(0);
  expect(before.slice(asked).map(({ event }) => event)).not.toContain('answer');
});

test('the promises for a candidate can be delayed until another node leads', () => {
  const steps: readonly Step[] = [
    { do: 'campaign', node: 'a', silence: 500, isolated: false, late: 'promises' },
    { do: 'connect', among: [['b', 'c']], but: [] },
    // Without the silence, the stalled clock of c would need almost the whole step to time out on a.
    { do: 'campaign', node: 'b', silence: 500, isolated: false },
    { do: 'release', from: '*', to: 'a', again: false },
  ];
  const events: TracedEvent[] = [];
  expect(walk(subjectOf('multi-paxos', 3), 1, steps, undefined, { listen: (event) => void events.push(event) }).steps).toEqual(steps);
  const stands = events.findLastIndex(({ event, node }) => event === 'stand' && node === 'a');
  const leads = events.findIndex(({ event, node }, i) => i > stands && event === 'lead' && node === 'b');
  const isPromised = ({ event, node, message, from }: TracedEvent): boolean =>
    event === 'deliver' && node === 'a' && (message as Message).kind === 'promise' && (from as { node: string }).node !== 'a';
  expect(leads).toBeGreaterThan(stands);
  expect(events.findIndex((event, i) => i > stands && isPromised(event))).toBeGreaterThan(leads);
});

test.each(['fast-paxos', 'speculative-paxos'])('a campaign step can delay the promises to its candidate in %s', (protocol) => {
  const steps: readonly Step[] = [
    { do: 'campaign', node: 'b', silence: 500, isolated: false, late: 'promises' },
    // A release step is omitted from the walk if no frames are held.
    { do: 'release', from: 'c', to: 'b', again: false },
  ];
  const { result, steps: taken } = walk(subjectOf(protocol, 3), 1, steps);
  expect(result.verdict).toEqual({ verdict: 'passed' });
  expect(taken).toEqual(steps);
});

test('a leader whose clock nearly stops is replaced', () => {
  const stands: Step = { do: 'campaign', node: 'a', silence: 500, isolated: false };
  const leadersAfter = (...steps: readonly Step[]): readonly string[] => {
    const events: TracedEvent[] = [];
    walk(subjectOf('multi-paxos', 3), 1, [stands, ...steps], undefined, { listen: (event) => void events.push(event) });
    const first = events.findLastIndex(({ event, node }) => event === 'lead' && node === 'a');
    return events.slice(first + 1).flatMap(({ event, node }) => (event === 'lead' ? [node] : []));
  };
  expect(leadersAfter({ do: 'wait', ms: 2000 })).toEqual([]);
  expect(leadersAfter({ do: 'slow', node: 'a', ms: 2000 }, { do: 'wait', ms: 2000 })).not.toEqual([]);
});

describe('walks reach situations that random faults under load rarely reach', () => {
  const stands: Step = { do: 'campaign', node: 'a', silence: 500, isolated: false };
  const asked: Step = { do: 'call', node: 'a', what: 'command', times: 2, apart: 1, deadline: 5000 };
  const connect = (...among: string[][]): Step => ({ do: 'connect', among, but: [] });
  const change = { add: ['x'], remove: [], replace: [], roles: {}, deadline: 600_000, waits: 5000 };

  test.each<[string, string, readonly Step[]]>([
    ['elected on its own unheard votes', 'multi-paxos', [stands, asked, connect(), asked, connect(['a', 'b']), stands]],
    [
      'at rest with other members',
      'multi-paxos-members',
      [
        { do: 'members', node: 'a', ...change },
        { do: 'wait', ms: 20_000 },
      ],
    ],
    [
      'data restored after members changed',
      'multi-paxos-members',
      [{ do: 'members', node: 'a', ...change }, asked, { do: 'restore', nodes: ['a', 'b', 'c', 'x'] }],
    ],
  ])('%s, in %s', async (name, protocol, steps) => {
    const subject = subjectOf(protocol, 3);
    const walked = walk(subject, 1, steps);
    expect(await violationIn(subject, walked)).toBeUndefined();
    expect(walked.result.coverage[name]).toBeGreaterThan(0);
  });

  test('one of the first hundred random walks restores data after a membership change', () => {
    // With this seed, an early walk does.
    const search = new Search(subjectOf('multi-paxos-members', 3), 4);
    const restores = () => search.next().result.coverage['data restored after members changed'] !== 0;
    while (!restores()) expect(search.walks).toBeLessThan(100);
  });
});

test('walks reach the timers for batching commands and for sparing acceptors', () => {
  const steps: readonly Step[] = [
    { do: 'call', node: 'a', what: 'command', times: 45, apart: 0.05, deadline: 5000 },
    { do: 'call', node: 'a', what: 'command', times: 45, apart: 0.05, deadline: 5000 },
  ];
  const { seen } = walk(subjectOf('multi-paxos', 3), 1, steps).moments;
  expect([...seen]).toEqual(expect.arrayContaining(['take synod:lingerTimer', 'take synod:spareAcceptorFlushTimer']));
});

test.each([
  [['--protocol', 'raft'], '--protocol: found "raft"; allowed are multi-paxos, '],
  [['--planted', 'none-such'], '--planted: found "none-such"; --list shows the allowed names'],
  [['--nodes', '3,many'], '--nodes: found "many"; expected a whole number from 1 to 26'],
  [['--speed', '9'], '--speed: no such option'],
])('the options %j are rejected with a message that names the allowed values', (args, message) => {
  expect(() => readExploreOptions(args)).toThrow(message);
});
