import { expect, test } from 'vitest';
import { healthOf } from '../../../packages/playground/src/live/cluster-health.js';
import { ballotAgeText } from '../../../packages/playground/src/live/elections.js';
import type { HistoryMessage, StatusMessage } from '../../../packages/playground/src/live/feed-messages.js';
import { type LiveView, LiveViewBuilder } from '../../../packages/playground/src/live/live-view-builder.js';
import { viewsOf } from '../../../packages/playground/src/live/node-views.js';
import { linksIn } from '../../../packages/playground/src/live/unreachable-links.js';

const MEMBERS = ['a', 'b', 'c'];
const NODES = { self: 'a', others: { b: 'b:7300', c: 'c:7300' } };
const SERVES = { writes: true, reads: true, checks: { quorum: true, disk: true } };
const NO_QUORUM = { writes: false, reads: false, cause: 'NO_QUORUM', reason: 'no leader', checks: { quorum: false } };
const DISKS_FULL = { writes: false, reads: true, cause: 'DISKS_FULL', reason: 'full', checks: { quorum: true, disk: false } };

const statusOf = (node: string, verdicts: object = { kv: SERVES }, down: readonly string[] = [], fields: object = {}): StatusMessage => {
  const group = { roles: [], leader: 'a', members: MEMBERS, fullDisks: ['a'], ...fields };
  const status = {
    ...{ node, state: 'running', time: 0, warnings: [] },
    groups: Object.fromEntries(Object.entries(verdicts).map(([name, verdict]) => [name, { ...group, verdict }])),
    members: { list: MEMBERS.map((each) => ({ node: each, roles: each === 'a' ? ['learner'] : ['leader', 'acceptor'] })), leaving: [] },
    peers: Object.fromEntries(
      MEMBERS.filter((each) => each !== node).map((each) => [each, down.includes(each) ? 'disconnected' : 'connected']),
    ),
    lately: { seconds: 0, syncs: { count: 0, mean: 0 }, lag: { count: 0, mean: 0 }, leaderChanges: 0 },
  };
  return { node, asked: 0, answered: 0, status } as unknown as StatusMessage;
};
const failureOf = (node: string) => ({
  node,
  answered: 0,
  problem: { code: 'NO_RESPONSE', message: 'nothing listens there', portState: 'CLOSED' as const },
});

const builderWith = (...messages: readonly Parameters<LiveViewBuilder['onNodeMessage']>[0][]): LiveViewBuilder => {
  const builder = new LiveViewBuilder('a:7300');
  builder.onNodes(NODES);
  for (const message of messages) builder.onNodeMessage(message);
  return builder;
};
const headlineOf = (builder: LiveViewBuilder): string => healthOf(builder.build() as LiveView).headline;

test.each([
  [{ kv: SERVES }, '✓ The cluster is healthy: it serves reads and writes.'],
  [{ kv: { ...DISKS_FULL, cause: 'MEMORY_FULL' } }, '✗ The cluster serves reads, but not all writes (memory full).'],
  [{ kv: DISKS_FULL }, '✗ The cluster serves reads, but no writes (disk full).'],
  [
    { kv: SERVES, jobs: NO_QUORUM },
    '✗ The cluster serves neither reads nor writes (no quorum) in group jobs, and serves reads and writes in the rest.',
  ],
])('the first line says what the cluster serves: %#', (verdicts, headline) => {
  expect(headlineOf(builderWith(...MEMBERS.map((node) => statusOf(node, verdicts))))).toBe(headline);
});

test("after a pause of the page's own node, the old statuses of its peers show no health", () => {
  const { status, ...own } = statusOf('a');
  const resumed = { ...own, asked: 34_000, answered: 34_000, status: { ...status, time: 34_000 } };
  expect(headlineOf(builderWith(...MEMBERS.map((node) => statusOf(node)), resumed))).toBe(
    '? It is unknown whether the cluster serves reads and writes: one status is 34 s old.',
  );
});

test('the cluster is not called healthy while the statuses name different leaders', () => {
  const older = ['b', 'c'].map((node) => statusOf(node, undefined, [], { leader: 'c', ballot: '1.c' }));
  expect(headlineOf(builderWith(statusOf('a', undefined, [], { leader: 'b', ballot: '2.b' }), ...older))).toBe(
    '! The cluster serves reads and writes. The statuses name different leaders.',
  );
});

test('the cluster is not called healthy while a node is not ready', () => {
  const c = statusOf('c');
  Object.assign(c.status, { notReady: 'it has no password' });
  expect(headlineOf(builderWith(statusOf('a'), statusOf('b'), c))).toBe(
    '! The cluster serves reads and writes. Not ready: c (it has no password).',
  );
});

test('nodes that are not ready are listed by their first reason', () => {
  const reasons = ['group kv: no vote', 'group kv: behind\ngroup jobs: behind', 'group kv: behind'];
  const messages = MEMBERS.map((node) => statusOf(node));
  for (const [i, { status }] of messages.entries()) Object.assign(status, { notReady: reasons[i] });
  expect(headlineOf(builderWith(...messages))).toContain('Not ready: a (group kv: no vote); b and c (group kv: behind).');
});

test('a node that has just failed is not taken for one whose port is blocked, and its figures end', () => {
  const builder = builderWith(...MEMBERS.map((node) => statusOf(node)));
  builder.onHistory({ node: 'c', hour: { every: 30_000, age: 0, curves: {} } } as HistoryMessage);
  builder.onNodeMessage(failureOf('c'));
  expect(builder.build()?.findings.map(({ code }) => code)).not.toContain('NOT_CHECKED');
  expect(builder.build()?.hours.get('c')?.hasFailedSince).toBe(true);
});

test('a leader that is being removed confirms the quorum', () => {
  const messages = MEMBERS.map((node) => statusOf(node, undefined, [], { leader: 'd' }));
  for (const { status } of messages) Object.assign(status.peers, { d: 'connected' });
  expect(headlineOf(builderWith(...messages))).toContain('healthy');
});

test("a starting node has no lag from the leader's record of its previous process", () => {
  const starting = statusOf('c', {});
  Object.assign(starting.status, { state: 'starting' });
  const others = ['a', 'b'].map((node) => statusOf(node, undefined, [], { chosen: 9, applied: 9, executed: { c: 2 } }));
  expect([
    ...(builderWith(...others, starting)
      .build()
      ?.view.groups[0]?.behind.keys() ?? []),
  ]).toEqual(['a', 'b']);
});

test('without a majority, the first line says so, and names its source', () => {
  expect(headlineOf(builderWith(statusOf('a', { kv: NO_QUORUM }, ['b', 'c']), failureOf('b'), failureOf('c')))).toBe(
    '✗ The cluster serves neither reads nor writes (no quorum), according to node a. There is no status from b and c.',
  );
});

test.each([
  ['c', 'won its current ballot 1 min ago'],
  [undefined, 'according to a'],
])("the age of a leader's ballot is shown only while its own status names it (own leader: %s)", (leader, text) => {
  const c = statusOf('c', undefined, ['b'], { leader, ballot: '3.c' });
  Object.assign(c.status, { events: [{ event: 'leading', group: 'kv', ballot: '3.c', time: -60_000 }] });
  const builder = builderWith(statusOf('a', undefined, ['b'], { leader: 'c', ballot: '3.c' }), failureOf('b'), c);
  expect(ballotAgeText(builder.build() as LiveView, 'kv')).toBe(text);
});

test('a leader that does not confirm its role is attributed only to the nodes that name it', () => {
  const [older, newer] = [
    { leader: 'a', ballot: '1.a' },
    { leader: 'b', ballot: '2.b' },
  ];
  const builder = builderWith(
    statusOf('a', undefined, [], older),
    statusOf('b', undefined, [], older),
    statusOf('c', undefined, [], newer),
  );
  expect(ballotAgeText(builder.build() as LiveView, 'kv')).toBe('according to c');
});

const UNCHECKED = { kv: { writes: true, reads: true, checks: { running: true, replica: true } } };
const REPLICA = { leader: 'b', chosen: 3, applied: 3, noVote: 'it is a non-voting member', noVoteDiagnosis: { code: 'NOT_A_VOTER' } };
const cardOfA = (builder: LiveViewBuilder): readonly unknown[] => {
  const [card] = viewsOf(builder.build() as LiveView, 'kv');
  return [card?.idle, ...(card?.facts ?? []).map(({ text }) => text)];
};

test('a read replica that outlives all nodes that can lead does not hide the outage', () => {
  const builder = builderWith(statusOf('a', UNCHECKED, ['b', 'c'], REPLICA), failureOf('b'), failureOf('c'));
  expect(headlineOf(builder)).toMatch(/^✗ The cluster serves neither reads nor writes \(no quorum\)/);
  expect(builder.build()?.findings[0]?.text).toBe('Nothing can be decided in group kv. No node that can lead is available (b, c).');
});

test('a former leader that is starting again neither leads nor ends the outage', () => {
  const starting = statusOf('b', {});
  Object.assign(starting.status, { state: 'starting' });
  for (const down of [['b', 'c'], ['b']]) {
    const builder = builderWith(statusOf('a', UNCHECKED, down, { ...REPLICA, ballot: '1.b' }), starting, failureOf('c'));
    expect(builder.build()?.view.groups[0]?.leader).toBeUndefined();
    expect(headlineOf(builder)).toMatch(down.includes('c') ? /serves neither reads nor writes/ : /quorum unconfirmed/);
  }
});

test.each([
  ['a change is in progress', ''],
  ['a change is in progress, during which b must keep running', ' b must keep running.'],
  ['waiting until c hold the state on disk', ' Waiting until c hold the state on disk.'],
])('the note on a membership change does not repeat itself: %s', (change, detail) => {
  const builder = builderWith(...MEMBERS.map((node) => statusOf(node, undefined, [], { change })));
  expect(builder.build()?.findings.map(({ text }) => text)).toEqual([`A membership change is in progress in group kv.${detail}`]);
});

test('a membership change has one note, which ends once the removed node reports its removal', () => {
  const notesWith = (fields: object): readonly string[] => {
    const [a, b] = ['a change is in progress', 'a change is in progress, during which c must keep running'].map((change, i) => {
      const message = statusOf(MEMBERS[i] as string, undefined, [], { change });
      Object.assign(message.status.members ?? {}, { leaving: ['c'] });
      return message;
    });
    const { findings } = builderWith(a as StatusMessage, b as StatusMessage, statusOf('c', undefined, [], fields)).build() as LiveView;
    return findings.flatMap(({ code, text }) => (code === 'MEMBERS_CHANGING' ? text : []));
  };
  expect(notesWith({})).toEqual(['A membership change is in progress in group kv. c must keep running.']);
  expect(notesWith({ noVoteDiagnosis: { code: 'REMOVED' } })).toEqual([]);
});

test('the first line does not promise writes while full replicas refuse those of clients', () => {
  const almostFull = statusOf('b');
  Object.assign(almostFull.status, { memory: { isFull: false, usedBytes: 99, limitBytes: 100 } });
  const builder = builderWith(statusOf('a', undefined, [], { clientsRefusedBy: ['b', 'c'] }), almostFull, statusOf('c'));
  expect(headlineOf(builder)).toBe('✗ The cluster serves reads, but not all writes (memory full).');
  expect(builder.build()?.findings.map(({ code }) => code)).toEqual(['CLIENTS_REFUSED']);
});

test.each([
  ['only a read replica reports', statusOf('a', UNCHECKED, ['c'], REPLICA)],
  ['a leaderless group has not noticed the loss of its majority', statusOf('a', { kv: SERVES }, ['b', 'c'], { leader: undefined })],
  ['the leader has not noticed the loss of its followers', statusOf('a', { kv: SERVES }, ['b', 'c'])],
])('the page does not claim that the cluster serves if %s', (_, status) => {
  expect(headlineOf(builderWith(status, failureOf('b'), failureOf('c')))).toMatch(/^✗ The cluster may not serve reads or writes/);
});

test('connections to nodes that have failed since count only once a newer status confirms them', () => {
  const builder = builderWith(...MEMBERS.map((node) => statusOf(node)), failureOf('b'), failureOf('c'));
  expect(headlineOf(builder)).toMatch(/^✗ The cluster may not serve/);
  for (const message of [statusOf('a'), failureOf('b'), failureOf('c')]) builder.onNodeMessage(message);
  expect(headlineOf(builder)).toMatch(/^! The cluster serves reads and writes, according to node a/);
});

test('older statuses of the followers do not outweigh the leader’s lost connections', () => {
  const builder = builderWith(statusOf('b'), statusOf('c'), statusOf('a', { kv: SERVES }, ['b', 'c']));
  expect(headlineOf(builder)).toMatch(/^✗ The cluster may not serve/);
});

test('the view is as old as its oldest status', () => {
  const builder = builderWith(...MEMBERS.map((node, i) => ({ ...statusOf(node), answered: 5000 - 1000 * i })));
  expect(builder.build()?.oldestStatusAt).toBe(3000);
});

test('without a quorum, there is no leader, although a read replica still names one', () => {
  const candidate = statusOf('b', { kv: NO_QUORUM }, ['c'], { leader: undefined });
  const builder = builderWith(statusOf('a', UNCHECKED, ['c'], { ...REPLICA, ballot: '1.b' }), candidate, failureOf('c'));
  expect(builder.build()?.view.groups[0]?.leader).toBeUndefined();
  expect(cardOfA(builder)).toEqual(['no leader', 'chosen 3', 'executed 3', 'no vote']);
});

test.each([
  ['a read replica', REPLICA, ['follows b', 'chosen 3', 'executed 3', 'no lag when polled', 'no vote']],
  ['a node that catches up', { ...REPLICA, catchingUp: 'it has started' }, ['follows b', 'chosen 3', 'executed 3', '! catching up']],
  [
    'a removed node',
    { ...REPLICA, applied: 1, members: ['b', 'c'], membersVersion: 1, noVoteDiagnosis: { code: 'REMOVED' } },
    ['removed', 'chosen 3', 'executed 1', 'no vote'],
  ],
  [
    'a removed node that still probes for a leader',
    { ...REPLICA, applied: 1, members: ['b', 'c'], membersVersion: 1, phase: 'probing', noVoteDiagnosis: { code: 'REMOVED' } },
    ['removed', 'chosen 3', 'executed 1', 'no vote'],
  ],
])('the card of %s', (_, fields, lines) => {
  const others = ['b', 'c'].map((node) => statusOf(node, { kv: SERVES }, [], { leader: 'b' }));
  expect(cardOfA(builderWith(statusOf('a', UNCHECKED, [], fields), ...others))).toEqual(lines);
});

test('members whose status is missing are named, and their links are not shown as connected', () => {
  const blocked = builderWith(statusOf('a'), failureOf('b'), failureOf('c'));
  const unlisted = builderWith(statusOf('a'));
  unlisted.onNodes({ self: 'a', others: {} });
  for (const seen of [blocked.build(), unlisted.build()] as LiveView[]) {
    expect(healthOf(seen)).toMatchObject({ isHealthy: false, title: '✗ no status from b and c ·' });
    expect(seen.findings[0]).toMatchObject({ code: 'NOT_CHECKED', nodes: ['b', 'c'] });
    expect([...linksIn(seen)].map(([key, { isUnknown }]) => `${key} ${isUnknown}`)).toEqual([
      'b→a true',
      'b→c true',
      'c→a true',
      'c→b true',
    ]);
  }
});

test('a hung node does not count for the quorum while another is down', () => {
  const hung = { node: 'b', answered: 0, problem: { code: 'NO_RESPONSE', message: 'it does not respond', portState: 'HUNG' as const } };
  const seen = builderWith(failureOf('c'), hung, statusOf('a', { kv: SERVES }, ['c'])).build() as LiveView;
  expect(healthOf(seen).headline).toContain('quorum unconfirmed');
  expect(seen.findings.map(({ code }) => code)).not.toContain('NOT_CHECKED');
});

test('a follower does not confirm the quorum of a leader that has lost it', () => {
  const [stale, cutOff] = [{ leader: 'c' }, { leader: undefined }];
  const others = ['b', 'c'].map((node) => statusOf(node, { kv: NO_QUORUM }, [], cutOff));
  expect(headlineOf(builderWith(statusOf('a', { kv: SERVES }, [], stale), ...others))).toContain('quorum unconfirmed');
});

test('a leader does not confirm a quorum of voters that report none', () => {
  const leader = statusOf('b', undefined, [], { leader: 'b' });
  const others = ['a', 'c'].map((node) => statusOf(node, { kv: NO_QUORUM }, [], { leader: undefined }));
  expect(headlineOf(builderWith(leader, ...others))).toContain('quorum unconfirmed');
});

test('a node that has lost its data does not count toward the quorum', () => {
  const headlineWith = (fields: object): string =>
    headlineOf(
      builderWith(
        statusOf('a', undefined, [], { leader: 'b' }),
        statusOf('b', undefined, [], { leader: 'b' }),
        statusOf('c', undefined, [], { leader: 'b', ...fields }),
      ),
    );
  expect(headlineWith({})).toContain('healthy');
  // Of the two voters, b and c, only b remains.
  expect(headlineWith({ noVoteDiagnosis: { code: 'DATA_REPLACED' } })).toContain('quorum unconfirmed');
});

test('a link that works in one direction is cut from the node that reports no connection', () => {
  const seen = builderWith(statusOf('a', { kv: SERVES }, ['c']), statusOf('b'), statusOf('c')).build() as LiveView;
  expect([...linksIn(seen)].map(([key, { isCut }]) => `${key} ${isCut}`)).toEqual(['a→c true']);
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
  expect(builder.sightings).toEqual([{ node: 'b', at: 'b:7300', time: 0, hasFailedSince: false }]);
  builder.onNodeMessage(failureOf('b'));
  expect(builder.sightings).toMatchObject([{ hasFailedSince: true }]);
  builder.onNodes({ self: 'a', others: { c: 'c:7300' } });
  expect(builder.sightings).toEqual([]);
});
