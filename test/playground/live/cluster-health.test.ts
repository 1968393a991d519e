import { expect, test } from 'vitest';
import { healthOf } from '../../../packages/playground/src/live/cluster-health.js';
import type { StatusMessage } from '../../../packages/playground/src/live/feed-messages.js';
import { type LiveView, LiveViewBuilder } from '../../../packages/playground/src/live/live-view-builder.js';
import { linksIn } from '../../../packages/playground/src/live/unreachable-links.js';

const MEMBERS = ['a', 'b', 'c'];
const NODES = { self: 'a', others: { b: 'b:7300', c: 'c:7300' } };
const SERVES = { writes: true, reads: true, checks: { quorum: true, disk: true } };
const NO_QUORUM = { writes: false, reads: false, cause: 'NO_QUORUM', reason: 'no leader', checks: { quorum: false } };
const DISKS_FULL = { writes: false, reads: true, cause: 'DISKS_FULL', reason: 'full', checks: { quorum: true, disk: false } };

const statusOf = (node: string, verdicts: object = { kv: SERVES }, down: readonly string[] = []): StatusMessage => {
  const group = { roles: [], leader: 'a', members: MEMBERS, fullDisks: ['a'] };
  const status = {
    ...{ node, state: 'running', time: 0, warnings: [] },
    groups: Object.fromEntries(Object.entries(verdicts).map(([name, verdict]) => [name, { ...group, verdict }])),
    members: { list: MEMBERS.map((each) => ({ node: each })), leaving: [] },
    peers: Object.fromEntries(
      MEMBERS.filter((each) => each !== node).map((each) => [each, down.includes(each) ? 'disconnected' : 'connected']),
    ),
    lately: { seconds: 0, syncs: { count: 0, mean: 0 }, lag: { count: 0, mean: 0 }, leaderChanges: 0 },
  };
  return { node, asked: 0, answered: 0, status } as unknown as StatusMessage;
};
const failureOf = (node: string) => ({ node, problem: { code: 'NO_RESPONSE', message: 'nothing listens there' } });

const builderWith = (...messages: readonly Parameters<LiveViewBuilder['onNodeMessage']>[0][]): LiveViewBuilder => {
  const builder = new LiveViewBuilder('a:7300');
  builder.onNodes(NODES);
  for (const message of messages) builder.onNodeMessage(message);
  return builder;
};
const headlineOf = (builder: LiveViewBuilder): string => healthOf(builder.build() as LiveView).headline;

test.each([
  [{ kv: SERVES }, '✓ The cluster is healthy: it serves reads and writes.'],
  [{ kv: DISKS_FULL }, '✗ The cluster serves reads, but no writes (disk full).'],
  [
    { kv: SERVES, jobs: NO_QUORUM },
    '✗ The cluster serves neither reads nor writes (no quorum) in group jobs, and serves reads and writes in the rest.',
  ],
])('the first line says what the cluster serves: %#', (verdicts, headline) => {
  expect(headlineOf(builderWith(...MEMBERS.map((node) => statusOf(node, verdicts))))).toBe(headline);
});

test('without a majority, the first line says so, and names its source', () => {
  expect(headlineOf(builderWith(statusOf('a', { kv: NO_QUORUM }, ['b', 'c']), failureOf('b'), failureOf('c')))).toBe(
    '✗ The cluster serves neither reads nor writes (no quorum), according to node a. There is no status from b and c.',
  );
});

test('members whose status is missing are named, and their links are not shown as connected', () => {
  const blocked = builderWith(statusOf('a'), failureOf('b'), failureOf('c'));
  const unlisted = builderWith(statusOf('a'));
  unlisted.onNodes({ self: 'a', others: {} });
  for (const seen of [blocked.build(), unlisted.build()] as LiveView[]) {
    expect(healthOf(seen)).toMatchObject({ isHealthy: false, title: '✗ no status from b and c ·' });
    expect(seen.findings[0]).toMatchObject({ code: 'NOT_CHECKED', nodes: ['b', 'c'] });
    expect([...linksIn(seen)].map(([key, { isUnknown }]) => `${key} ${isUnknown}`)).toEqual([
      'a→b true',
      'a→c true',
      'b→c true',
      'c→b true',
    ]);
  }
});

test('there is no view until every node has responded or failed, also after the feed was lost', () => {
  const builder = builderWith(...MEMBERS.map((node) => statusOf(node)));
  expect(builder.build()).toBeDefined();
  builder.onLost();
  builder.onNodes(NODES);
  builder.onNodeMessage(statusOf('a'));
  builder.onNodeMessage(statusOf('b'));
  expect(builder.build()).toBeUndefined();
});

test('only members that were seen to respond are fallbacks', () => {
  const builder = builderWith(statusOf('a'), statusOf('b'), failureOf('c'));
  expect(builder.sightings).toEqual([{ node: 'b', at: 'b:7300', time: expect.any(Number), hasFailedSince: false }]);
  builder.onNodeMessage(failureOf('b'));
  expect(builder.sightings).toMatchObject([{ hasFailedSince: true }]);
  builder.onNodes({ self: 'a', others: { c: 'c:7300' } });
  expect(builder.sightings).toEqual([]);
});
