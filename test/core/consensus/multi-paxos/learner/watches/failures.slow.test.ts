import { ConfigurationError, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { Kind } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import type { MultiPaxosMessage } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { startTable } from './watched-cluster.js';

const MEMBERS = ['a', 'b', 'c'];
const WITH_READ_REPLICA = topology({ a: ['*'], b: ['*'], c: ['*'], r: ['proposer', 'learner'] });

const isRequest = (message: MultiPaxosMessage) => message.kind === Kind.changePageRequest;
const hasResults = (message: MultiPaxosMessage) => message.kind === Kind.watchResponse && message.results.length > 0;

/** Starts a watch of the client `web`, which the replica `server` serves, and lets the cluster become idle. */
const watchAt = (table: ReturnType<typeof startTable>, server: string) => {
  table.cluster.startAll(['web'], { readFrom: server });
  const watch = table.watch('web');
  table.cluster.run(3000);
  expect(table.servers()).toEqual([server]);
  return watch;
};

describe('a watch is at most a second later than a read, if its replica', () => {
  test.each([
    ['follower', 'crashes'],
    ['follower', 'is cut off from the members'],
    ['follower', 'is cut off from the leader'],
    ['leader', 'crashes'],
    ['leader', 'is cut off from the members'],
    ['read replica', 'is cut off from the members'],
  ])('is a %s, and %s', (role, fault) => {
    const table = startTable({ clients: 0, ...(role === 'read replica' && { topology: WITH_READ_REPLICA }) });
    const { cluster, put, at, msUntil } = table;
    const leader = cluster.leader();
    const server = role === 'leader' ? leader : role === 'follower' ? cluster.follower() : 'r';
    const { values } = watchAt(table, server);
    const others = MEMBERS.filter((id) => id !== server);
    if (fault === 'crashes') cluster.crash(server);
    else cluster.network.partition([server], fault.endsWith('leader') ? [leader] : others);
    put(0, 9, role === 'leader' ? (others[0] as string) : leader);
    expect(msUntil(() => values.includes(9))).toBeLessThan(1000);
    expect([values, cluster.outcome(at('web').query$(['row', 0]))]).toEqual([[7, 9], 9]);
  });
});

test('a client leaves a follower that keeps falling behind', () => {
  // In format 11 the follower runs the slow commands too.
  const table = startTable({ clients: 0, settings: { format: 11 } });
  const { cluster, put, outside, servers } = table;
  const slow = cluster.follower();
  const { values } = watchAt(table, slow);
  outside.commandMs[slow] = 40;
  for (let n = 10; n < 300; n++) {
    put(0, n);
    cluster.run(10);
  }
  expect([values.at(-1), servers().includes(slow)]).toEqual([299, false]);
});

test('a watch does not go back when it moves to a replica that is behind', () => {
  const table = startTable({ clients: 0 });
  const { cluster, put, taps, count } = table;
  const leader = cluster.leader();
  const { values } = watchAt(table, leader);
  const followers = MEMBERS.filter((id) => id !== leader);
  const isEntry = ({ kind }: MultiPaxosMessage) => kind === Kind.chosen || kind === Kind.decided || kind === Kind.catchUpResponse;
  taps.rewrite = (message, node) => (followers.includes(node) && isEntry(message) ? [] : [message]);
  put(0, 9);
  cluster.run(50);
  const lagging = taps.rewrite;
  taps.rewrite = (message, node) => (node === leader && isRequest(message) ? [] : lagging(message, node));
  cluster.run(3000);
  expect(followers.map((id) => count(Kind.changePageRequest, id) > 1)).toEqual([true, true]);
  expect(values).toEqual([7, 9]);
});

test('a watch reaches the latest state if the value returns to the result that the replica has sent last', () => {
  const { cluster, watch, put, budgetOf, servers } = startTable();
  const first = watch('web0');
  cluster.run(100);
  // The replica runs no read while the row is 9, which only the ordinary read of the second watch sees.
  const { prompt } = budgetOf(servers()[0] as string).shares;
  prompt.charge(prompt.resumesAt, prompt.resumesAt + 100, false);
  put(0, 9);
  const second = watch('web0');
  cluster.run(20);
  put(0, 7);
  cluster.run(1000);
  expect([first.values, second.values]).toEqual([[7], [9, 7]]);
});

test.each<[string, (message: MultiPaxosMessage) => boolean, number]>([
  ['a lost result', hasResults, 0],
  ['a duplicated result', hasResults, 2],
  ['a lost request', isRequest, 0],
  ['a duplicated request', isRequest, 2],
])('a watch survives %s', (_, matches, copies) => {
  const { cluster, watch, put, taps } = startTable();
  const { values } = watch('web0');
  cluster.run(100);
  let hits = 0;
  taps.rewrite = (message) => (matches(message) && hits++ === 0 ? Array(copies).fill(message) : [message]);
  for (const n of [9, 12]) {
    put(0, n);
    cluster.run(1200);
  }
  expect([values, hits > 0]).toEqual([[7, 9, 12], true]);
});

test('a session that replayed requests have opened again is refused, because its responses were taken for duplicates', () => {
  const { cluster, watch, put, taps, received } = startTable();
  const { values } = watch('web0');
  cluster.run(100);
  const requests = received.map(({ message }) => message).filter(isRequest);
  // Another session replaces the client's first, as a restart would.
  const replay = [{ ...requests[0], reader: 1 }, ...requests] as MultiPaxosMessage[];
  taps.rewrite = (message) => (isRequest(message) ? [...replay.splice(0), message] : [message]);
  cluster.run(1000);
  put(0, 9);
  cluster.run(100);
  const refusals = received.filter(({ message }) => message.kind === Kind.watchResponse && message.status === 'refused');
  expect([values, refusals.length > 0]).toEqual([[7, 9], true]);
});

test('a distant client learns to wait for its replica, and keeps its session', () => {
  const { cluster, watch, put, received } = startTable();
  const links = MEMBERS.flatMap((id) => [[id, 'web0'] as const, ['web0', id] as const]);
  cluster.network.degradeLinks(links, () => ({ ...calm, delay: always(400) }));
  const { values } = watch('web0');
  cluster.run(10_000);
  received.length = 0;
  put(0, 9);
  cluster.run(20_000);
  const sessions = new Set(received.flatMap(({ message }) => (message.kind === Kind.changePageRequest ? [message.reader] : [])));
  expect([values, sessions.size]).toEqual([[7, 9], 1]);
});

test('a sequential read is not older than the last result of a watch', () => {
  const table = startTable({ clients: 0 });
  const { cluster, put, taps, at, watch } = table;
  const [leader, behind] = [cluster.leader(), cluster.follower()];
  const isLost = (message: MultiPaxosMessage) =>
    isRequest(message) || message.kind === Kind.chosen || message.kind === Kind.decided || message.kind === Kind.catchUpResponse;
  taps.rewrite = (message, node) => (node === behind && isLost(message) ? [] : [message]);
  const { values } = watch(behind);
  cluster.run(3000);
  put(0, 9, leader);
  cluster.runUntil(() => values.includes(9), 100);
  expect(cluster.outcome(at(behind).query$(['row', 0], { consistency: 'sequential' }))).toBe(9);
});

describe('with replicas that cannot park reads, as in 0.12', () => {
  const startOld = () => {
    const table = startTable();
    table.taps.rewrite = (message) => [message.kind === Kind.changePageRequest ? { ...message, watch: undefined } : message];
    return table;
  };

  test('watches follow the log without downloading it, and an outside variable within seconds', () => {
    const { cluster, watch, put, received, outside, msUntil } = startOld();
    const watches = Array.from({ length: 100 }, (_, key) => watch('web0', key));
    cluster.run(3000);
    put(99, 9);
    expect(msUntil(() => watches[99]?.values.length === 2)).toBeLessThan(200);
    cluster.run(1000);
    [outside.runs.length, outside.offset] = [0, 1];
    cluster.run(4000);
    expect(watches[0]?.values).toEqual([7, 8]);
    expect(outside.runs.length).toBeLessThanOrEqual(2 * watches.length);
    const pages = received.flatMap(({ message }) => (message.kind === Kind.changePageChunk ? [message.bytes.length] : []));
    expect([new Set(pages), cluster.log]).toEqual([new Set([0]), []]);
  });

  test('expensive watches leave the replica time for ordinary reads', () => {
    const { cluster, watch, put, at, outside } = startOld();
    for (let key = 0; key < 200; key++) watch('web0', key);
    cluster.run(1000);
    outside.readMs = 6;
    for (let n = 0; n < 20; n++) {
      put(0, n);
      const began = cluster.run(100).now;
      cluster.outcome(at('web0').query$(['page', 1]));
      expect(cluster.now - began).toBeLessThan(80);
    }
  });

  test('watches are parked once a replica can', () => {
    const { cluster, watch, taps, servers } = startOld();
    watch('web0');
    cluster.run(3000);
    const old = taps.rewrite;
    taps.rewrite = (message, node) => (node === 'c' ? [message] : old(message, node));
    expect(cluster.run(4000) && servers()).toEqual(['c']);
  });
});

describe('the option timeout', () => {
  test.each(['web0', 'b', 'r'])('fails a watch of %s once it has been cut off for that long, and no other', (id) => {
    const { cluster, watch, put, msUntil } = startTable({ topology: WITH_READ_REPLICA });
    const [timed, patient] = [watch(id, 0, { timeout: 2000 }), watch(id)];
    cluster.run(10_000);
    expect(timed.end).toBeUndefined();
    const heal = cluster.isolate(id);
    const ms = msUntil(() => timed.end !== undefined);
    expect(timed.end).toMatchObject({ code: 'UNAVAILABLE' });
    expect(ms).toBeGreaterThanOrEqual(2000);
    // An isolated leader must first step down.
    expect(ms).toBeLessThan(2000 + 1500);
    heal();
    cluster.run(2000);
    put(0, 9);
    cluster.run(2000);
    expect(patient).toMatchObject({ values: [7, 9], end: undefined });
  });

  test('outlasts a failover and a pause of the own process, and fails if the quorum is lost', () => {
    const { cluster, watch } = startTable();
    const timed = watch('web0', 0, { timeout: 2000 });
    cluster.run(1000).crash(cluster.leader()).run(5000).pause('web0', 15_000);
    expect(cluster.run(20_000) && timed.end).toBeUndefined();
    cluster.crash(cluster.running.find((id) => id !== cluster.leader()) as string).run(3500);
    expect(timed.end).toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining('cut off from its group for 2000 ms') });
  });

  test('also bounds the wait for the first result', () => {
    const { cluster, watch } = startTable();
    cluster.isolate('web0');
    const timed = watch('web0', 0, { timeout: 300 });
    cluster.run(300);
    expect(timed).toMatchObject({ values: [], end: { code: 'UNAVAILABLE' } });
  });

  test('must be a whole number of ms, and a misspelled name is refused', () => {
    const { watch } = startTable();
    for (const timeout of [0, -1, 1.5, Number.NaN, 2 ** 31, '300' as never])
      expect(() => watch('web0', 0, { timeout })).toThrow(ConfigurationError);
    expect(() => watch('web0', 0, { timeuot: 300 } as never)).toThrow('has no option "timeuot". Did you mean "timeout"?');
  });
});
