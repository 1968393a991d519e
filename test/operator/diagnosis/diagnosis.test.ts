import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { GroupStatus } from '@synod/core';
import { nodeVerdict } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
import { expect, onTestFinished, test } from 'vitest';
import { statusText } from '../../../packages/operator/src/command/status-text.js';
import { findingsOf, hasProblems } from '../../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../../packages/operator/src/status/status.js';
import { HANGS, NOTHING_LISTENS } from '../../../packages/operator/src/text/format.js';
import { CliError, EXIT } from '../../../packages/operator/src/view/cli-error.js';
import { viewOf } from '../../../packages/operator/src/view/cluster-view.js';
import { assertSingleCluster } from '../../../packages/operator/src/view/single-cluster.js';
import type { StatusResult } from '../../../packages/operator/src/view/status-result.js';
import { called } from '../command.js';

const NODES = ['a', 'b', 'c'];
const NO_TIMES = { count: 0, mean: 0 };
const counters: GroupStatus = { roles: ['acceptor'], leader: 'a', chosen: 7, applied: 7, members: NODES };

/** Returns the status of a healthy node, with changes. */
const answer = (node: string, changed: Partial<OperatorStatus> = {}, ahead = 0): StatusResult => ({
  place: { host: node, port: 7300, text: `${node}:7300` },
  clock: { least: ahead - 5, most: ahead + 5 },
  status: {
    node,
    version: '1.0.0',
    cluster: 'shop',
    state: 'running',
    groups: { counters },
    handled: 0,
    queue: 0,
    unsynced: 0,
    peers: Object.fromEntries(NODES.filter((other) => other !== node).map((other) => [other, 'connected'])),
    lag: 0,
    counters: {},
    time: 1_000_000,
    members: { list: NODES.map((each) => ({ node: each, roles: [], answers: true })), leaving: [] },
    lately: { seconds: 60, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 0 },
    warnings: [],
    ...changed,
  },
});

/** Returns the result for a node that does not respond. */
const silence = (node: string, why: string): StatusResult => ({
  place: { host: node, port: 7300, text: `${node}:7300` },
  problem: new CliError(EXIT.noResponse, `no response from ${node}:7300: ${why}`, 'NOBODY_ANSWERS', why === HANGS ? 'HUNG' : 'CLOSED'),
});

const foundIn = (...answers: readonly StatusResult[]) => findingsOf(viewOf(answers));

test('a refused skip is no finding, because its command has reported it', () => {
  const warnings = [{ event: 'skip ended', reason: 'slot 9 has only the commands 0 to 0', at: 990_000 }];
  expect(foundIn(answer('a', { warnings }), answer('b'), answer('c'))).toEqual([]);
});

test('a replica that has quarantined a slot is not reported as catching up', () => {
  const quarantined = { slot: 7, commands: 'add', executedBy: [] };
  const groups = { counters: { ...counters, catchingUp: 'it lacks 2 slots', quarantined } };
  expect(foundIn(answer('a'), answer('b', { groups }), answer('c')).map(({ code }) => code)).toEqual(['COMMAND_QUARANTINED']);
});

test.each(['replicas differ', 'repair ended'])('the warning "%s" is shown as a past event', (event) => {
  const warnings = [{ event, reason: 'new commands are refused. Start b', at: 990_000 }];
  expect(foundIn(answer('a', { warnings }), answer('b'), answer('c'))).toMatchObject([
    { weight: 'note', text: 'Past event, reported by a in the last minute: New commands are refused. Start b.' },
  ]);
});

test('a healthy cluster has no findings', () => {
  expect(foundIn(answer('a'), answer('b'), answer('c'))).toEqual([]);
});

test.each([
  ['nothing listens there', 'disconnected', 'AWAY'],
  [HANGS, 'connected', 'STANDS_STILL'],
] as const)('the lag of a silent node is not attributed to its capacity: %s', (why, c, code) => {
  const groups = { counters: { ...counters, chosen: 50_000, applied: 50_000, executed: { c: 7 } } };
  const [a, b] = [answer('a', { groups, peers: { b: 'connected', c } }), answer('b', { groups, peers: { a: 'connected', c } })];
  expect(foundIn(a, b, silence('c', why))).toMatchObject([{ code }]);
});

test('a long log is not blamed on a node that is up to date', () => {
  const [found] = foundIn(answer('a', { groups: { counters: { ...counters, unforgettableBytes: 3e9 } } }));
  expect(found?.text).toContain('until enough replicas have saved newer snapshots');
  expect(found?.advice).not.toContain('remove a');
});

test('nodes with a secret that still admit peers without one are a problem, which names those peers', () => {
  const found = foundIn(answer('a', { openAccess: { peers: ['web'] } }), answer('b', { openAccess: { peers: [] } }), answer('c'));
  expect(found).toMatchObject([{ code: 'PEERS_WITHOUT_SECRET', weight: 'may soon', nodes: ['a', 'b'] }]);
  expect(found[0]?.text).toContain('Connected without it: web.');
  expect(found[0]?.advice).toContain('restart a and b without SYNOD_INSECURE');
});

/** Returns the status of node a with further gauges. It has recently shed work of the given kinds. */
const loaded = (gauges: object, kinds: readonly string[] = [], changed: Partial<OperatorStatus> = {}): StatusResult => {
  const verdict = nodeVerdict({ state: 'running', watchesQuorum: true, hasReplica: true });
  const shedding = Object.fromEntries(kinds.map((kind) => [kind, ['counters']]));
  const lately = { seconds: 60, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 0, shedding };
  return answer('a', { groups: { counters: { ...counters, verdict, ...gauges } }, lately, ...changed });
};

test.each([
  [{ queueMs: 900, readQueueMs: 900 }, [], []],
  [{ queueMs: 1200, readQueueMs: 1200 }, [], ['OVERLOADED_COMMANDS: slow', 'OVERLOADED_READS: slow']],
  [{ queueMs: 3000, overloaded: 'execution' }, ['batches'], ['OVERLOADED_EXECUTION: work fails']],
  [{ queueMs: 20, overloaded: 'replication' }, ['batches'], ['OVERLOADED_REPLICATION: work fails']],
  [{ hasGroupBacklog: true, hasExecutionBacklog: true, catchingUp: 'it lacks 90 slots' }, [], ['OVERLOADED_EXECUTION: slow']],
  [{ hasExecutionBacklog: true, catchingUp: 'it lacks 90 slots' }, [], ['BEHIND: slow']],
  [{ readQueueMs: 20 }, ['reads', 'calls'], ['OVERLOADED_READS: work fails', 'OVERLOADED_ACTORS: work fails']],
])('the gauges %j and shed work %j are diagnosed as %j', (gauges, kinds, expected) => {
  expect(foundIn(loaded(gauges, kinds), answer('b'), answer('c')).map(({ code, weight }) => `${code}: ${weight}`)).toEqual(expected);
});

const watches = (changed: object = {}) => ({
  'synod:watches': { parked: 700, clients: 3, bytes: 5000, maxBytes: 9000, load: 0.12, ...changed },
});

test('a note counts the watches of all replicas, and gives the highest load', () => {
  const other = answer('b', { groups: { counters: { ...counters, ...watches({ parked: 50, load: 0.02 }) } } });
  expect(foundIn(loaded(watches()), other, answer('c'))).toMatchObject([
    { code: 'WATCHES', weight: 'note', text: 'Watches: a and b serve 750 watched reads of group counters, with up to 12% of a thread.' },
  ]);
});

test.each([
  ['time', { load: 0.24 }],
  ['memory', { bytes: 8900 }],
])('watches that have used up their %s are reported as slow', (resource, changed) => {
  expect(foundIn(loaded(watches(changed)), answer('b'), answer('c'))).toMatchObject([
    { code: 'OVERLOADED_WATCHES', weight: 'slow', nodes: ['a'], text: expect.stringContaining(`their share of ${resource}`) },
    { code: 'WATCHES' },
  ]);
});

test('a node that is cut off from a majority does not claim that the majority has stopped', () => {
  const verdict = nodeVerdict({ state: 'running', watchesQuorum: true, hasReplica: true, noQuorum: 'no node leads' });
  const a = answer('a', { groups: { counters: { ...counters, verdict } }, peers: { b: 'disconnected', c: 'disconnected' } });
  const timedOut = (node: string): StatusResult => ({ ...silence(node, ''), problem: new CliError(EXIT.noResponse, 'timed out') });
  expect(foundIn(a, timedOut('b'), timedOut('c'))[0]?.text).toBe(
    'Nothing can be decided in group counters, unless b and c still run behind a network partition. No node leads.',
  );
  expect(foundIn(a, silence('b', NOTHING_LISTENS), silence('c', NOTHING_LISTENS))[0]?.text).not.toContain('partition');
});

test('requests that wait or expire during an outage are no overload', () => {
  const verdict = nodeVerdict({ state: 'running', watchesQuorum: true, hasReplica: true, noQuorum: 'no node leads' });
  const found = foundIn(loaded({ verdict, queueMs: 4000, readQueueMs: 4000 }, ['batches']), answer('b'), answer('c'));
  expect(found).toMatchObject([{ code: 'SERVES_NOBODY', text: expect.stringContaining('As seen from a, no node leads') }]);
});

test('the delays of an overloaded cluster are not attributed to the network or the clocks, unless a connection is missing', () => {
  const warnings = [{ event: 'log time behind', reason: 'log time is 6 s behind', at: 999_000 }] as unknown as OperatorStatus['warnings'];
  const adviceWith = (gauges: object, changed = {}): string => {
    const leaderless = answer('b', { groups: { counters: { ...counters, obstacle: 'no node leads' } }, ...changed });
    return foundIn(loaded(gauges, [], { warnings }), leaderless, answer('c'))
      .map(({ advice }) => advice)
      .join();
  };
  expect(foundIn(loaded({}, ['calls'], { warnings })).map(({ code }) => code)).toEqual(['OVERLOADED_ACTORS', 'LOG_TIME_BEHIND']);
  expect(adviceWith({})).toMatch(/check the network.*clocks/);
  expect(adviceWith({ readQueueMs: 3000 })).not.toMatch(/network|clocks/);
  expect(adviceWith({ readQueueMs: 3000 }, { peers: { a: 'disconnected', c: 'connected' } })).toMatch(/Repair the network/);
});

/** Returns the status of a node with healthy durable actors, with changes. */
const withActors = (node: string, changed: object, versions = {}): StatusResult => {
  const durableActors = { actors: 1, messages: 0, timers: 0, deadLetters: 0, bytes: 0, storeVersion: 2, ...changed };
  return answer(node, { groups: { actors: { ...counters, ...versions, durableActors } } });
};

test.each([
  ['DEAD_LETTERS', { deadLetters: 1 }, true],
  ['ACTOR_STORE_FULL', { messages: 2, waitingForRoom: 2 }, true],
  ['ACTOR_STORE_FULL', { bytes: 9950, maxStoredBytes: 10_000 }, true],
  ['ACTOR_STORE_FULL', { bytes: 9950, maxStoredBytes: 10_000, waitingForRoom: 2 }, true],
  ['ACTOR_STORE_NEARLY_FULL', { bytes: 8000, maxStoredBytes: 10_000 }, true],
  ['IDEMPOTENCY_KEYS_FULL', { idempotencyBytes: 9701, maxIdempotencyBytes: 10_000 }, true],
  ['IDEMPOTENCY_KEYS_NEARLY_FULL', { idempotencyBytes: 8000, maxIdempotencyBytes: 10_000 }, true],
  ['INBOX_FULL', { largestInbox: 50, maxInboxMessages: 50 }, true],
  ['INBOX_NEARLY_FULL', { largestInbox: 40, maxInboxMessages: 50 }, true],
  ['DAMAGED_ACTOR_FILE', { damagedFiles: 1 }, true],
  ['STUCK_TURNS', { stuckTurns: 1, longestTurnMs: 20_000 }, true],
  ['GROWING_BACKLOG', { messages: 5000, backlogGrowth: 100 }, true],
  ['LARGE_BACKLOG', { messages: 5000 }, false],
  ['FAILING_MESSAGES', { messages: 1, failingMessages: 1 }, false],
])('durable actors raise the finding %s', (code, changed, isProblem) => {
  const findings = foundIn(withActors('a', changed), withActors('b', {}), withActors('c', {}));
  expect(findings).toMatchObject([{ code, groups: ['actors'] }]);
  expect(hasProblems(findings)).toBe(isProblem);
});

test('a budget of durable actors is reported from 80% of the smallest limit among the nodes', () => {
  const withLimits = (...limits: number[]) =>
    foundIn(...NODES.map((node, i) => withActors(node, { idempotencyBytes: 790_000, maxIdempotencyBytes: limits[i] })));
  expect(withLimits(2e6, 1e6, 2e6)).toEqual([]);
  expect(withLimits(2e6, 9e5, 2e6)).toMatchObject([{ weight: 'may soon', text: expect.stringContaining('87% of maxIdempotencyBytes') }]);
});

test('memory is reported from 80% of its budget', () => {
  const using = (node: string, usedBytes: number) => answer(node, { memory: { isFull: false, usedBytes, limitBytes: 1e9 } });
  expect(foundIn(using('a', 7.9e8), using('b', 8e8), answer('c'))).toMatchObject([
    { code: 'MEMORY_NEARLY_FULL', nodes: ['b'], text: expect.stringContaining('at its last full garbage collection') },
  ]);
});

test.each([8e8, 2e9])('a witness that uses %d of 1e9 bytes is reported, and not advised to delete data', (usedBytes) => {
  const groups = { counters: { roles: ['acceptor'], chosen: 7, truncatedBelow: 3, members: NODES } };
  const witness = answer('c', { groups, memory: { isFull: usedBytes > 1e9, usedBytes, limitBytes: 1e9 } });
  expect(foundIn(answer('a'), answer('b'), witness)).toMatchObject([
    { code: 'MEMORY_NEARLY_FULL', nodes: ['c'], advice: expect.stringMatching(/^Start the replicas that are down/) },
  ]);
});

test('an actor store of version 1 is explained once', () => {
  const upgraded = (node: string) => withActors(node, { storeVersion: 1 }, { version: 1, newestVersion: 2 });
  expect(foundIn(upgraded('a'), upgraded('b'), upgraded('c'))).toMatchObject([
    { code: 'OLDER_PROGRAMS', weight: 'note', text: expect.stringContaining('has not switched to version 2') },
  ]);
});

test('a command that is quarantined because it throws comes with the way out', () => {
  const quarantined = { slot: 7, commands: 'withdraw(100)', threw: 'Error: insufficient funds.', executedBy: [] };
  const groups = { counters: { ...counters, quarantined, health: { state: 'quarantined' } } as GroupStatus };
  const finding = foundIn(...NODES.map((node) => answer(node, { groups }))).find(({ code }) => code === 'COMMAND_QUARANTINED');
  expect(finding?.advice).toMatch(/"synod skip 7 --group counters" cancels only .* previous program.* log format 10/);
});

test.each<[string, readonly StatusResult[], string]>([
  ['a wrong clock', [answer('a'), answer('b'), answer('c', {}, 9000)], 'The clock of c is 9.0 s ahead of the other clocks.'],
  ['different versions', [answer('a'), answer('b', { version: '1.1.0' })], 'The nodes run different versions: a 1.0.0, b 1.1.0.'],
  [
    'programs that do not know the next version of the state machine',
    [
      answer('a', { groups: { ledger: { roles: [], leader: 'a', version: 1, newestVersion: 2 } } }),
      answer('b', { groups: { ledger: { roles: [], leader: 'a', version: 1, newestVersion: 1 } } }),
    ],
    'Version 2 of the state machine of group ledger is not active yet: the program of b does not support it.',
  ],
  [
    'refused messages',
    [answer('a', { refusal: 'a frame of another cluster' })],
    'In the last 10 s, node a refused a message from another node: a frame of another cluster.',
  ],
  [
    'an expiring certificate',
    [answer('a', { certificates: [{ name: 'tls.cert', from: 0, until: 1, warning: 'node a has a certificate, tls.cert, that ran out' }] })],
    'Node a has a certificate, tls.cert, that ran out.',
  ],
  [
    'a node that lacks few entries but many bytes',
    [
      answer('a'),
      answer('b', { groups: { counters: { ...counters, applied: 5, catchingUp: 'it is fetching the state of a, and has 3 MB of it' } } }),
    ],
    'Node b is catching up in group counters: it is fetching the state of a, and has 3 MB of it.',
  ],
  ['low disk space', [answer('a', { freeBytes: 80e6 })], 'Free space is low on the disk of a (80 MB left).'],
  ['a full disk', [answer('a', { freeBytes: 0 })], 'The disk of a is full. Once the space reserved for its log is used up, a stops voting'],
  [
    'a clock that is days off',
    [answer('a'), answer('b'), answer('c', {}, 3 * 86_400_000)],
    'The clock of c is 3 days ahead of the other clocks',
  ],
  [
    'event-loop lag',
    [answer('b', { lately: { seconds: 60, syncs: NO_TIMES, lag: { count: 200, mean: 450 }, leaderChanges: 0 } })],
    'Node b has an average event-loop lag of 450 ms',
  ],
  [
    'a drop that may be over',
    [answer('a', { time: 1000, warnings: [{ event: 'transport', status: 'dropped', reason: 'cannot send to c: queue full', at: 1 }] })],
    'a, in the last minute: Cannot send to c: queue full.',
  ],
  [
    'frequent elections',
    [answer('b', { lately: { seconds: 60, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 9 } })],
    'Node b has learned of a new leader 9 times within 60 s',
  ],
  [
    'a node that the leader reports as far behind',
    [answer('a', { groups: { counters: { ...counters, chosen: 50_000, applied: 50_000, executed: { a: 50_000, b: 20_000 } } } })],
    'Node b is up to 30,000 entries behind in group counters',
  ],
  [
    'a long log',
    [answer('a', { groups: { counters: { ...counters, unforgettableBytes: 3e9 } } })],
    '3.0 GB of the log of group counters must be kept',
  ],
  [
    'a broker that is gone',
    [answer('a', { warnings: [{ event: 'transport', status: 'unreachable', reason: 'no NATS server answers at n1:4222', at: 999_000 }] })],
    'a: No NATS server answers at n1:4222.',
  ],
])('%s is explained', (_, answers, text) => {
  expect(foundIn(...answers).map((finding) => finding.text)).toEqual([expect.stringContaining(text)]);
});

test('a node that replaces itself is reported only until it votes', () => {
  const warnings = ['joins', 'cannot join yet'].map((event) => ({ event, reason: `the reason for ${event}`, at: 999_000 }));
  const codesWith = (group: GroupStatus) =>
    foundIn(answer('a'), answer('b', { warnings, groups: { counters: group } }), answer('c')).map(({ code }) => code);
  expect(codesWith({ ...counters, noVote: 'the cluster has other data on record for it' })).toEqual([
    'NO_VOTE',
    'JOINS',
    'CANNOT_JOIN_YET',
  ]);
  expect(codesWith(counters)).toEqual([]);
});

test('a difference between two clocks is reported once, without blaming either', () => {
  const warnings = [{ event: 'clock off', reason: 'the clock of node a is 9 s behind those of the others; set it', at: 999_000 }];
  const two = foundIn(answer('a', { warnings }), answer('b', {}, 9000), silence('c', HANGS)).filter(({ code }) => code.startsWith('CLOCK'));
  expect(two.map(({ text, nodes }) => [text.split('.')[0], nodes])).toEqual([['The clocks of a and b are 9', ['a', 'b']]]);
  expect(two[0]?.advice).toMatch(/^Compare the clocks with a reliable time source/);
  expect(foundIn(answer('a', { warnings })).map(({ code }) => code)).toContain('CLOCK_OFF');
});

test('log time that is behind is reported with the command that resynchronizes it', () => {
  const reason = 'log time is 90 s behind the clocks; if you cannot wait, call node.resyncLogTime() at the leader';
  const [finding] = foundIn(answer('a', { warnings: [{ event: 'log time behind', reason, at: 1 }] }), answer('b'), answer('c'));
  expect(finding).toMatchObject({
    code: 'LOG_TIME_BEHIND',
    text: 'a: Log time is 90 s behind the clocks; if you cannot wait, run "synod clocks resync".',
    advice: expect.stringContaining('"synod clocks resync"'),
  });
});

test('log time that is far behind is one problem, whether or not the leader has noticed it', () => {
  const warning = { event: 'log time behind', reason: 'log time is 28800 s behind the clocks', at: 1 };
  const foundWith = (lagMs: number, warnings: OperatorStatus['warnings'] = []) =>
    foundIn(answer('a', { groups: { counters: { ...counters, logTime: 5, logTimeAhead: -lagMs } }, warnings }), answer('b'), answer('c'));
  for (const findings of [foundWith(8 * 3_600_000), foundWith(8 * 3_600_000, [warning])]) {
    expect(hasProblems(findings)).toBe(true);
    expect(findings).toMatchObject([
      {
        code: 'LOG_TIME_BEHIND',
        text: expect.stringMatching(/^Log time is 8 h.*counters/),
        advice: expect.stringContaining('clocks resync'),
      },
    ]);
  }
  expect(foundWith(30_000)).toEqual([]);
});

test('a refusal at the limit of clients points to that limit', () => {
  const warning = {
    event: 'transport',
    status: 'refused',
    reason: 'a client',
    diagnosis: { code: 'TOO_MANY_CLIENTS' as const },
    at: 998_000,
  };
  expect(foundIn(answer('a', { warnings: [warning] }))).toMatchObject([{ advice: expect.stringContaining('raise maxConnections') }]);
});

test('a refusal is reported while it recurs, and points to the certificates if one has expired', () => {
  const refused = (ago: number) => ({
    warnings: [{ event: 'transport', status: 'refused', reason: 'from 10.0.0.2: it ended the connection', at: 1_000_000 - ago }],
  });
  expect(foundIn(answer('a', refused(20_000)))).toEqual([]);
  const adviceTo = (...answers: readonly StatusResult[]) => foundIn(...answers).find(({ code }) => code === 'REFUSED')?.advice;
  expect(adviceTo(answer('a', refused(2_000)), answer('b'))).toMatch(/^Another program connects to that port/);
  const certificates = [{ name: 'tls.cert', from: 0, until: 1, warning: 'node b has a certificate, tls.cert, that ran out' }];
  expect(adviceTo(answer('a', refused(2_000)), answer('b', { certificates }))).toMatch(/^Check the certificates of both ends/);
});

test('for a node that was started twice, the advice is to stop the second process, not to repair the network', () => {
  const reason = 'node b is already running at 10.0.0.2:7101, so this duplicate is refused';
  const diagnosis = { code: 'DUPLICATE_NODE', node: 'b', at: '10.0.0.2:7101' } as const;
  const refused = (way: string, ago = 2_000) => ({
    warnings: [{ event: 'transport', status: 'refused', reason: `${way}: ${reason}`, diagnosis, at: 1_000_000 - ago }],
  });
  const groups = { counters: { roles: [], obstacle: 'waiting for a and c' } };
  const copy = answer('b', { ...refused('by a'), groups });
  const [finding, ...others] = foundIn(answer('a', refused('from 10.0.0.9')), copy, answer('c', refused('from 10.0.0.9')));
  expect(others).toEqual([]);
  expect(finding).toMatchObject({
    code: 'DUPLICATE_NODE',
    text: 'Two nodes run under the name b. a and c accept the one at 10.0.0.2:7101, and refuse the duplicate.',
    advice: expect.stringMatching(/^Stop the duplicate; the node at 10\.0\.0\.2:7101 is not affected/),
  });
  expect(foundIn(copy).find(({ code }) => code === 'DUPLICATE_NODE')?.text).toContain('The other nodes accept the one at 10.0.0.2:7101');
  expect(foundIn(answer('a', refused('from 10.0.0.9', 20_000)), answer('c'))).toEqual([]);
});

test.each([
  [{}, /^No node reports a lost connection.*SYNOD_PEERS/],
  [{ peers: { a: 'disconnected', b: 'connected' } } as const, /^Repair the network between c /],
  [{ refusal: 'a message from a for a group with other shared options' }, /^Give c the same .* maxFrameBytes/],
])('the advice for a node without a quorum depends on its connections, and on whether it refuses messages: %o', (changed, advice) => {
  const groups = { counters: { roles: [], obstacle: 'waiting for a and b' } };
  const findings = foundIn(answer('a'), answer('b'), answer('c', { ...changed, groups }));
  expect(findings.find(({ code }) => code === 'SERVES_NOBODY')?.advice).toMatch(advice);
});

test.each([
  ['d', 0, true],
  ['d', 1, false],
  ['c', 0, false],
])(
  'node %s waits to found a group that serves after %i membership changes, so its initial nodes differ: %s',
  (node, membersVersion, differ) => {
    const waiting: GroupStatus = { roles: [], obstacle: 'waiting for a', obstacleDiagnosis: { code: 'AWAITING_BOOTSTRAP', nodes: ['a'] } };
    const findings = foundIn(loaded({ membersVersion }), answer('b'), answer(node, { groups: { counters: waiting } }));
    expect(findings.find(({ code }) => code === 'SERVES_NOBODY')?.advice).toMatch(
      differ ? /SYNOD_ADDRESS.*synod members add/ : /^No node reports a lost connection/,
    );
  },
);

test('refused messages are reported once', () => {
  const refusal = 'a frame of another cluster';
  const warnings = [{ event: 'frame refused', reason: `cluster: ${refusal}`, at: 999_000 }];
  expect(foundIn(answer('a', { refusal, warnings })).map(({ code }) => code)).toEqual(['FRAMES_REFUSED']);
  expect(foundIn(answer('a', { warnings })).map(({ code }) => code)).toEqual(['FRAME_REFUSED']);
});

test('a node that restarted on an empty disk is not given as the reason why others need their former data', () => {
  const refusal = 'node c does not know to which cluster it belongs, since it is new, or because of lost data, and waits';
  const obstacle = `no node leads; not connected to b (no response from b:7101); in the last 10 s, this node refused a frame: ${refusal}`;
  const [finding] = foundIn(
    answer('a', { groups: { counters: { roles: ['acceptor'], obstacle, members: NODES } }, peers: { b: 'disconnected', c: 'connected' } }),
    silence('b', NOTHING_LISTENS),
  );
  expect(finding).toMatchObject({ code: 'NO_LEADER', step: 'START_NODES', advice: expect.stringMatching(/^Start b, or/) });
});

test('a node that has resumed after a suspension is reported as neither overloaded nor slow on disk', () => {
  const lag = { count: 90, mean: 130 + 12_000 / 90, atMost: 12_000 };
  const syncs = { count: 30, mean: 2 + 2_500 / 30, atMost: 2_500 };
  const warnings = [1, 2].map((at) => ({ event: 'transport', status: 'dropped', reason: 'connection lost', at: 999_000 + at }));
  const found = foundIn(answer('c', { lately: { seconds: 60, syncs, lag, leaderChanges: 0 }, warnings }));
  expect(found.map(({ text }) => text)).toEqual(['c, in the last minute: Connection lost.']);
});

test('different states at the same log position are reported, but not nodes that lag or run another version', () => {
  const holding = (node: string, version: string, ...digests: readonly (readonly [number, string])[]): StatusResult =>
    answer(node, { version, groups: { counters: { ...counters, digests: digests.map(([at, digest]) => ({ at, digest })) } } });
  const [b, c] = [holding('b', '1.0.0', [1024, 'x'], [1100, 'z']), holding('c', '1.0.0', [1024, 'x'], [1090, 'y'])];
  expect(foundIn(holding('a', '1.0.0', [1024, 'x'], [1080, 'w']), b, c)).toEqual([]);
  expect(foundIn(holding('a', '2.0.0', [1024, 'other']), b, c).map(({ code }) => code)).toEqual(['SEVERAL_VERSIONS']);
  const [finding] = foundIn(holding('a', '1.0.0', [1024, 'other'], [1080, 'w']), b, c);
  expect(finding).toMatchObject({ code: 'REPLICAS_DIFFER', nodes: ['a'], groups: ['counters'] });
  expect(finding?.text).toMatch(/^The state of a differs from that of b and c in group counters/);
  expect(finding?.advice).toMatch(/^Take a backup now, before any node is stopped or restarted.*"synod members replace a"/);
  // With two differing nodes the correct one is unknown, and a wiped node copies the state of whichever node it asks.
  const [undecided] = foundIn(holding('a', '1.0.0', [1080, 'w']), b, holding('c', '1.0.0', [1100, 'y']));
  expect(undecided).toMatchObject({
    code: 'REPLICAS_DIFFER',
    nodes: ['c', 'b'],
    advice: expect.stringContaining('do not empty any directory'),
  });
  expect(undecided?.advice).not.toContain('members replace');
});

test('different database engine versions are reported', () => {
  const by = (node: string, engine?: string): StatusResult => answer(node, { groups: { counters: { ...counters, engine } } });
  expect(foundIn(by('a', 'SQLite 3.50.0'), by('b', 'SQLite 3.50.0'), by('c'))).toEqual([]);
  const [finding, ...others] = foundIn(by('a', 'SQLite 3.50.0'), by('b', 'SQLite 3.53.1'), by('c', 'SQLite 3.50.0'));
  expect(others).toEqual([]);
  expect(finding).toMatchObject({ code: 'SEVERAL_ENGINES', weight: 'note', groups: ['counters'] });
  expect(finding?.text).toContain('a and c with SQLite 3.50.0, b with SQLite 3.53.1');
});

test('a node that has just resumed, and that others still miss, is not reported as a network partition', () => {
  const lately = { seconds: 60, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 0, stoodStill: 12_000 };
  const away = { a: 'connected', b: 'connected', c: 'disconnected' } as const;
  const found = foundIn(answer('a', { peers: away }), answer('b', { peers: away }), answer('c', { lately }));
  expect(found.map(({ code, weight, text }) => [code, weight, text])).toEqual([
    ['STOOD_STILL', 'note', 'Node c was stalled for at least 12.0 s, has just resumed, and is reconnecting.'],
  ]);
});

test('messages lost with a connection are reported only while the connection is down', () => {
  const reason = 'cannot send to c: connection lost';
  const warnings = [
    { event: 'transport', status: 'dropped', node: 'c', reason, diagnosis: { code: 'CONNECTION_LOST' } as const, at: 999_000 },
  ];
  expect(foundIn(answer('a', { warnings }), answer('b'), answer('c'))).toEqual([]);
  const peers = { b: 'connected', c: 'disconnected' } as const;
  expect(foundIn(answer('a', { warnings, peers }), answer('b'), answer('c')).map(({ code }) => code)).toContain('DROPPED');
  const lately = { seconds: 60, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 0, justStarted: true } as const;
  expect(foundIn(answer('a', { warnings, peers }), answer('b'), answer('c', { lately })).map(({ code }) => code)).not.toContain('DROPPED');
});

test('nodes that wait to switch a legacy log are reported as that, and not as a lost quorum', () => {
  const legacyLogWait = { groups: ['counters'], formats: [10], nodes: ['c'], reason: 'waiting for c', advice: 'Start every member' };
  const waiting = { legacyLogWait, notReady: 'waiting for c', groups: { counters: { roles: ['acceptor'], obstacle: 'waiting for c' } } };
  const view = viewOf([answer('a', waiting), answer('b', waiting)]);
  const findings = findingsOf(view);
  expect(findings).toMatchObject([{ code: 'LEGACY_LOG_FORMAT', nodes: ['a', 'b'], advice: 'Start every member.' }]);
  const text = statusText(view, findings).join('\n');
  expect(text).toMatch(/counters .* unavailable \(waits to switch the log format\)/);
  expect(text).not.toContain('no quorum');
});

test('nodes of a release before 0.14 are named, with the ways to upgrade them', () => {
  const found = foundIn(answer('a'), answer('b', { version: '0.13.0+20261222T1430.ab12cd3' }), answer('c', { version: '0.9.0' }));
  expect(found).toMatchObject([
    { code: 'UNSUPPORTED_VERSION', nodes: ['b', 'c'], advice: expect.stringContaining('to 0.14 first, or stop all') },
  ]);
});

test('different builds of one version are reported, and the older ones are named if their commit times are known', () => {
  const adviceOn = (...versions: readonly string[]) =>
    foundIn(...versions.map((version, i) => answer('abc'.charAt(i), { version }))).map(({ advice }) => advice);
  const [old, newer] = ['0.14.0+20261222T1430.ab12cd3', '0.14.0+20270105T0900.9f9f9f9'];
  expect(adviceOn(newer, old, newer)).toEqual([expect.stringContaining('Upgrade b, which is older, to the newest')]);
  expect(adviceOn(newer, '0.15.0+20261229T0900.1a1a1a1')).toEqual([expect.stringContaining('Upgrade a, which is older, to the newest')]);
  expect(adviceOn('0.14.0', newer, '0.14.0')).toEqual([expect.stringContaining('Upgrade a and c, which are older, to the newest')]);
  // A build without a commit time.
  expect(adviceOn(newer, '0.14.0+ab12cd3')).toEqual([expect.stringContaining('"synod --version" prints the version of an installation')]);
  expect(adviceOn(old, '0.14.0+ab12cd3', old)).toEqual([]);
});

test('a node on another transport is reported as the cause, without its consequences', () => {
  const why = 'it does not speak synod-tcp/2: another program is there, or a node with another transport';
  const refused = (reason: string) => [{ event: 'transport', status: 'refused', reason, at: 999_000 }];
  const among = (of: readonly [string, string, string]) => {
    const without = {
      peers: { a: 'connected', b: 'connected', c: 'disconnected' },
      whyDisconnected: { c: why },
      warnings: refused(why),
    } as const;
    return foundIn(
      answer('a', { ...without, transport: of[0] }),
      answer('b', { ...without, transport: of[1] }),
      answer('c', {
        peers: { a: 'disconnected', b: 'disconnected' },
        warnings: refused('by b: it closes the connection'),
        transport: of[2],
      }),
    );
  };
  const found = among(['TCP', 'TCP', 'ZeroMQ']);
  expect(found.map(({ code, nodes }) => [code, nodes])).toEqual([['SEVERAL_TRANSPORTS', ['c']]]);
  expect(found[0]?.text).toContain('a and b TCP, c ZeroMQ');
  expect(found[0]?.advice).toMatch(/^Start c with TCP/);
  expect(among(['TCP with TLS', 'TCP with TLS', 'TCP'])[0]?.text).toContain('If one node encrypts, all must');
  expect(among(['TCP', 'TCP', 'TCP']).map(({ code }) => code)).toContain('CUT_OFF');
});

test('a transport swap is a note, unless a step is too early or the new transport fails', () => {
  const swap = { step: 1, from: 'TCP', to: 'NATS', membersOnlyOnOld: ['c'], clientsOnOld: ['shop'] } as const;
  const among = (changes: object) =>
    foundIn(
      answer('a', { transport: 'NATS', transportSwap: { ...swap, step: 2, ...changes } }),
      answer('b', { transport: 'TCP', transportSwap: swap }),
      answer('c', { transport: 'TCP' }),
    );
  expect(among({})).toMatchObject([
    {
      weight: 'note',
      text: expect.stringMatching(/a is at step 2 .*b is at step 1 .*c is only on TCP/),
      advice: 'Next: restart c at step 1, one at a time.',
    },
  ]);
  expect(among({ waiting: 'c is behind' })[0]).toMatchObject({ code: 'SWAP_STEP_TOO_EARLY', nodes: ['a'] });
  expect(among({ membersOnlyOnOld: ['b', 'c'] })[0]?.text).toBe('Node a reaches b over TCP, but not over NATS.');
});

test('the note on an automatic swap names the members, then the clients, and then the variable to unset', () => {
  const on = (from: string, to: string, more = {}) => ({
    transport: to,
    transportSwap: { step: 2 as const, isAutomatic: true, from, to, membersOnlyOnOld: [], clientsOnOld: [], ...more },
  });
  const swapped = on('NATS', 'ZeroMQ');
  const adviceWith = (b: object, a = swapped) => foundIn(answer('b', b), answer('a', a), answer('c', swapped)).map(({ advice }) => advice);
  for (const earlier of [{ transport: 'NATS' }, on('TCP', 'NATS')])
    expect(adviceWith(earlier, on('NATS', 'ZeroMQ', { membersOnlyOnOld: ['b'] }))).toEqual([
      'Next: restart b with the settings that swap NATS for ZeroMQ, one at a time.',
    ]);
  expect(adviceWith(on('NATS', 'ZeroMQ', { clientsOnOld: ['web'] }))).toEqual([expect.stringMatching(/restart these clients.*: web/)]);
  for (const b of [swapped, { transport: 'ZeroMQ' }])
    expect(adviceWith(b)).toEqual([expect.stringContaining('unset SYNOD_TRANSPORT_FROM')]);
});

test('a message that fits in no frame is a problem', () => {
  const found = foundIn(answer('a', { oversizedMessage: 'raise maxFrameBytes' }), answer('b', {}), answer('c', {}));
  expect(found).toMatchObject([{ code: 'MESSAGE_TOO_LARGE', text: expect.stringContaining('maxFrameBytes') }]);
});

test('the only advice about a removed node is to omit its address', () => {
  const reason = 'cannot send to c: connection lost';
  const left = {
    warnings: [{ event: 'transport', status: 'dropped', node: 'c', reason, diagnosis: { code: 'CONNECTION_LOST' } as const, at: 999_000 }],
    members: { list: ['a', 'b'].map((node) => ({ node, roles: [], answers: true })), leaving: [] },
    peers: {},
  };
  const found = foundIn(answer('a', left), answer('b', left), silence('c', NOTHING_LISTENS));
  expect(found.map(({ code, advice }) => [code, advice])).toEqual([
    ['NOBODY_ANSWERS', expect.stringContaining('Omit that address if its node was removed')],
  ]);
});

test('nodes that are down for the same reason share one sentence, and there is no advice to start a node whose address another node uses', () => {
  const missing = (why: (node: string) => string, diagnose: (at: string) => ConnectionDiagnosis) => {
    const groups = { counters: { roles: ['acceptor'], members: NODES, obstacle: 'no node leads' } };
    const peers = { b: 'disconnected', c: 'disconnected' } as const;
    const disconnectDiagnoses = { b: diagnose('b:7101'), c: diagnose('c:7101') };
    const a = answer('a', { peers, groups, whyDisconnected: { b: why('b'), c: why('c') }, disconnectDiagnoses });
    return foundIn(a, silence('b', NOTHING_LISTENS), silence('c', NOTHING_LISTENS)).map(({ code, text, advice }) => [code, text, advice]);
  };
  expect(
    missing(
      (node) => `no response from ${node}:7101`,
      (at) => ({ code: 'NO_RESPONSE', at }),
    ),
  ).toEqual([
    ['NO_LEADER', expect.anything(), expect.stringMatching(/^Start b and c, or/)],
    ['AWAY', 'Nodes b and c do not answer a: no response from b:7101 and c:7101.', expect.stringMatching(/^Start them/)],
  ]);
  expect(
    missing(
      () => 'it is of another cluster',
      () => ({ code: 'OTHER_CLUSTER' }),
    ),
  ).toEqual([
    [
      'NO_LEADER',
      expect.anything(),
      expect.stringMatching(/^See below why b and c cannot be reached, although the address accepts connections/),
    ],
    ['AWAY', expect.anything(), expect.stringMatching(/^A node of another cluster runs at that address\. Correct the address/)],
  ]);
  expect(
    missing(
      (node) => `no trust between this node and ${node}:7101`,
      () => ({ code: 'TLS_UNTRUSTED' }),
    )[1],
  ).toEqual(['AWAY', expect.anything(), expect.stringMatching(/^Check the certificates/)]);
});

test('a replica that is being repaired is reported with its own reason, and as an outage only if no other replica may be serving', () => {
  const health = { state: 'repairing', cause: 'outvoted', reason: 'b and c have another state' } as const;
  const verdict = nodeVerdict({ state: 'running', watchesQuorum: true, hasReplica: true, health });
  const repairing = answer('a', { groups: { counters: { ...counters, health, verdict } } });
  expect(foundIn(repairing, answer('b'), answer('c'))).toMatchObject([
    {
      code: 'REPLICA_REPAIRING',
      weight: 'may soon',
      text: expect.stringMatching(
        /^Node a cannot serve requests in group counters, although other nodes last reported that they can\..*b and c have another state/,
      ),
    },
  ]);
  // The nodes that were not queried may be serving.
  expect(foundIn(repairing)).toMatchObject([{ weight: 'may soon' }]);
  expect(statusText(viewOf([repairing]), []).join('\n')).toContain('unavailable at a (replica repairing)');
  expect(foundIn(repairing, silence('b', NOTHING_LISTENS), silence('c', NOTHING_LISTENS))[0]).toMatchObject({ weight: 'nothing commits' });
});

/** Returns the status of a voter, or of a read replica, that has noticed no outage and has no connection to the nodes `down`. */
const unaware = (
  node: string,
  isVoter: boolean,
  down: readonly string[],
  leader?: string,
  longLost: readonly string[] = [],
): StatusResult =>
  answer(node, {
    groups: {
      counters: {
        roles: [],
        members: NODES,
        ...(leader && { leader }),
        verdict: nodeVerdict({ state: 'running', watchesQuorum: isVoter, hasReplica: true }),
      },
    },
    peers: Object.fromEntries(
      NODES.filter((each) => each !== node).map((each) => [each, down.includes(each) ? 'disconnected' : 'connected']),
    ),
    members: { list: NODES.map((each) => ({ node: each, roles: ['acceptor'], answers: true })), leaving: [] },
    time: 60_000,
    events: down.map((each) => ({ event: 'transport', status: 'disconnected', node: each, time: longLost.includes(each) ? 0 : 59_900 })),
  });
const withoutEvents = (result: StatusResult): StatusResult =>
  'status' in result ? { ...result, status: { ...result.status, events: [] } } : result;
const leaderlessB = answer('b', { groups: { counters: { roles: ['acceptor'], obstacle: 'no node leads' } } });

test.each([
  ['a read replica follows a leader', [unaware('a', false, [], 'b'), unaware('b', true, [], 'b')], 'yes', 'serves'],
  ['a read replica outlives the quorum', [unaware('a', false, ['c'], 'c'), leaderlessB], 'no quorum', 'unavailable (no quorum)'],
  ['a read replica is cut off', [unaware('a', false, ['b', 'c'], 'b'), unaware('b', true, ['a'], 'b')], 'unconfirmed', 'serves'],
  ['the leader loses one follower', [unaware('a', true, ['c'], 'a')], 'yes', 'serves'],
  ['the leader has just lost both followers', [unaware('a', true, ['b', 'c'], 'a')], 'unconfirmed', 'quorum unconfirmed'],
  ['the leader has long led without a majority', [unaware('a', true, ['b', 'c'], 'a', ['b', 'c'])], 'yes', 'serves'],
  [
    'the events of the lost followers were evicted',
    [withoutEvents(unaware('a', true, ['b', 'c'], 'a'))],
    'unconfirmed',
    'quorum unconfirmed',
  ],
  ['the leader has just lost its last follower', [unaware('a', true, ['b', 'c'], 'a', ['b'])], 'unconfirmed', 'quorum unconfirmed'],
  [
    'the followers have just lost the leader',
    ['a', 'b'].map((node) => unaware(node, true, ['c'], 'c')),
    'unconfirmed',
    'quorum unconfirmed',
  ],
  ['a leaderless group loses a minority', [unaware('a', true, ['c'])], 'yes', 'serves'],
  ['a leaderless group loses its majority', [unaware('a', true, ['b', 'c'])], 'unconfirmed', 'quorum unconfirmed'],
  ['all nodes of a leaderless group are cut off', NODES.map((node) => unaware(node, true, NODES)), 'unconfirmed', 'quorum unconfirmed'],
  [
    'the majority of a leaderless group hangs',
    [unaware('a', true, []), silence('b', HANGS), silence('c', HANGS)],
    'unconfirmed',
    'quorum unconfirmed',
  ],
])('the status claims no more than the cluster confirms if %s', (_, answers, ready, state) => {
  const rows = statusText(viewOf(answers), []).map((line) => line.split(/ {2,}/));
  expect([rows[1]?.[2], rows.find(([name]) => name === 'counters')?.[3]]).toEqual([ready, state]);
});

test('findings that block commands come first', () => {
  const groups = { counters: { roles: ['acceptor'], obstacle: 'no node leads' } };
  const found = foundIn(answer('a', { groups, version: '2.0.0', freeBytes: 1 }), answer('b', { groups }));
  expect(found.map(({ code }) => code)).toEqual(['NO_LEADER', 'LITTLE_ROOM', 'SEVERAL_VERSIONS']);
});

test('a thousand groups are summarized, and the unavailable ones are named', () => {
  const groups = Object.fromEntries(
    Array.from({ length: 1000 }, (_, i): [string, GroupStatus] => [
      `g${String(i).padStart(3, '0')}`,
      i < 2 ? { roles: [], obstacle: 'no node leads' } : counters,
    ]),
  );
  const view = viewOf(NODES.map((node) => answer(node, { groups })));
  const lines = statusText(view, findingsOf(view));
  expect(lines).toEqual(expect.arrayContaining(['1000 groups; 998 serve', 'groups g000 and g001: unavailable (no quorum)']));
  expect(lines.length).toBeLessThan(12);
});

test('if a majority lost its data, the node that still has data is trusted, and replacing nodes is not advised', () => {
  const without = (code: 'AWAITING_BOOTSTRAP' | 'VOTERS_LOST_DATA', nodes: string[], obstacle: string): GroupStatus => ({
    roles: ['acceptor'],
    obstacle,
    obstacleDiagnosis: { code, nodes },
    members: NODES,
  });
  const first = without(
    'AWAITING_BOOTSTRAP',
    ['c'],
    'waiting for c, which has never been here with this group: the first start needs every voting node once (a, b, c)',
  );
  const known = without(
    'VOTERS_LOST_DATA',
    ['a', 'b'],
    '1 of 3 voting nodes can vote, and 2 are needed; a and b may not vote, because of lost data',
  );
  const [finding] = foundIn(
    answer('a', { groups: { counters: first } }),
    answer('b', { groups: { counters: first } }),
    answer('c', { groups: { counters: known } }),
  );
  expect(finding).toMatchObject({
    text: expect.stringContaining('because of lost data'),
    advice: expect.stringMatching(/^Restore the previous data.*permanently lost.*SYNOD_RESTORE.*"synod recover"/),
  });
});

/** Returns the status of a node with these members, at consecutive ports from `first`. */
const member = (node: string, first: number): StatusResult =>
  answer(node, {
    members: { list: NODES.map((each, i) => ({ node: each, at: `10.0.0.1:${first + i}`, roles: [], answers: true })), leaving: [] },
  });

test('nodes of different clusters are never merged, and are listed by cluster', () => {
  const [a, b, c] = [answer('a'), answer('b', { cluster: 'test' }), answer('c')];
  expect(() => assertSingleCluster([a, b, c])).toThrow(
    /^these nodes belong to 2 different clusters; query one at a time:\n {2}--at a:7300,c:7300 {3}cluster "shop", a, c\n {2}--at b:7300 {3}cluster "test", b\nIf they belong/,
  );
  expect(() => assertSingleCluster([member('a', 7101), member('b', 7201)])).toThrow(/ 2 different clusters/);
  expect(() => assertSingleCluster([member('a', 7101), member('b', 7101), a, c])).not.toThrow();
  const [mine, another] = [answer('a', { identity: '0123456789abcdef' }), answer('b', { identity: 'fedcba9876543210' })];
  expect(() => assertSingleCluster([mine, another, mine])).toThrow(/ 2 different clusters.*\n.*\n.*\n.*some use another cluster's data/);
});

test('while a node starts, neither it nor the network is blamed for its silence', () => {
  const lonely = {
    peers: { a: 'disconnected', b: 'disconnected' },
    groups: { counters: { roles: [], obstacle: 'waiting for a and b' } },
  } as const;
  const others = ['a', 'b'].map((node) => answer(node, { peers: { c: 'disconnected' } }));
  const codes = (changed: Partial<OperatorStatus>) => foundIn(...others, answer('c', { ...lonely, ...changed })).map(({ code }) => code);
  expect(codes({ state: 'starting' })).toEqual(['NOT_RUNNING']);
  expect(codes({ lately: { seconds: 2, syncs: NO_TIMES, lag: NO_TIMES, leaderChanges: 0, justStarted: true } })).toEqual(['NOT_RUNNING']);
  expect(new Set(codes({}))).toEqual(new Set(['CUT_OFF']));
});

test('an expired certificate is reported before the nodes that it disconnects, and no firewall is blamed', () => {
  const EXPIRED = 'no trust between this node and 10.0.0.3:7101: certificate has expired';
  const cutOff = {
    peers: { c: 'disconnected' },
    whyDisconnected: { c: EXPIRED },
    disconnectDiagnoses: { c: { code: 'TLS_UNTRUSTED' } },
  } as const;
  const warning = 'node c has a certificate, tls.cert, that ran out';
  const c = {
    peers: { a: 'disconnected', b: 'disconnected' },
    whyDisconnected: { a: 'somebody ends connections without a word' },
    certificates: [{ name: 'tls.cert', from: 0, until: 1, warning }],
  } as const;
  const found = foundIn(answer('a', cutOff), answer('b', cutOff), answer('c', c));
  expect(found.map(({ code }) => code)).toEqual(['CERTIFICATE_RUNS_OUT', 'CUT_OFF', 'CUT_OFF', 'CUT_OFF']);
  for (const { advice } of found.slice(1)) expect(advice).toMatch(/^Renew the certificate of c first/);
  const refused = {
    event: 'refused',
    at: 999_000,
    reason: 'from 10.0.0.3: no trusted certificate',
    diagnosis: { code: 'TLS_UNTRUSTED' },
  } as const;
  const others = foundIn(answer('a', { ...cutOff, warnings: [refused] }), answer('b', cutOff), answer('c'));
  expect(others.map(({ advice }) => advice.split(':')[0])).toEqual(Array(2).fill('Check the certificates of both ends'));
});

test('a node that accepts connections but does not respond is reported as hung, whether or not the others have noticed', () => {
  const lost = { peers: { c: 'disconnected' } } as const;
  for (const changed of [{}, lost]) {
    const view = viewOf([answer('a', changed), answer('b', changed), silence('c', HANGS)]);
    const found = findingsOf(view);
    expect(found.map(({ code, nodes }) => [code, nodes])).toEqual([['STANDS_STILL', ['c']]]);
    expect(found[0]?.text).toBe('Node c is hung: c:7300 accepts connections, but does not respond.');
    expect(hasProblems(found)).toBe(true);
    expect(statusText(view, found).join('\n')).toMatch(/^c +hung /m);
  }
});

test('whether a node with lost data can be replaced depends on the other nodes', () => {
  const adviceWhere = (nodes: readonly string[], ...others: readonly string[]) => {
    const groups = { counters: { ...counters, members: nodes, refuses: { b: 'old data' } } };
    const members = { list: nodes.map((node) => ({ node, roles: [], answers: node !== 'b' })), leaving: [] };
    const peers = Object.fromEntries(nodes.map((node) => [node, ['a', ...others].includes(node) ? 'connected' : 'disconnected'] as const));
    const found = foundIn(...['a', ...others].map((node) => answer(node, { groups, members, peers })), silence('b', NOTHING_LISTENS));
    return found.find(({ code }) => code === 'OLD_DATA')?.advice;
  };
  expect(adviceWhere(['a', 'b', 'c'], 'c')).toContain('start it with an empty directory, and run "synod members replace b"');
  expect(adviceWhere(['a', 'b', 'c'])).toContain('If that data is lost or also rejected, start the other nodes first');
  expect(adviceWhere(['a', 'b'])).toContain(
    'If that data is lost or also rejected, the cluster has lost its majority: see "synod recover"',
  );
});

test('a node that stopped because it diverged from the majority is reported as diverged', () => {
  const groups = { counters: { ...counters, members: NODES, alone: { b: 'slots 4 to 7' } } };
  const peers = { a: 'connected', b: 'disconnected', c: 'connected' } as const;
  const found = foundIn(answer('a', { groups, peers }), answer('c', { groups, peers }), silence('b', NOTHING_LISTENS));
  expect(found.map(({ code, nodes }) => [code, nodes])).toEqual([['ANSWERED_ALONE', ['b']]]);
  expect(found[0]?.text).toContain('It diverged from the other nodes at slots 4 to 7 of group counters');
  expect(found[0]?.advice).toMatch(/a query modifies the state.*start it again/);
});

test('starting a hung node is not advised, even if the majority needs it', () => {
  const groups = { counters: { roles: ['acceptor'], obstacle: 'no node leads', members: NODES } };
  const alone = answer('a', { groups, peers: { b: 'disconnected', c: 'disconnected' } });
  const [still] = foundIn(alone, silence('b', HANGS), silence('c', HANGS));
  expect(still?.advice).toMatch(/^Resume b and c, which are hung/);
  const [mixed] = foundIn(alone, silence('b', NOTHING_LISTENS), silence('c', HANGS));
  expect(mixed?.advice).toMatch(/^Start those of b and c that are not running/);
});

test('replacing members is not advised without a majority', () => {
  const noVote = "the members know it by other data, which it had before: node.members.change({ replace: ['b'] }) takes it in with these";
  const group: GroupStatus = { roles: ['acceptor'], obstacle: 'no node leads', members: NODES };
  const found = foundIn(
    answer('a', { groups: { counters: group }, peers: { b: 'connected', c: 'disconnected' } }),
    answer('b', {
      groups: { counters: { ...group, noVote, noVoteDiagnosis: { code: 'DATA_REPLACED' } } },
      peers: { a: 'connected', c: 'disconnected' },
    }),
    silence('c', NOTHING_LISTENS),
  );
  expect(found.map(({ code }) => code)).toEqual(['NO_LEADER', 'AWAY', 'NO_VOTE']);
  expect(JSON.stringify(found)).not.toContain('members replace');
  expect(found.every(({ advice }) => advice.includes('"synod recover"'))).toBe(true);
});

test('one replacement is advised for all members of a group that have lost their data', () => {
  const members = ['a', 'b', 'c', 'd', 'e'];
  const group: GroupStatus = { roles: ['acceptor'], leader: 'a', members };
  const emptied: GroupStatus = { ...group, noVote: 'its data was lost', noVoteDiagnosis: { code: 'DATA_REPLACED' } };
  const adviceAfterLossOf = (...lost: readonly string[]) =>
    foundIn(...members.map((node) => answer(node, { groups: { counters: lost.includes(node) ? emptied : group } }))).flatMap(
      ({ code, advice }) => (code === 'NO_VOTE' ? [advice.match(/replace [a-e ]+(?=")/g)] : []),
    );
  expect(adviceAfterLossOf('b')).toEqual([['replace b']]);
  expect(adviceAfterLossOf('b', 'd')).toEqual([
    ['replace b', 'replace b d'],
    ['replace d', 'replace b d'],
  ]);
});

test('a leadership transfer is advised only to a much faster disk, and ports are requested only if some are missing', () => {
  const disk = (node: string, mean: number, count = 100): StatusResult =>
    answer(node, { lately: { seconds: 60, syncs: { count, mean }, lag: NO_TIMES, leaderChanges: 0 } });
  const ofA = (...others: readonly StatusResult[]) => foundIn(disk('a', 63), ...others).find(({ nodes }) => nodes.includes('a'));
  expect(ofA(disk('b', 83), disk('c', 90))?.advice).not.toContain('synod transfer');
  expect(ofA(disk('b', 2), disk('c', 90))?.advice).toContain('"synod transfer --to b"');
  expect(ofA(disk('b', 2, 3), disk('c', 2, 3))?.text).toContain('(no other node has reported enough recent writes to compare)');
  expect(ofA()?.text).toContain('--at');
});

test.each([
  [{ successors: ['a'] }, undefined],
  [{ successors: ['a', 'c'] }, 'c'],
  [{ members: ['a', 'c'] }, 'c'],
])('a leadership transfer is advised only to a node that may lead: %j', (changed, successor) => {
  const groups = { counters: { ...counters, ...changed } };
  const disks = Object.entries({ a: 63, b: 2, c: 3 }).map(([node, mean]) =>
    answer(node, { groups, lately: { seconds: 60, syncs: { count: 100, mean }, lag: NO_TIMES, leaderChanges: 0 } }),
  );
  const [advice] = foundIn(...disks).flatMap((finding) => (finding.code === 'SLOW_DISK' ? finding.advice : []));
  expect(advice).toContain('Check for other writers');
  expect(advice?.match(/transfer --to (\w)/)?.[1]).toBe(successor);
});

/** Starts a fake admin server that responds with `answers`, and resolves with its address. */
const served = async (answers: (request: IncomingMessage) => object): Promise<string> => {
  const server = createServer((request, response) => void response.end(`${JSON.stringify(answers(request))}\n`)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
};

test('the network is not blamed for a problem that ends within a second', async () => {
  const cut = [answer('a', { peers: { b: 'disconnected', c: 'connected' } }), answer('a')];
  const at = await Promise.all(
    [cut, [answer('b')], [answer('c')]].map((answers) =>
      served(() => {
        const [next] = answers.length > 1 ? answers.splice(0, 1) : answers;
        return next && 'status' in next ? { ...next.status, time: Date.now() } : {};
      }),
    ),
  );
  const { exit, out } = await called('why', '--at', at.join(','));
  expect([exit, out]).toEqual([0, 'All is well: a, b and c are up, group counters serves, and a leads.\n']);
  expect(cut).toHaveLength(1);
});

test('a membership change is sent to a running node, and reports at once that it waits for a majority', async () => {
  const groups = { counters: { roles: ['acceptor'], obstacle: 'no node leads', members: NODES } };
  const asked: string[] = [];
  const at = await Promise.all(
    [answer('a', { state: 'starting', groups }), answer('c', { groups })].map((each) =>
      served((request) => {
        if (request.method !== 'POST') return 'status' in each ? each.status : {};
        if ('status' in each) asked.push(each.status.node);
        return { done: true };
      }),
    ),
  );
  const { exit, out } = await called('members', 'replace', 'b', '--yes', '--at', at.join(','));
  expect([exit, asked]).toEqual([0, ['c']]);
  expect(out).toMatch(/^group counters: nothing can be decided now, so the change waits until a majority of the voting nodes responds/);
});

test('a replacement names the other members that have lost their data', async () => {
  const noVoteDiagnosis = { code: 'DATA_REPLACED' } as const;
  const emptied = answer('b', { groups: { counters: { ...counters, noVote: 'its data was lost', noVoteDiagnosis } } });
  const at = await Promise.all(
    [answer('a'), emptied, answer('c')].map((each) =>
      served((request) => (request.method !== 'POST' && 'status' in each ? each.status : { done: true })),
    ),
  );
  const replace = (...words: string[]) => called('members', 'replace', ...words, '--yes', '--at', at.join(','));
  expect(await replace('c')).toMatchObject({
    exit: 0,
    out: expect.stringMatching(/^done: c .*\nwarning: b had no vote.*"synod members replace b"\n$/),
  });
  expect((await replace('b')).out).toMatch(/^done: b .*\n$/);
  expect((await replace('c', '--json')).out).toBe('{"done":true}\n');
});

test('two of four replicas are no majority, although only one other was compared', () => {
  const members = [...NODES, 'd'];
  const holding = (node: string, at: number, digest: string): StatusResult =>
    answer(node, { groups: { counters: { ...counters, members, digests: [{ at, digest }] } } });
  const found = foundIn(holding('a', 64, 'x'), holding('b', 64, 'y'), holding('c', 64, 'y'), holding('d', 32, 'w'));
  const advice = found.find(({ code }) => code === 'REPLICAS_DIFFER')?.advice;
  expect(advice).toMatch(/"synod backup a.backup --at \S+:\d+".*do not empty any directory/);
  expect(advice).not.toContain('members replace');
});

test.each(['abc', 'bca'])("a witness hides neither a group's members nor the replicas' reason for an outage (order %s)", (order) => {
  const blocked = (noQuorum: string) => nodeVerdict({ state: 'running', noQuorum, watchesQuorum: true, hasReplica: false });
  const obstacle = 'no node leads';
  const ofWitness = { roles: ['acceptor'], formed: true, verdict: blocked('no leader with a quorum is known') };
  const ofReplica = { roles: ['acceptor', 'leader'], members: NODES, membersVersion: 0, obstacle, verdict: blocked(obstacle) };
  const view = viewOf([...order].map((node) => answer(node, { groups: { counters: node === 'a' ? ofWitness : ofReplica } })));
  expect(view.groups[0]?.members).toEqual(NODES);
  expect(findingsOf(view)[0]?.text).toContain('No node leads');
});

test.each([
  ['connected', 'RETURN_DATA'],
  ['disconnected', undefined],
] as const)('for a stalled replica that is %s to the only voter with its entries, the step is %s', (connection, step) => {
  const verdict = nodeVerdict({ state: 'running', watchesQuorum: false, hasReplica: true, stalledAt: 1 });
  const replica = { roles: ['proposer', 'learner'], members: NODES, chosen: 7, applied: 1, catchingUp: 'it must execute 6 slots', verdict };
  const voter = (truncatedBelow: number) => ({ roles: ['acceptor', 'leader'], leader: 'b', chosen: 7, admitted: true, truncatedBelow });
  const findings = foundIn(
    answer('a', { groups: { counters: replica }, peers: { b: 'connected', c: connection } }),
    answer('b', { groups: { counters: voter(5) } }),
    answer('c', { groups: { counters: voter(0) } }),
  );
  expect(findings.filter(({ code }) => code === 'REPLICA_STALLED').map((finding) => finding.step)).toEqual([step]);
});
