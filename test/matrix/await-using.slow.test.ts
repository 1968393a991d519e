import { coordination } from '@synod/coordination';
import { group, memoryStorage, multiPaxos, partitioned, replicated, state } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { testActors } from '@synod/durable-actors/testing';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { virtualClients } from '../sqlite/cluster.js';
import { startAlone } from '../support/single-node.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const DONE = { done: true, value: undefined };
const counter = state({ initial: { total: 0 }, apply: (value, by: number) => (value.total += by), read: (value) => value.total });
const value = replicated({ name: 'value', initial: { total: 0 }, commands: { add: (each, by: number) => (each.total += by) } });
const log = group('log', multiPaxos(), counter);
const shared = partitioned('shared', { partitions: 2, logs: 1 }, multiPaxos(), () => counter);

test('a node stops at the end of the block', async () => {
  const node = await startAlone(memoryStorage(), value);
  {
    await using used = node;
    expect(used.status().state).toBe('running');
  }
  expect(node.status().state).toBe('stopped');
});

test('a change feed ends at the end of the block, also while it waits for a change', async () => {
  const node = new VirtualCluster({ parts: [value, log, shared] }).startAll().autoAdvance().node('a');
  for (const open of [() => node.of(value).changes(), () => node.of(log).changes(), () => node.of(shared).at('key').changes()]) {
    let next: Promise<unknown>;
    {
      await using feed = open();
      next = feed.next();
    }
    expect(await next).toEqual(DONE);
  }
});

test("the feed of an actor's history ends at the end of the block", async () => {
  class Room extends DurableActor {
    readonly posts = history<string>(this, 'posts', { maxEntries: 10 });
  }
  const { actors } = await testActors(durableActors({ actors: { Room } }));
  let next: Promise<unknown>;
  {
    await using posts = actors.Room.history('lobby', 'posts');
    next = posts.next();
  }
  expect(await next).toEqual(DONE);
});

test('a singleton and a job stop at the end of the block, and free their names', async () => {
  const jobs = coordination();
  const coordinator = (await startAlone(memoryStorage(), jobs)).of(jobs);
  for (let round = 0; round < 2; round++) {
    const started = Promise.withResolvers<AbortSignal>();
    {
      await using _singleton = coordinator.singleton('mailer', ({ signal }) => started.resolve(signal));
      await using _job = coordinator.every('0 3 * * *', 'cleanup', () => {});
      expect((await started.promise).aborted).toBe(false);
    }
    expect((await started.promise).aborted).toBe(true);
  }
});

test('a transaction rolls back at the end of the block unless it has committed, and errors keep their codes', async () => {
  const { cluster, clients } = await virtualClients(sqliteDatabase());
  const [db, other] = clients;
  await db.execute('CREATE TABLE orders (item PRIMARY KEY)');
  const order = async (item: string, then: (tx: Awaited<ReturnType<typeof db.begin>>) => Promise<unknown>): Promise<void> => {
    await using tx = await db.begin({ timeout: 1000 });
    await tx.execute('INSERT INTO orders VALUES (?)', [item]);
    await then(tx);
  };
  await order('lamp', (tx) => tx.commit());
  await order('desk', async () => {});
  await expect(order('sofa', () => Promise.reject(new RangeError('no stock')))).rejects.toBeInstanceOf(RangeError);
  await expect(order('lamp', (tx) => tx.commit())).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_PRIMARYKEY' });
  const late = order('rug', (tx) => cluster.sleep(5000).then(() => tx.execute('SELECT 1')));
  await expect(late).rejects.toMatchObject({ code: 'SQLITE_ABORT' });
  await other.execute("INSERT INTO orders VALUES ('bed')", [], { deadline: 900 });
  expect((await other.execute('SELECT item FROM orders ORDER BY item')).values).toEqual([['bed'], ['lamp']]);
});
