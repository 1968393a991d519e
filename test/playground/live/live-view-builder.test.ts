import type { GroupStatus } from '@synod/core';
import { expect, test } from 'vitest';
import type { PastEvent } from '../../../packages/operator/src/status/recent-events.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';
import { newestOf, type ReceivedHistory, rateText, segmentsOf } from '../../../packages/playground/src/live/chart-points.js';
import { countedText } from '../../../packages/playground/src/live/counted-text.js';
import { electionsOf } from '../../../packages/playground/src/live/elections.js';
import type { StatusMessage } from '../../../packages/playground/src/live/feed-messages.js';
import { leadersText } from '../../../packages/playground/src/live/leaders-text.js';
import { type LiveView, LiveViewBuilder } from '../../../packages/playground/src/live/live-view-builder.js';
import { splitAdvice, withSameAdvice } from '../../../packages/playground/src/live/merge-findings.js';
import { withNewestLeaders } from '../../../packages/playground/src/live/newest-leader.js';
import { viewsOf } from '../../../packages/playground/src/live/node-views.js';
import { RateTracker } from '../../../packages/playground/src/live/rate-tracker.js';
import { ReplicationLag } from '../../../packages/playground/src/live/replication-lag.js';

const statusOf = (node: string, at: number, group: Partial<GroupStatus>, more: Partial<OperatorStatus> = {}): StatusMessage => ({
  node,
  asked: at,
  answered: at,
  status: {
    node,
    state: 'running',
    groups: { kv: { roles: [], leader: 'a', ...group } },
    peers: {},
    time: at,
    lately: { seconds: 0, syncs: { count: 0, mean: 0 }, lag: { count: 0, mean: 0 }, leaderChanges: 0 },
    warnings: [],
    ...more,
  } as unknown as OperatorStatus,
});

test('a node’s lag is relative to the progress that others reported before it was polled', () => {
  const progress = new ReplicationLag();
  const all = [
    statusOf('a', 0, { chosen: 100, applied: 100 }),
    statusOf('b', 1, { chosen: 90, applied: 70 }),
    statusOf('a', 500, { chosen: 900, applied: 900 }),
  ];
  for (const message of all) progress.onStatus(message);
  const view = viewOf(all.slice(1).map(({ status }) => ({ status, clock: { least: 0, most: 0 }, place: { host: '', port: 0, text: '' } })));
  expect(view.groups[0]?.behind.get('b')).toBe(830);
  expect(progress.withCorrectedLag(view).groups[0]?.behind).toEqual(
    new Map([
      ['b', 30],
      ['a', 0],
    ]),
  );
});

test('a status that a suspended node sends late is compared with the progress in the meantime', () => {
  const progress = new ReplicationLag();
  const all = [statusOf('a', 2_000, { chosen: 900, applied: 900 }), { ...statusOf('b', 0, { chosen: 90, applied: 70 }), answered: 3_000 }];
  for (const message of all) progress.onStatus(message);
  expect(progress.withCorrectedLag(seenIn(...all)).groups[0]?.behind.get('b')).toBe(830);
});

test('the lag of an unresponsive node grows as the other nodes advance', () => {
  const progress = new ReplicationLag();
  progress.onStatus(statusOf('a', 0, { chosen: 100, applied: 100 }));
  progress.onStatus(statusOf('b', 1, { chosen: 100, applied: 100 }));
  progress.markUnresponsive('b');
  const later = statusOf('a', 5_000, { chosen: 900, applied: 900, executed: { a: 900, b: 120 } }, { peers: { b: 'disconnected' } });
  progress.onStatus(later);
  expect(progress.withCorrectedLag(seenIn(later)).groups[0]?.behind.get('b')).toBe(780);
});

test('the reports of a previous cluster at the same addresses cause no lag', () => {
  const builder = new LiveViewBuilder('a:7300');
  builder.onNodeMessage(statusOf('c', 0, { chosen: 210, applied: 210 }));
  builder.onLost();
  builder.onNodes({ self: 'a', others: {} });
  builder.onNodeMessage(statusOf('a', 5_000, { chosen: 0, applied: 0 }));
  expect(builder.build()?.view.groups[0]?.behind.get('a')).toBe(0);
});

test('a leader that reports no ballot is shown with an unknown one', () => {
  const seen = { view: seenIn(statusOf('a', 0, {})), findings: [], paces: new Map(), problems: new Map() } as unknown as LiveView;
  expect(viewsOf(seen, 'kv')[0]).toMatchObject({ leading: 'leads', ballot: 'ballot unknown' });
});

const factsOf = (node: string, seen: LiveView): readonly string[] =>
  viewsOf(seen, 'kv')
    .find((view) => view.node === node)
    ?.facts?.map(({ text }) => text) ?? [];

test('only a responding node is shown as having no lag', () => {
  const status = statusOf('a', 0, { chosen: 9, applied: 9, executed: { a: 9, b: 9 } }, { peers: { b: 'connected' } });
  const linesWith = (problems: ReadonlyMap<string, string>): readonly string[] =>
    factsOf('b', { view: seenIn(status), findings: [], paces: new Map(), problems } as unknown as LiveView);
  expect(factsOf('a', { view: seenIn(status), findings: [], paces: new Map(), problems: new Map() } as unknown as LiveView)).toContain(
    'no lag when polled',
  );
  expect(linesWith(new Map())).toEqual([]);
  expect(linesWith(new Map([['b', 'it is suspended']]))).toEqual(['it is suspended']);
});

test('a curve has gaps where nothing was measured, and ends where the node stopped responding', () => {
  const curves = { median: [4, 5, null, 7] } as unknown as ReceivedHistory['curves'];
  const hour: ReceivedHistory = { every: 30_000, age: 0, receivedAt: 0, curves };
  expect(segmentsOf(hour, 'median', 0).map((dots) => dots.map(([, value]) => value))).toEqual([[4, 5], [7]]);
  expect(segmentsOf(hour, 'median', 1_800_000).at(-1)).toEqual([[0.5, 7]]);
  expect(segmentsOf(hour, 'median', 3_601_000)).toEqual([]);
  const responding = { status: {} } as Parameters<typeof newestOf>[0];
  expect([newestOf(responding, hour, 'median', 0), newestOf(responding, hour, 'median', 300_000)]).toEqual([7, undefined]);
  // A node that resumes from a stall may respond before it takes its next sample.
  expect(newestOf(responding, { ...hour, age: 75_000 }, 'median', 0)).toBeUndefined();
  // A node that has just stopped responding has no current value either.
  expect(newestOf({} as typeof responding, hour, 'median', 0)).toBeUndefined();
});

test('the rates of a node cover the last seconds, and are reset when the node restarts', () => {
  const rates = new RateTracker();
  const report = (time: number, kv: number, count: number, sum: number): void => {
    const lately = { commands: { kv } } as unknown as OperatorStatus['lately'];
    const durations = { sync: { count, sum } } as unknown as NonNullable<OperatorStatus['durations']>;
    rates.onStatus('a', statusOf('a', time, {}, { lately, durations }).status);
  };
  report(0, 0, 0, 0);
  report(10_000, 5_000, 100, 900);
  report(12_000, 6_000, 110, 920);
  expect(rates.all.get('a')).toEqual({ commands: { kv: 500 }, sync: 2 });
  report(13_000, 1, 1, 1);
  expect(rates.all.get('a')).toBeUndefined();
  // A large cluster is polled less often than once per window.
  report(23_000, 101, 1, 1);
  expect(rates.all.get('a')).toEqual({ commands: { kv: 10 } });
});

test('an election is listed once, at the time of its first report, even if the winner is gone', () => {
  const event = (name: string, ballot: string, time: number, more = {}): PastEvent => ({ event: name, group: 'kv', ballot, time, ...more });
  const events = new Map([
    ['b', [event('following', '1.a', 5, { leader: 'a' }), event('leading', '2.b', 20)]],
    ['c', [event('following', '1.a', 4, { leader: 'a' }), event('following', '2.b', 21, { leader: 'b' })]],
  ]);
  expect(electionsOf({ events, view: seenIn() }, 'kv')).toMatchObject([
    { leader: 'b', ballot: '2.b', reporter: 'b', source: { time: 20 } },
    { leader: 'a', ballot: '1.a', reporter: 'c', source: { time: 4 } },
  ]);
});

test('an election in several groups is listed for another group only if its ballot is current there', () => {
  const elected = (ballot: string, time: number): PastEvent => ({ event: 'leading', group: 'other', groups: 5, ballot, time });
  const events = new Map([['a', [elected('7.a', 1), elected('3.a', 2)]]]);
  expect(electionsOf({ events, view: seenIn(statusOf('a', 0, { ballot: '3.a' })) }, 'kv')).toMatchObject([
    { leader: 'a', ballot: '3.a', reporter: 'a', source: { time: 2 } },
  ]);
});

test('with many groups, the summary shows how many each node leads', () => {
  expect(leadersText([{ leader: 'a' }])).toBe('Node a is the leader. ');
  expect(leadersText([{ leader: 'b' }, { leader: 'a' }, { leader: 'b' }])).toBe('Of 3 groups, a leads 1 and b leads 2. ');
  expect(leadersText([{ leader: 'a' }, {}])).toBe('Of 2 groups, a leads 1. ');
  expect(leadersText([{}])).toBe('');
});

const seenIn = (...all: readonly StatusMessage[]) =>
  viewOf(all.map(({ status }) => ({ status, clock: { least: 0, most: 0 }, place: { host: '', port: 0, text: '' } })));

test('if several nodes claim to lead, the one with the highest ballot is shown as the leader', () => {
  const view = seenIn(
    statusOf('c', 0, { leader: 'c', ballot: '9.c', chosen: 7 }),
    statusOf('b', 0, { leader: 'b', ballot: '10.b', chosen: 7 }),
    statusOf('a', 0, { ballot: '2:1.a', chosen: 7 }),
  );
  expect(withNewestLeaders(view).groups[0]?.leader).toBe('a');
  expect(withNewestLeaders({ ...view, groups: seenIn(statusOf('c', 0, { leader: 'c' })).groups }).groups[0]?.leader).toBe('c');
});

test('a removed node is not shown as lagging', () => {
  const peers = { b: 'connected' } as const;
  const view = seenIn(statusOf('a', 0, { chosen: 9, applied: 9, executed: { a: 9, b: 8, d: 1 } }, { peers }));
  expect([...(new ReplicationLag().withCorrectedLag(view).groups[0]?.behind.keys() ?? [])].sort()).toEqual(['a', 'b']);
});

test('findings with the same advice are merged', () => {
  const away = (node: string) => ({
    code: 'AWAY',
    weight: 'may soon' as const,
    text: `Node ${node} does not answer.`,
    advice: `Start it, or run "synod members replace ${node}".`,
    short: 'away',
    nodes: [node],
  });
  expect(withSameAdvice([away('a')])).toMatchObject([{ advice: 'Start it, or run "synod members replace a".' }]);
  expect(withSameAdvice([away('a'), away('b')])).toEqual([
    {
      weight: 'may soon',
      texts: ['Node a does not answer.', 'Node b does not answer.'],
      advice: 'Start it, or run "synod members replace NODE".',
    },
  ]);
});

test('a busy process is not shown as a slow disk', () => {
  const rates = new RateTracker();
  for (const count of [0, 10]) {
    const durations = { sync: { count, sum: 615 * count }, lag: { count, sum: 429 * count } } as unknown as OperatorStatus['durations'];
    rates.onStatus('a', statusOf('a', 100 * count, {}, { durations } as Partial<OperatorStatus>).status);
  }
  expect(rates.all.get('a')).toEqual({ commands: {}, late: 429 });
});

test('a chart does not round a low rate to 0', () => {
  expect([0, 1 / 30, 2.46, 266.7].map(rateText)).toEqual(['0', '0.033', '2.5', '267']);
});

test('the first step of some advice is its first sentence, which may contain an address', () => {
  expect(splitAdvice('Start b at 10.0.0.2:7300. If it fails, see "synod recover". Then wait.')).toEqual([
    'Start b at 10.0.0.2:7300.',
    'If it fails, see "synod recover". Then wait.',
  ]);
  expect(splitAdvice('')).toEqual(['', '']);
});

test('the rate says what each node counts, also for a node of release 0.14', () => {
  const lately = { ...statusOf('a', 0, {}).status.lately, counted: 'writes' };
  const view = seenIn(statusOf('a', 0, {}, { lately }), statusOf('b', 0, {}), statusOf('c', 0, {}, { lately }));
  const paces = new Map(['a', 'b', 'c'].map((node) => [node, { commands: {} }]));
  expect(countedText({ view, paces })).toBe('from callers on a and c: writes; from callers on b: with each transaction counted once');
});
