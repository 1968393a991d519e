import { colocated, multiPaxos, replicated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

type Prices = { prices: Record<string, number> };
const commands = { set: (value: Prices, [article, price]: readonly [string, number]) => (value.prices[article] = price) };
const reads = { all: (value: { readonly prices: Readonly<Record<string, number>> }) => value.prices };
const toCents = ({ prices }: Prices): Prices => ({
  prices: Object.fromEntries(Object.entries(prices).map(([article, price]) => [article, price * 100])),
});

const versionsUnder = (protocol: () => ReturnType<typeof multiPaxos>) => {
  const euros = replicated({ protocol: protocol(), initial: { prices: {} } as Prices, commands, reads });
  const cents = euros.next({ version: 8, activation: 'manual', migrate: toCents });
  const onlyCents = replicated({ protocol: protocol(), version: 8, initial: { prices: { salt: 1 } } as Prices, commands, reads });
  return { euros, cents, onlyCents };
};
const { euros, cents, onlyCents } = versionsUnder(multiPaxos);

const ALL = ['a', 'b', 'c'];
const LONG = { deadline: 60_000 };
const statusOf = (cluster: VirtualCluster, field: string): unknown[] =>
  cluster.running.map((id) => cluster.node(id).status().groups.replicated?.[field]);

/** Starts a cluster in which milk costs 1 euro, and restarts the nodes in `upgraded` with the program that has both versions. */
const deployed = async (upgraded = ALL, programs = { euros, cents }): Promise<VirtualCluster> => {
  const cluster = new VirtualCluster({ parts: [programs.euros], mayFail: true }).startAll().autoAdvance();
  await cluster.node('a').of(programs.euros).set(['milk', 1]);
  for (const id of upgraded) cluster.restart(id, { parts: [programs.cents] });
  return cluster;
};

describe('upgrade()', () => {
  test('resolves only once the version is active, even if it is called before the nodes have tried the migration', async () => {
    const cluster = await deployed();
    await cluster.node('a').of(cents).upgrade(LONG);
    expect(cluster.node('a').status().groups.replicated?.version).toBe(8);
  });

  test('rejects while a node runs the old program', async () => {
    const cluster = await deployed(['a', 'b']);
    await expect(cluster.node('a').of(cents).upgrade()).rejects.toMatchObject({
      code: 'NEWER_VERSION',
      message: expect.stringContaining('version 1 of the state machine is still active'),
    });
  });
});

describe('deleting earlier versions', () => {
  test.each([
    ['Multi-Paxos', multiPaxos],
    ['Fast Paxos', fastPaxos],
  ])('with %s, the status allows it after the switch, and the new program serves crashed and new nodes', async (_, protocol) => {
    const programs = versionsUnder(protocol);
    const cluster = await deployed(ALL, programs);
    await cluster.sleep(5000);
    expect(statusOf(cluster, 'canDeleteBefore')).toEqual([false, false, false]);
    await cluster.node('a').of(programs.cents).upgrade(LONG);
    await cluster.until(() => statusOf(cluster, 'canDeleteBefore').every(Boolean));

    // The other nodes still retain the whole log, which the new node cannot execute.
    const parts = [programs.onlyCents];
    const added = cluster.start('d', { joins: true, parts }).of(programs.onlyCents);
    await added.changeMembers({ add: ['d'] }, LONG);
    expect(await added.all(undefined, LONG)).toMatchObject({ milk: 100 });
    for (const id of ALL) cluster.restart(id, { parts });
    await added.set(['tea', 300], LONG);
    expect(await cluster.node('b').of(programs.onlyCents).all(undefined, LONG)).toEqual({ milk: 100, salt: 1, tea: 300 });
    expect(statusOf(cluster, 'version')).toEqual([8, 8, 8, 8]);
    expect(cluster.failures).toEqual([]);
  });

  test('a new group starts at that version, and can have further ones', async () => {
    const cluster = new VirtualCluster({ parts: [onlyCents] }).startAll().autoAdvance();
    await cluster.node('a').of(onlyCents).set(['milk', 1]);
    const v9 = onlyCents.next({ migrate: toCents });
    for (const id of ALL) cluster.restart(id, { parts: [v9] });
    await cluster.node('a').of(v9).upgrade(LONG);
    expect(await cluster.node('a').of(v9).all()).toEqual({ salt: 100, milk: 100 });
    expect(cluster.node('a').status().groups.replicated?.version).toBe(9);
  });

  test.each(['crash', 'stopGracefully'] as const)('too early, after a %s, is refused and loses nothing', async (stop) => {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [euros], mayFail: true }).startAll();
    await cluster.settle(cluster.node('a').of(euros).set(['milk', 1]));
    cluster[stop]('a');
    const failure = (): unknown => {
      try {
        return cluster.startAll(['a'], { parts: [onlyCents] }).failures[0];
      } catch (error) {
        return error;
      }
    };
    expect(JSON.stringify(failure(), ['code', 'cause'])).toContain('MISSING_VERSION');
    expect(
      await cluster.settle(
        cluster
          .restart('a', { parts: [euros] })
          .of(euros)
          .all(),
      ),
    ).toEqual({ milk: 1 });
  });

  test.each([0, 1.5, '8'])('the version %j is refused', (version) => {
    expect(() => replicated({ version: version as number, initial: {}, commands: {} })).toThrow(
      expect.objectContaining({ code: 'BAD_VERSION' }),
    );
  });
});

describe('a change feed', () => {
  type Feed = ReturnType<ReturnType<typeof cents.on>['changes']>;

  const take = async (feed: Feed, count: number) => {
    const items = [];
    while (items.length < count) {
      const next = await feed.next();
      if (next.done) break;
      const { command, state, migrated, position } = next.value;
      items.push({ position, shown: state === undefined ? command[1][0] : { migrated, ...state.query('all') } });
    }
    return items;
  };
  const shown = async (feed: Feed, count: number): Promise<unknown[]> => (await take(feed, count)).map((item) => item.shown);

  test('delivers the migrated state to a consumer that is waiting', async () => {
    const client = (await deployed()).node('a').of(cents);
    const feed = client.changes({ begin: 'state' });
    expect(await shown(feed, 1)).toEqual([{ milk: 1 }]);
    const next = shown(feed, 1);
    await client.upgrade(LONG);
    expect(await next).toEqual([{ migrated: true, milk: 100 }]);
    await client.set(['tea', 300]);
    expect(await shown(feed, 1)).toEqual(['tea']);
  });

  test('delivers every command to a lagging consumer, and then the state, even if the consumer restarts in between', async () => {
    const client = (await deployed()).node('a').of(cents);
    await client.set(['tea', 3], LONG);
    await client.upgrade(LONG);
    await client.set(['cake', 450]);
    await client.set(['jam', 200]);
    // The feed fetches the state from the local replica, which has executed every command once this read returns.
    await client.all();
    const state = { migrated: true, milk: 100, tea: 300, cake: 450, jam: 200 };
    const items = await take(client.changes({ states: true }), 5);
    expect(items.map((item) => item.shown)).toEqual(['milk', 'tea', 'cake', 'jam', state]);
    expect(await shown(client.changes({ after: items[2]?.position, states: true }), 2)).toEqual(['jam', state]);
    expect(await shown(client.changes({ after: items[3]?.position, states: true }), 1)).toEqual([state]);
    await client.set(['oil', 1]);
    expect(await shown(client.changes({ after: items[4]?.position, states: true }), 1)).toEqual(['oil']);
    expect(await shown(client.changes({ after: items[2]?.position }), 2)).toEqual(['jam', 'oil']);
  });

  test('keeps delivering commands to a client whose program lacks the new version', async () => {
    const cluster = await deployed();
    const client = cluster.node('a').of(cents);
    await client.upgrade(LONG);
    await client.set(['cake', 450]);
    const feed = cluster
      .start('z', { parts: [euros] })
      .of(euros)
      .changes({ states: true });
    expect(await shown(feed as Feed, 2)).toEqual(['milk', 'cake']);
  });

  test('starts with the first command if the group was created at a later version', async () => {
    const client = new VirtualCluster({ parts: [cents] }).startAll().autoAdvance().node('a').of(cents);
    await client.upgrade(LONG);
    await client.set(['tea', 300]);
    expect(await shown(client.changes({ states: true }), 1)).toEqual(['tea']);
  });
});
