import { decorate, type RefusedError, replicated } from '@synod/core';
import { filter, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { MAX_WRITE_BYTES } from '../../../../../packages/core/src/replication/drafts/batch-drafter.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { incompressible, JournalCluster, PROTOCOLS, TOPOLOGIES } from './journal-cluster.js';

const NO_DEADLINE = { deadline: 120_000 };
const protocols = Object.keys(PROTOCOLS) as (keyof typeof PROTOCOLS)[];
const layouts = protocols.flatMap((protocol) =>
  (Object.keys(TOPOLOGIES) as (keyof typeof TOPOLOGIES)[]).map((name) => [protocol, name] as const),
);
const labelOf = (line: string): string => line.replace(/ in run \d+$/, '');

describe.each(layouts)('%s with %s', (protocol, name) => {
  const boot = (): JournalCluster => new JournalCluster({ protocol, topology: TOPOLOGIES[name] }).boot();

  test('a lone command runs once, and its write survives a power cut of all nodes without running again', async () => {
    const cluster = boot();
    const lines: string[] = [];
    for (const node of ['a', 'b', 'a', 'b']) lines.push((await cluster.run(100).settle(cluster.on(node).append(node))).line);
    cluster.crash(...cluster.topology.nodes).boot();
    expect(await cluster.linesOf('a', 'b')).toEqual([lines, lines]);
    expect(cluster.runs).toHaveLength(4);
  });

  test('concurrent callers each see the line that every replica stores, with increasing indexes that the feed reports too', async () => {
    const cluster = boot();
    const write = async (node: string) => {
      const results = [];
      for (let i = 0; i < 20; i++) results.push(await cluster.on(node).append(`${node}${i}`));
      return results;
    };
    const results = (await cluster.settle(Promise.all([write('a'), write('b')]))).flat().sort((x, y) => x.index - y.index);
    const lines = results.map(({ line }) => line);
    expect(await cluster.linesOf('a', 'b')).toEqual([lines, lines]);
    expect(new Set(results.map(({ index }) => index)).size).toBe(40);
    expect(results.map(({ time }) => time)).toEqual(results.map(({ time }) => time).sort((x, y) => x - y));
    const feed = cluster.node('b').of(cluster.program('b').group).changes();
    for (const result of results)
      expect((await cluster.settle(feed.next())).value).toMatchObject({ result, index: result.index, time: result.time });
  });

  test('a write of 5 MB travels in parts, and succeeds beside a steady stream of small ones, none of which fails', async () => {
    const cluster = boot();
    let isDone = false;
    const stream = async (): Promise<number> => {
      let count = 0;
      for (; !isDone; count++) await cluster.on('b').append('small');
      return count;
    };
    const fill = cluster
      .sleep(200)
      .then(() => cluster.on('a').fill(5000))
      .finally(() => (isDone = true));
    const [run, count] = await cluster.settle(Promise.all([fill, stream()]));
    for (const node of ['a', 'b']) expect(await cluster.settle(cluster.on(node).blobs())).toEqual([5000, `${run}:4999`]);
    expect((await cluster.linesOf('a'))[0]).toHaveLength(count);
  });

  test('a repeated idempotency key gets the first result, also while its draft is pending and after a restart', async () => {
    const cluster = boot();
    const append = (node: string) => cluster.on(node).append('once', { idempotencyKey: 'k' });
    const [first, second] = await cluster.settle(Promise.all([append('a'), append('b')]));
    cluster.crash(...cluster.topology.nodes).boot();
    expect([second, await cluster.settle(append('b'))]).toEqual([first, first]);
    expect(await cluster.linesOf('a')).toEqual([[first.line]]);
  });
});

test('the calls of one node keep their order across a barrier that adds a field', async () => {
  const versionWith = (initial: object) =>
    replicated({
      initial: { ...initial, list: [] as number[] },
      commands: { add: ({ list }, n: number) => list.push(n) },
      reads: { list: ({ list }) => list },
    });
  const [before, after] = [versionWith({}), versionWith({ added: 1 })];
  const cluster = new VirtualCluster({ parts: [before] }).startAll();
  const [leader, restarted] = [cluster.leader(), cluster.follower()];
  const calls: Promise<number>[] = [];
  for (let n = 0; n < 1000; n++) {
    if (n === 10) cluster.restart(restarted, { parts: [after] });
    calls.push(cluster.node(leader).of(before).add(n));
    await cluster.settle(cluster.sleep(1));
  }
  expect(await cluster.settle(Promise.all(calls))).toEqual(calls.map((_, n) => n + 1));
});

test('parts that a deposed leader has left in the log have no effect, and the write succeeds under the next', async () => {
  const cluster = new JournalCluster({ snapshot: { slots: 10 }, window: { slots: 4 } }).boot();
  const [leader, caller] = [cluster.leader(), cluster.follower()];
  const applied = (): number => cluster.node(caller).status().groups.replicated?.applied ?? 0;
  const start = applied();
  const fill = cluster.on(caller).fill(8000, NO_DEADLINE);
  await cluster.settle(cluster.until(() => applied() > start + 20));
  cluster.crash(leader);
  const run = await cluster.settle(fill);
  cluster.deploy(leader);
  for (const node of cluster.running) expect(await cluster.settle(cluster.on(node).blobs())).toEqual([8000, `${run}:7999`]);
  expect(run).toBe(2);
});

test('a replica that restarts from a snapshot between the parts of a write applies it', async () => {
  const cluster = new JournalCluster({ snapshot: { slots: 10 }, window: { slots: 2 } }).boot();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const fill = cluster.on(leader).fill(8000, NO_DEADLINE);
  await cluster.settle(cluster.until(() => Number(cluster.node(follower).status().groups.replicated?.snapshot) > 20));
  expect(await cluster.settle(cluster.on(follower).blobs(undefined, { consistency: 'sequential' }))).toEqual([0, undefined]);
  cluster.crash(follower).deploy(follower);
  await cluster.settle(fill);
  expect(await cluster.settle(cluster.on(follower).blobs())).toEqual([8000, '1:7999']);
});

test('a command whose writes exceed the limit fails alone', async () => {
  const cluster = new JournalCluster().boot();
  const client = cluster.on(cluster.leader());
  const outcomes = await cluster.settle(
    Promise.allSettled([client.append('before'), client.fill(MAX_WRITE_BYTES / 1024 + 1), client.append('after')]),
  );
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(outcomes[1]).toMatchObject({ reason: { code: 'COMMAND_THREW', cause: { code: 'TOO_LARGE' } } });
  expect((await cluster.linesOf(cluster.follower()))[0]?.map(labelOf)).toEqual(['before', 'after']);
  expect(await cluster.settle(client.blobs())).toEqual([0, undefined]);
});

test('a call that has expired while its draft was on its way never takes effect', async () => {
  const cluster = new JournalCluster({ topology: TOPOLOGIES['leaders without replicas'] }).boot();
  await cluster.settle(cluster.on('b').append('first'));
  cluster.onAppend = (node, label) => void (label === 'slow' && cluster.spend(node, 250));
  const slow = cluster.on('b').append('slow', { deadline: 100 });
  await expect(cluster.settle(slow)).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  await cluster.settle(cluster.on('b').append('last'));
  expect((await cluster.run(20_000).linesOf('a'))[0]?.map(labelOf)).toEqual(['first', 'last']);
});

test('an executor that stops responding is replaced', async () => {
  let isMuted = false;
  const mute = decorate(
    'learner',
    (actor) => (mailbox$, context) =>
      actor(
        mailbox$.pipe(filter(({ message }) => !(isMuted && context.self.node === 'a' && message.kind === 'synod:draftRequest'))),
        context,
      ),
  );
  const cluster = new JournalCluster({ topology: TOPOLOGIES['leaders without replicas'], parts: [mute] }).boot();
  await cluster.settle(cluster.on('b').append('first'));
  isMuted = true;
  await cluster.settle(cluster.on('b').append('second', { deadline: 1000 }));
  expect(cluster.runs).toEqual(['a', 'b']);
});

test('a failed allocation on the executor is tried on another, and is the result only if it fails on all', async () => {
  const cluster = new JournalCluster().boot();
  const leader = cluster.leader();
  let failing = [leader];
  cluster.onAppend = (node) => {
    if (failing.includes(node)) throw new RangeError('Array buffer allocation failed');
  };
  const append = (label: string) => cluster.settle(cluster.on(leader).append(label, { idempotencyKey: label }));
  await append('elsewhere');
  failing = ['a', 'b', 'c'];
  await expect(append('nowhere')).rejects.toMatchObject({ code: 'COMMAND_THREW', cause: { name: 'RangeError' } });
  expect(cluster.runs).toHaveLength(2 + 3);
  failing = [];
  await append('nowhere');
  expect((await cluster.linesOf(leader))[0]?.map(labelOf)).toEqual(['elsewhere', 'nowhere']);
});

test.each([1500, 8000])('a command that blocks its executor for %i ms succeeds, although the first run deposes the leader', async (ms) => {
  const cluster = new JournalCluster().boot();
  cluster.deploy('client').run(1000);
  await cluster.settle(cluster.on('client').append('first'));
  cluster.onAppend = (node, label) => void (label === 'slow' && cluster.spend(node, ms));
  await cluster.settle(cluster.on('client').append('slow', NO_DEADLINE));
  expect(cluster.runs.length).toBeLessThanOrEqual(1 + 3);
  const [runs, leader] = [cluster.run(2000).runs.length, cluster.leader()];
  await cluster.settle(cluster.on('client').append('slow', NO_DEADLINE));
  expect([cluster.runs.length - runs, cluster.run(2000).leader()]).toEqual([1, leader]);
});

test('a command that ends each process that runs it is refused after the restarts, and the rest of its batch succeeds', async () => {
  const cluster = new JournalCluster().boot();
  cluster.deploy('client').run(1000);
  await cluster.settle(cluster.on('client').append('first'));
  const killed: string[] = [];
  cluster.onAppend = (node, label) => {
    if (label !== 'fatal') return;
    killed.push(node);
    cluster.kill(node);
    void cluster.sleep(2000).then(() => cluster.deploy(node));
  };
  const calls = ['before', 'fatal', 'after'].map((label) => cluster.on('client').append(label, NO_DEADLINE));
  const outcomes = await cluster.settle(Promise.allSettled(calls));
  expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(((outcomes[1] as PromiseRejectedResult).reason as RefusedError).message).toMatch(/a process has ended while it ran this command/);
  expect(killed.length).toBeLessThanOrEqual(4);
  expect((await cluster.linesOf('client'))[0]?.map(labelOf)).toEqual(['first', 'before', 'after']);
});

describe.each(protocols)('a migration under %s', (protocol) => {
  const versions = (nextId: () => number, entries: number) => {
    const v1 = replicated({
      protocol: PROTOCOLS[protocol]({ snapshot: { bytes: 256 * 1024 }, logBytes: 1024 * 1024 }),
      initial: { count: 0 },
      commands: { add: (value) => ++value.count },
    });
    const v2 = v1.next({
      migrate: ({ count }) => ({ count, ids: Array.from({ length: entries }, (_, i) => `${nextId()} ${incompressible(i)}`) }),
      reads: { lastId: ({ ids }) => ids.at(-1)?.split(' ')[0] },
    });
    return { v1, v2 };
  };

  test('runs on one replica, may be larger than logBytes, and no restart runs it again', async () => {
    let lastId = 0;
    const { v1, v2 } = versions(() => ++lastId, 3000);
    const cluster = new VirtualCluster({ parts: [v1] }).startAll();
    await cluster.settle(cluster.node('a').of(v1).add());
    for (const node of ['a', 'b', 'c']) cluster.restart(node, { parts: [v2] }) && cluster.run(1000);
    cluster.runUntil(() => cluster.running.every((node) => cluster.node(node).status().groups.replicated?.version === 2));
    const id = String(lastId);
    cluster.crash('a', 'b', 'c').startAll();
    for (const node of cluster.running) expect(await cluster.settle(cluster.node(node).of(v2).lastId())).toBe(id);
    expect(await cluster.settle(cluster.node('b').of(v2).add())).toBe(2);
  });

  test('of the initial state gives every replica of a new log the same state', async () => {
    let lastId = 0;
    const { v2 } = versions(() => ++lastId, 1);
    const cluster = new VirtualCluster({ parts: [v2] }).startAll();
    const ids = await cluster.settle(Promise.all(cluster.running.map((node) => cluster.node(node).of(v2).lastId())));
    expect(ids).toEqual(new Array(3).fill(String(lastId)));
  });
});

describe.each(protocols)('the switch from format 11 under %s', (protocol) => {
  test('loses no write of a busy group, whose replicas compute different ones until then', async () => {
    const cluster = new JournalCluster({ protocol }).boot({ format: 11 });
    const lines = [(await cluster.settle(cluster.on('a').append('old'))).line];
    for (const node of ['a', 'b', 'c'])
      cluster
        .stopGracefully(node)
        .deploy(node)
        .run(node === 'c' ? 0 : 2000);
    const format = (): unknown => cluster.node('a').status().groups.replicated?.format;
    const append = (): Promise<unknown> =>
      cluster
        .on('a')
        .append('new')
        .then(
          ({ line }) => lines.push(line),
          ({ code }) => expect(['NONDETERMINISTIC_COMMAND', 'UNAVAILABLE']).toContain(code),
        );
    await cluster.settle(append());
    const switched = cluster.node('a').switchFormat(NO_DEADLINE);
    while (format() === 11) await cluster.settle(append().then(() => cluster.sleep(100)));
    await cluster.settle(switched);
    const runs = cluster.run(11_000).runs.length;
    await cluster.settle(append());
    cluster.run(1000).crash('a', 'b', 'c').boot();
    expect(await cluster.linesOf('a', 'b', 'c')).toEqual([lines, lines, lines]);
    expect(cluster.runs).toHaveLength(runs + 1);
  });
});

test.each([11, 12])('the messages of drafts are sent only in format 12, which every member supports: format %i', async (format) => {
  const kinds = new Set<string>();
  const taps = ['leader', 'learner'].map((role) =>
    decorate(role, (actor) => (mailbox$, context) => actor(mailbox$.pipe(tap(({ message }) => kinds.add(message.kind))), context)),
  );
  const cluster = new JournalCluster({ parts: taps }).boot({ format });
  cluster.onAppend = (node) => cluster.spend(node, 150);
  await cluster.settle(cluster.on('a').append('slow'));
  const drafting = ['synod:draftRequest', 'synod:draftResponse', 'synod:slowDraftReport'];
  expect(drafting.filter((kind) => cluster.run(100) && kinds.has(kind))).toEqual(format === 12 ? drafting : []);
});
