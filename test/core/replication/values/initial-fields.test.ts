import { colocated, multiPaxos, replicated, watch$ } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, settingsFor } from '../../../support/legacy-format.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

type Fields = Record<string, unknown>;

const keyOf = (path: string): string => path.split('.').at(-1)!;
const parentOf = (value: Fields, path: string): Fields =>
  path
    .split('.')
    .slice(0, -1)
    .reduce((record, key) => record[key] as Fields, value);

const release = (initial: Fields, protocol = multiPaxos(), version = 1) =>
  replicated({
    initial,
    version,
    commands: {
      bump: (value, path: string) => ++(parentOf(value, path)[keyOf(path)] as number),
      drop: (value, path: string) => delete parentOf(value, path)[keyOf(path)],
    },
    reads: { all: (value) => value },
    protocol,
  });
type Release = ReturnType<typeof release>;

const single = (first: Release) => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [first], mayFail: true }).startAll();
  return { cluster, deploy: (next: Release) => cluster.restart('a', { parts: [next] }).of(next) };
};

test.each(['a kill', 'a graceful stop'])('a new field is there for the first command after %s', async (stop) => {
  const first = release({ likes: 0 });
  const { cluster, deploy } = single(first);
  await cluster.settle(cluster.node('a').of(first).bump('likes'));
  if (stop === 'a graceful stop') cluster.stopGracefully('a');
  const second = release({ likes: 0, views: 0, tags: new Map([['a', new Date(1)]]) });
  expect(await cluster.settle(deploy(second).bump('views'))).toBe(1);
  expect(await cluster.settle(deploy(second).all())).toEqual({ likes: 1, views: 1, tags: new Map([['a', new Date(1)]]) });
});

test.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('under %s, the first follower of a rolling deploy adds a field on all replicas, and watches see it', async (_, protocol) => {
  const first = release({ likes: 0 }, protocol());
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const seen: unknown[] = [];
  watch$(cluster.node(leader).of(first), 'all').subscribe((all) => seen.push(all));
  cluster
    .run(1000)
    .stopGracefully(follower)
    .start(follower, { parts: [release({ likes: 0, id: 'new' }, protocol())] });
  cluster.run(3000);
  expect(cluster.leader()).toBe(leader);
  expect(seen).toEqual([{ likes: 0 }, { likes: 0, id: 'new' }]);
  await cluster.settle(cluster.node(leader).of(first).all());
  const { position } = cluster.node(leader).of(first);
  cluster.run(10_000);
  await cluster.settle(cluster.node(leader).of(first).all());
  // The learner has stopped asking, which it does twice a second.
  expect(cluster.node(leader).of(first).position).toBeLessThan(position + 5);
});

test('a deleted field never returns, and a field that a command has created keeps its value', async () => {
  const first = replicated({
    initial: { gone: 1 } as Fields,
    commands: { set: (value) => delete value.gone && (value.own = 5) },
    reads: {},
  });
  const { cluster, deploy } = single(first as never);
  await cluster.settle(cluster.node('a').of(first).set());
  cluster.stopGracefully('a');
  const second = release({ gone: 1, own: 0, added: 0 });
  await cluster.settle(deploy(second).drop('added'));
  expect(await cluster.settle(deploy(second).all())).toEqual({ own: 5 });
});

test('a migrated field never returns, also once the earlier version is deleted', () => {
  const first = release({ old: 1 });
  const second = first.next({ migrate: ({ old }): Fields => ({ renamed: old }) });
  const migrated = testValue(second, { from: testValue(first) });
  expect(testValue(second, { from: migrated }).all()).toEqual({ renamed: 1 });
  migrated.drop('renamed');
  expect(testValue(release({ renamed: 0, added: 2 }, multiPaxos(), 2), { from: migrated }).all()).toEqual({ added: 2 });
});

test('a field is added to a later version too', () => {
  const before = testValue(release({ a: 1 }).next({}));
  expect(testValue(release({ a: 1, b: 2 }).next({}), { from: before }).all()).toEqual({ a: 1, b: 2 });
});

test('a group in log format 10 records its keys at the switch, and adds only later ones', async () => {
  const first = release({ gone: 1, kept: 1 }, multiPaxos(settingsFor(10)));
  const { cluster, deploy } = single(first);
  await cluster.settle(cluster.node('a').of(first).drop('gone'));
  endLegacyFormat();
  const client = deploy(release({ gone: 1, kept: 1 }));
  expect(await cluster.settle(client.all())).toEqual({ kept: 1 });
  expect(await cluster.settle(deploy(release({ gone: 1, kept: 1, added: 1 })).all())).toEqual({ kept: 1, added: 1 });
});

test('a large initial stays, but a node refuses a new field that exceeds commandBytes', async () => {
  const [protocol, large] = [multiPaxos({ commandBytes: 10_000 }), 'x'.repeat(50_000)];
  const { cluster, deploy } = single(release({ large }, protocol));
  expect(await cluster.settle(deploy(release({ large, views: 0 }, protocol)).bump('views'))).toBe(1);
  deploy(release({ large, views: 0, another: large }, protocol));
  cluster.run(5000);
  expect(cluster.failures.map(({ message }) => message)).toEqual([expect.stringMatching(/"another".*"migrate"/)]);
});

test.each(['a kill', 'a graceful stop'])(
  'after %s, a nested field is added, but neither a deleted one nor another random key',
  async (stop) => {
    const initialWith = (stats: Fields) => ({ stats, [crypto.randomUUID()]: 1, admins: { [crypto.randomUUID()]: 1 } });
    const initial = initialWith({ orders: 0, gone: 0 });
    const first = release(initial);
    const { cluster, deploy } = single(first);
    await cluster.settle(cluster.node('a').of(first).drop('stats.gone'));
    if (stop === 'a graceful stop') cluster.stopGracefully('a');
    const client = deploy(release(initialWith({ orders: 5, gone: 0, refunds: 0, byRegion: { eu: 0 } })));
    expect(await cluster.settle(client.bump('stats.refunds'))).toBe(1);
    cluster.run(2000);
    expect(await cluster.settle(client.all())).toEqual({ ...initial, stats: { orders: 0, refunds: 1, byRegion: { eu: 0 } } });
  },
);

test('a key that is not a name is added beside others, and only one of the random keys of three nodes', async () => {
  const first = release({ limits: { 'eu-west': 1 }, admins: {} });
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  await cluster.settle(cluster.node(cluster.leader()).of(first).all());
  const next = () => release({ limits: { 'eu-west': 1, 'us-east': 2 }, admins: { [crypto.randomUUID()]: 1 } });
  const clients = [...cluster.running].map((id) => {
    const part = next();
    return cluster
      .stopGracefully(id)
      .start(id, { parts: [part] })
      .of(part);
  });
  cluster.run(5000);
  const { limits, admins } = await cluster.settle(clients[0]!.all());
  expect([limits, Object.values(admins as Fields)]).toEqual([{ 'eu-west': 1, 'us-east': 2 }, [1]]);
});

test('a group from log format 11 records the nested fields at the switch, and adds only later ones', async () => {
  const first = release({ stats: { gone: 1, kept: 1 } }, multiPaxos({ format: 11 }));
  const { cluster, deploy } = single(first);
  await cluster.settle(cluster.node('a').of(first).drop('stats.gone'));
  const client = deploy(release({ stats: { gone: 1, kept: 1 } }));
  await cluster.settle(client.upgrade());
  cluster.run(2000);
  expect(await cluster.settle(client.all())).toEqual({ stats: { kept: 1 } });
  const last = deploy(release({ stats: { gone: 1, kept: 1, added: 1 } }));
  expect(await cluster.settle(last.all())).toEqual({ stats: { kept: 1, added: 1 } });
});

test('a nested field that a migration has created never returns, and a later one is added beside it', () => {
  const first = release({ stats: {} });
  const migrated = testValue(first.next({ migrate: (): Fields => ({ stats: { gone: 1 }, stock: { gone: 1 } }) }), {
    from: testValue(first),
  });
  for (const path of ['stats.gone', 'stock.gone']) migrated.drop(path);
  const flattened = release({ stats: { gone: 0, added: 1 }, stock: { gone: 0, added: 1 } }, multiPaxos(), 2);
  expect(testValue(flattened, { from: migrated }).all()).toEqual({ stats: { added: 1 }, stock: { added: 1 } });
});

test('a field within a deleted record is not added, and an initial with a cycle gets its new field once', () => {
  const cyclic = (fields: Fields): Fields => Object.assign(fields, { self: fields });
  const before = testValue(release({ gone: {}, ring: cyclic({}) }));
  before.drop('gone');
  const after = testValue(release({ gone: { added: 0 }, ring: cyclic({ added: 0 }) }), { from: before });
  expect(after.bump('ring.self.added')).toBe(1);
  expect(() => after.bump('gone.added')).toThrow('undefined');
});

test('in log format 11, a command that reaches the log before a new field stores no NaN in it', async () => {
  const protocol = multiPaxos({ format: 11 });
  const [first, second] = [release({ likes: 0 }, protocol), release({ likes: 0, views: 0 }, protocol)];
  const cluster = new VirtualCluster({ parts: [first] }).startAll();
  const leader = cluster.leader();
  const client = cluster.node(leader).of(first);
  await cluster.settle(client.bump('likes'));
  const followers = cluster.running.filter((id) => id !== leader);
  cluster.crash(...followers);
  const inFlight = client.bump('views', { deadline: 20_000 }).catch((error) => error.code);
  await cluster.settle(cluster.sleep(10));
  cluster.startAll(followers, { parts: [second] });
  expect(await cluster.settle(inFlight)).toBe('COMMAND_THREW');
  expect(await cluster.settle(cluster.node(followers[0]!).of(second).bump('views'))).toBe(1);
});
