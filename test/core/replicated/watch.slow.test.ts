import {
  ConfigurationError,
  colocated,
  decorate,
  group,
  type LogClient,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Part,
  partitioned,
  QueryError,
  replicated,
  restoreNode,
  StoppedError,
  state,
  stateMachine,
  topology,
  watch$,
} from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { always, calm, SeededRandom } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { filter, map, merge, type Observable, Subject } from 'rxjs';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { Kind } from '../../../packages/core/src/consensus/multi-paxos/messages/kinds.js';
import { WATCH_POLL_MS } from '../../../packages/core/src/consensus/multi-paxos/messages/watches.js';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { CLASSIC, FAST, RollingCluster } from '../../fast-paxos/switch/rolling-cluster.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { backupOf } from '../../support/backup.js';
import { follow } from '../../support/follow.js';
import { record } from '../../support/record.js';
import { seeds } from '../../support/tier.js';
import { VirtualCluster, type VirtualClusterOptions } from '../../support/virtual-cluster.js';

const countersOn = (protocol = multiPaxos()) =>
  replicated({
    protocol,
    initial: { total: 7 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: {
      total: (value) => value.total,
      exceeds: (value, limit: number) => value.total > limit,
      small(value) {
        if (value.total > 10) throw new Error('too large');
        return value.total;
      },
    },
  });
const counters = countersOn();
const NETWORK = { ...calm, delay: always(5) };

/** Starts the members and the client `web`, and counts the messages that their proposers and learners receive. */
const start = (value = counters, options: VirtualClusterOptions = {}, ...parts: Part[]) => {
  const [received, dropped] = [[] as string[], new Set<string>()];
  const taps = ['proposer', 'learner'].map((role) =>
    decorate(
      role,
      (actor) => (mailbox$, context) =>
        actor(mailbox$.pipe(filter(({ message: { kind } }) => received.push(kind) > 0 && !dropped.has(kind))), context),
    ),
  );
  const cluster = new VirtualCluster({ network: NETWORK, parts: [value, ...taps, ...parts], ...options }).startAll().startAll(['web']);
  const at = (id: string) => cluster.node(id).of(value);
  return {
    cluster,
    at,
    dropped,
    count: (kind: string) => received.filter((each) => each === kind).length,
    add: (by: number, id = 'a') => expect(cluster.outcome(at(id).submit$({ add: by }))).toBeTypeOf('number'),
    watch: (id: string) => {
      const watch = record(watch$(at(id), 'total'));
      cluster.runUntil(() => watch.values.length > 0, 1000);
      return watch;
    },
  };
};

describe.each([
  ['Multi-Paxos', counters],
  ['Fast Paxos', countersOn(fastPaxos())],
])('under %s', (_, value) => {
  test('members and clients emit the current result, and then each different one', () => {
    const { cluster, at, add, watch, count } = start(value);
    add(1);
    const exceeds = record(watch$(at('b'), 'exceeds', 10));
    const watches = ['a', 'b', 'c', 'web'].map(watch);
    for (const by of [2, 0, 3]) {
      add(by);
      cluster.run(100);
    }
    for (const { values } of watches) expect(values).toEqual([8, 10, 13]);
    expect(exceeds.values).toEqual([false, true]);
    expect([count(Kind.readStateFragment), cluster.log]).toEqual([0, []]);
  });

  test('a read that uses the clock follows it on an idle log', () => {
    let now = () => 0;
    const auction = replicated({
      protocol: value.protocol,
      initial: { closesAt: 5000 },
      commands: {},
      reads: { isOpen: ({ closesAt }) => now() < closesAt },
    });
    const cluster = new VirtualCluster({ parts: [auction] }).startAll().startAll(['web']);
    const began = cluster.scheduler.now();
    now = () => cluster.scheduler.now() - began;
    const watches = ['a', 'b', 'web'].map((id) => record(watch$(cluster.node(id).of(auction), 'isOpen')));
    cluster.run(6000);
    for (const { values } of watches) expect(values).toEqual([true, false]);
  });

  test('watches of an idle group add no slots and no reads, and share one long poll', () => {
    const idleWith = (watches: number) => {
      const { cluster, add, at, count } = start(value);
      add(2, 'web');
      for (let i = 0; i < watches; i++) record(watch$(at('web'), 'total'));
      cluster.run(500).outcome(at('web').query$('total'));
      const before = { slots: at('web').position, reads: count(Kind.submitQueries), pages: count(Kind.changePageRequest) };
      cluster.run(10_000);
      const [reads, pages] = [count(Kind.submitQueries) - before.reads, count(Kind.changePageRequest) - before.pages];
      cluster.outcome(at('web').query$('total'));
      return { slots: at('web').position - before.slots, reads, pages };
    };
    const ticks = idleWith(0).slots;
    const { slots, reads, pages } = idleWith(10);
    expect(slots).toBe(ticks);
    expect(reads).toBe(0);
    expect(pages).toBeLessThanOrEqual(10_000 / WATCH_POLL_MS);
  });

  test('a change at any moment of the subscription is emitted', () => {
    const { cluster, at } = start(value);
    // A client's first call also waits for its first contact with the cluster.
    cluster.outcome(at('web').query$('total'));
    for (let delayMs = 0; delayMs < 50; delayMs += 2) {
      const watch = record(watch$(at('web'), 'total'));
      cluster.run(delayMs);
      const total = cluster.outcome(at('a').submit$({ add: 2 }));
      cluster.run(150);
      expect(watch.values.at(-1)).toBe(total);
      watch.subscription.unsubscribe();
    }
  });

  test('a watch survives a change of the leader, and a long outage', () => {
    const { cluster, add, watch, count } = start(value);
    const { values } = watch('web');
    const leader = cluster.leader();
    cluster.crash(leader).run(3000);
    add(2, 'web');
    cluster.runUntil(() => values.includes(9), 5000);
    const reads = count(Kind.submitQueries);
    cluster.crash('a', 'b', 'c').run(100_000);
    // One read is pending at a time, until its deadline of 5 s.
    expect(count(Kind.submitQueries) - reads).toBeLessThanOrEqual(20);
    cluster.startAll();
    add(3);
    cluster.run(8000);
    expect(values).toEqual([7, 9, 12]);
  });

  test.each(seeds(1))('under random faults, a watch never goes back and reaches the latest state (seed %i)', (seed) => {
    const random = new SeededRandom(seed);
    const network = { ...calm, delay: between(1, 20), late: between(10, 300), loss: 20, duplication: 20, reordering: 50 };
    const { cluster, at } = start(value, { seed, network });
    const watches = ['a', 'web'].map((id) => record(watch$(at(id), 'total')));
    const pick = (...ids: string[]) => ids[random.below(ids.length)] as string;
    for (let step = 0; step < 150; step++) {
      follow(at(pick('a', 'b', 'c', 'web')).submit$({ add: 2 }));
      if (random.chance(60)) cluster.isolate(pick('a', 'b', 'c', 'web'));
      if (random.chance(40)) cluster.restart(pick('b', 'c'));
      if (random.chance(120)) cluster.network.heal();
      cluster.run(random.below(400));
    }
    cluster.network.heal();
    const latest = cluster.run(20_000).outcome(at('b').query$('total'));
    for (const { values, end } of watches) {
      expect(values.length).toBeGreaterThan(10);
      expect(values).toEqual([...new Set(values)].sort((a, b) => a - b));
      expect([values.at(-1), end]).toEqual([latest, undefined]);
    }
  });
});

describe('a watch follows', () => {
  test.each<[string, VirtualClusterOptions, Part[]]>([
    ['from a member without a replica', { topology: topology({ a: ['*'], b: ['*'], c: ['proposer', 'acceptor'] }) }, []],
    ['a group in a thread', {}, [simulatedThreads(1, counters)]],
  ])('%s', (_, options, parts) => {
    const { cluster, add, watch } = start(counters, options, ...parts);
    const { values } = watch('c');
    add(2);
    cluster.run(100);
    expect(values).toEqual([7, 9]);
  });

  test('from a member that is removed', () => {
    const { cluster, add, at, watch } = start();
    const { values } = watch('c');
    expect(cluster.outcome(at('a').changeMembers$({ remove: ['c'] }))).not.toBeInstanceOf(Error);
    cluster.run(20_000);
    add(2);
    cluster.run(3000);
    expect(values).toEqual([7, 9]);
  });

  test('a switch of the protocol', () => {
    const cluster = new RollingCluster('abc', CLASSIC).deploy('web', CLASSIC);
    const { values } = record(watch$(cluster.node('web').of(CLASSIC), 'all'));
    cluster.roll('abc', FAST).untilActive('fastMajority').write('b').run(3000);
    expect(values.at(-1)).toEqual(['0 at a', '1 at b', '2 at c', '3 at b']);
  });

  test.each([2, { partitions: 2, logs: 1 }])('only its own partition of %j', (layout) => {
    const machine = state({ initial: { n: 7 }, apply: (value, by: number) => (value.n += by), read: (value, _: 'n') => value.n });
    const shards = partitioned('shards', layout, multiPaxos(), machine);
    const cluster = new VirtualCluster({ parts: [shards] }).startAll();
    const { all } = cluster.node('b').of(shards);
    const watches = all.map((shard) => record(watch$(shard, 'n')));
    for (const [i, shard] of all.entries()) cluster.run(100).outcome(shard.submit$(i + 2));
    cluster.run(100);
    expect(watches.map(({ values }) => values)).toEqual([
      [7, 9],
      [7, 10],
    ]);
  });

  test.each([
    ['is woken', 0, 3000],
    ['misses all messages that wake it', Number.POSITIVE_INFINITY, 6000],
  ])('an idle group whose leadership returns to a node that its replica cannot reach, if the replica %s', (_, losses, delayMs) => {
    let [lossesLeft, watcher] = [0, ''];
    const lossy = decorate('leader', (actor) => (mailbox$, context) => {
      const isLost = (kind: string) => kind === Kind.endQuiescence && context.self.node === watcher && lossesLeft-- > 0;
      return actor(mailbox$.pipe(filter(({ from, message }) => from.node === watcher || !isLost(message.kind))), context);
    });
    const machine = state({ initial: { n: 7 }, apply: (value, by: number) => (value.n += by), read: (value, _: 'n') => value.n });
    const shards = partitioned('shards', 3, multiPaxos(), machine);
    const cluster = new VirtualCluster({ network: NETWORK, parts: [shards, lossy] }).startAll().run(5000);
    const { name } = shards.groups[0] as { name: string };
    const shardAt = (id: string) => cluster.node(id).of(shards).all[0] as LogClient<number, number, 'n', number>;
    const preferred = cluster.leader(name);
    watcher = cluster.crash(preferred).run(3000).follower(name);
    const { values } = record(watch$(shardAt(watcher), 'n'));
    cluster.run(3000).network.partition([watcher], [preferred]);
    lossesLeft = losses;
    cluster.start(preferred);
    cluster.runUntil(() => cluster.node(preferred).status().groups[name]?.leader === preferred, 120_000);
    cluster.outcome(shardAt(preferred).submit$(2));
    cluster.run(delayMs);
    expect(values).toEqual([7, 9]);
  });

  test('a log whose changes are no longer retained, without fetching the state', async () => {
    const { cluster, at, add, watch, count } = start(countersOn(multiPaxos({ keep: 1, snapshot: { slots: 8 } })));
    const { values } = watch('web');
    const heal = cluster.isolate('web');
    for (let i = 0; i < 30; i++) add(2);
    heal();
    cluster.run(5000);
    add(3);
    cluster.run(100);
    expect([values, count(Kind.readStateFragment)]).toEqual([[7, 67, 70], 0]);
    // The public feed does fetch it.
    await cluster.settle(at('web').changes({ states: true }).next());
    expect(count(Kind.readStateFragment)).toBeGreaterThan(0);
  });

  test('a migration, without fetching the state', async () => {
    const cents = counters.next({ migrate: ({ total }) => ({ total: total * 100 }) });
    const { cluster, add, watch, count } = start();
    add(2);
    const { values } = watch('web');
    for (const id of 'abc') cluster.stopGracefully(id).startAll([id], { parts: [cents] });
    await cluster.settle(cluster.node('a').of(cents).upgrade());
    cluster.run(3000);
    expect([values, count(Kind.readStateFragment)]).toEqual([[9, 900], 0]);
  });

  test.each([multiPaxos(), fastPaxos()])('the timers of a plain state machine (%#)', (protocol) => {
    const machine = stateMachine(() => {
      let expiry = 0;
      return {
        apply: (ttlMs: number, { time }: { time: number }) => (expiry = time + ttlMs),
        query: (_: 'isHeld') => expiry > 0,
        deadline: () => expiry || undefined,
        advance: () => void (expiry = 0),
        snapshot: () => [Buffer.from(String(expiry))],
        restore: (chunks: Iterable<Uint8Array>) => void (expiry = Number(Buffer.concat([...chunks]).toString())),
      };
    });
    const lease = group('lease', protocol, machine);
    const { cluster } = start(counters, {}, lease);
    cluster.outcome(cluster.node('a').of(lease).submit$(3000));
    const watches = ['b', 'web'].map((id) => record(watch$(cluster.node(id).of(lease), 'isHeld')));
    cluster.run(4200);
    for (const { values } of watches) expect(values).toEqual([true, false]);
  });

  test('a restored cluster, from before its node has started', async () => {
    const { cluster, add } = start();
    add(2);
    const [options, storage] = [{ self: 'a', name: 'second', cluster: colocated(['a']) }, new MemoryStorage()];
    await restoreNode(options, [await cluster.settle(backupOf(cluster.node('a'), counters))], memoryStorage(storage), counters);
    const restored = new VirtualCluster({ parts: [counters], seed: 2 });
    restored.storages.set('a', storage);
    const node = restored.create('a', options);
    const { values } = record(watch$(node.of(counters), 'total'));
    restored.run(500).outcome(node.start$());
    restored.run(3000).outcome(node.of(counters).submit$({ add: 3 }));
    restored.run(100);
    expect(values).toEqual([9, 12]);
  });
});

test('the watch of a read that a later version adds waits for that version, while a misspelled name and an ordinary read fail', async () => {
  const second = counters.next({ activation: 'manual', reads: { isOdd: ({ total }) => total % 2 === 1 } });
  const third = second.next({ activation: 'manual', reads: { doubled: ({ total }) => 2 * total } });
  const { cluster } = start();
  for (const id of 'abc') cluster.stopGracefully(id).startAll([id], { parts: [third] });
  const client = cluster.node('a').of(third);
  const watches = (['total', 'isOdd', 'doubled', 'totl' as 'total'] as const).map((read) => record(watch$(client, read)));
  cluster.run(10_000);
  expect(watches.map(({ values }) => values)).toEqual([[7], [], [], []]);
  expect(watches.map(({ end }) => end)).toEqual([undefined, undefined, undefined, expect.any(QueryError)]);
  expect(cluster.outcome(client.query$('isOdd'))).toMatchObject({ code: 'NEWER_VERSION' });
  await cluster.settle(client.upgrade());
  cluster.run(2100);
  expect(watches.map(({ values }) => values)).toEqual([[7], [true], [14], []]);
});

test('a graceful stop does not wait for the reads of watches', () => {
  const { cluster, at, count, dropped } = start();
  dropped.add(Kind.queryResults);
  record(watch$(at('web'), 'total'));
  cluster.run(100);
  expect([count(Kind.submitQueries), cluster.node('web').pendingCalls?.()]).toEqual([1, { replicated: 0 }]);
});

test('a replica sends a watch response only to a reader that has appended a watch request', async () => {
  const { cluster, at, add, watch, count } = start();
  add(2);
  await cluster.settle(at('web').changes().next());
  expect([count(Kind.changePageChunk) > 0, count(Kind.watchResponse)]).toEqual([true, 0]);
  watch('web');
  cluster.run(100);
  expect(count(Kind.watchResponse)).toBeGreaterThan(0);
});

test.each<[string, (n: number) => unknown]>([
  ['nested objects', (n) => ({ list: [{ n }], none: Number.NaN })],
  ['maps', (n) => new Map([[{ id: 1 }, n]])],
  ['sets', (n) => new Set([n])],
  ['dates', (n) => new Date(n)],
  ['bytes', (n) => Uint8Array.of(n)],
  ['undefined and null', (n) => (n === 3 ? undefined : null)],
])('%s are compared by content, even if the subscriber modifies them', (_, create) => {
  const box = replicated({
    initial: { n: 3 },
    commands: { set: (value, n: number) => (value.n = n) },
    reads: { get: ({ n }) => create(n) },
  });
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [box] }).startAll();
  const client = cluster.node('a').of(box);
  const copyAndModify = (result: unknown): unknown => {
    const copy = structuredClone(result);
    if (result instanceof Map || result instanceof Set) result.clear();
    else if (result instanceof Date) result.setTime(4);
    else if (result) Object.assign(result, { 0: 4 });
    return copy;
  };
  const { values } = record(watch$(client, 'get').pipe(map(copyAndModify)));
  for (const n of [3, 4, 4, 3]) cluster.run(100).outcome(client.submit$({ set: n }));
  cluster.run(100);
  expect(values).toEqual([3, 4, 3].map(create));
});

describe('the end of a watch', () => {
  test.each([0, 5, 25, 500])('after %i ms leaves no requests behind', (ms) => {
    const { cluster, at, add, count, watch, dropped } = start();
    if (ms < 10) dropped.add(Kind.watchResponse);
    const { subscription } = record(watch$(at('web'), 'total'));
    cluster.run(ms);
    subscription.unsubscribe();
    cluster.run(100);
    const requests = () => [Kind.submitQueries, Kind.parkReads, Kind.changePageRequest].map(count);
    const before = requests();
    add(2);
    cluster.run(5000);
    expect([requests(), cluster.node('web').pendingCalls?.()]).toEqual([before, { replicated: 0 }]);
    expect(watch('web').values).toEqual([9]);
  });

  test.each(['b', 'web'])('is a completion at a stop of %s: when idle, during a read, and afterwards', (id) => {
    const { cluster, at, watch, dropped } = start();
    const idle = watch(id);
    dropped.add(Kind.queryResults);
    const reading = record(watch$(at(id), 'total'));
    cluster.run(50).stopGracefully(id);
    expect([idle, reading, record(watch$(at(id), 'total'))]).toMatchObject([[7], [], []].map((values) => ({ values, end: 'complete' })));
  });

  test('is an error if the node fails, also afterwards', () => {
    const failure$ = new Subject<never>();
    const failing = decorate('learner', (actor) => (mailbox$, context) => merge(actor(mailbox$, context), failure$));
    const { cluster, at, watch } = start(counters, { mayFail: true }, failing);
    const early = watch('b');
    failure$.error(new Error('broken learner'));
    cluster.run(100);
    for (const { end } of [early, record(watch$(at('b'), 'total'))]) {
      expect(end).toBeInstanceOf(StoppedError);
      expect(String(end)).toContain('broken learner');
    }
  });

  test('is an error if its read throws, and other watches continue', () => {
    const { cluster, at, add, watch } = start();
    const [small, total] = [record(watch$(at('b'), 'small')), watch('b')];
    for (const by of [5, 2]) {
      add(by);
      cluster.run(100);
    }
    expect([small.values, small.end, total.values]).toEqual([[7], expect.any(QueryError), [7, 12, 14]]);
  });

  test('is a typed error at subscription if the protocol has no change feed', () => {
    const value = countersOn(epaxos(undefined, { confirm: false }));
    const { end } = record(watch$(new VirtualCluster({ parts: [value] }).start('a').of(value), 'total'));
    expect(end).toBeInstanceOf(ConfigurationError);
    expect(end).toMatchObject({ code: 'NO_CHANGE_FEED' });
  });
});

test('commands and reads may have the names watch$, query$ and changes', async () => {
  const value = replicated({
    initial: { n: 7 },
    commands: { watch$: (value, by: number) => (value.n += by), changes: () => 'own' },
    reads: { query$: ({ n }) => n },
  });
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  const client = cluster.node('a').of(value);
  const { values } = record<number>(watch$(client, 'query$'));
  expect(await cluster.run(100).settle<number>(client.watch$(2))).toBe(9);
  cluster.run(100);
  expect(values).toEqual([7, 9]);
});

test('the types follow the read, and a test double needs only the members of 0.11', () => {
  const client = new VirtualCluster({ parts: [counters] }).create('a').of(counters);
  expectTypeOf(watch$(client, 'total')).toEqualTypeOf<Observable<number>>();
  expectTypeOf(watch$(client, 'exceeds', 3)).toEqualTypeOf<Observable<boolean>>();
  expectTypeOf(watch$(client, 'total', undefined, { timeout: 5000 })).toEqualTypeOf<Observable<number>>();
  // @ts-expect-error: the options follow the argument.
  watch$(client, 'total', { timeout: 5000 });
  // @ts-expect-error: the argument is missing.
  watch$(client, 'exceeds');
  // @ts-expect-error: the argument is a number.
  watch$(client, 'exceeds', 'three');
  // @ts-expect-error: a command cannot be watched.
  watch$(client, 'add', 2);
  const log = {} as LogClient<number, void, 'name', string>;
  expectTypeOf(watch$(log, 'name')).toEqualTypeOf<Observable<string>>();
  // @ts-expect-error: there is no such query.
  watch$(log, 'age');

  type Released = 'position' | 'upgrade' | `${'submit' | 'query' | 'changes' | 'changeMembers'}${'' | '$'}`;
  expectTypeOf<Pick<typeof log, Released>>().toExtend<typeof log>();
  expectTypeOf<Pick<typeof client, Released | 'add' | 'total' | 'exceeds' | 'small'>>().toExtend<typeof client>();
});
