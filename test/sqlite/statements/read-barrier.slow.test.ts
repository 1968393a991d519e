import { type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { BARRIER } from '../../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../../packages/sqlite/dist/statements/local-replica.js';
import { runUntilRepaired, virtualClients } from '../cluster.js';

test('a node that cannot reach the leader reads the newest rows from its own replica', async () => {
  const shop = sqliteDatabase();
  const { cluster, clients } = await virtualClients(shop);
  await clients[0].execute('CREATE TABLE t (id)');
  const [leader, reader] = [cluster.node(cluster.leader()), cluster.node(cluster.follower())];
  await reader.of(shop).execute('SELECT 1');
  const transport = cluster.memoryNetwork.find(leader.id)!;
  const send = transport.send.bind(transport);
  vi.spyOn(transport, 'send').mockImplementation((to, frame) => to !== reader.id && send(to, frame));

  await leader.of(shop).execute('INSERT INTO t VALUES (1)');
  expect((await reader.of(shop).execute('SELECT id FROM t')).values).toEqual([[1]]);
});

describe('on a leader that computes other rows than the majority', () => {
  const DIVERGING_WRITE = 'UPDATE items SET name = (SELECT name FROM source)';
  const READ = 'SELECT name FROM items';

  const start = async () => {
    const shop = sqliteDatabase();
    const { cluster, clients } = await virtualClients(shop);
    const [a, , c] = clients;
    await a.batch(["CREATE TABLE items AS SELECT 'old' AS name", "CREATE TABLE source AS SELECT 'right' AS name"]);
    if (cluster.leader() !== 'c') await cluster.node(cluster.leader()).transferLeadership({ to: 'c' });
    await cluster.sleep(1000);
    const db = LocalReplica.find(await cluster.node('c').of(shop.group).query(BARRIER))!.database();
    db.commit();
    db.connection.exec("UPDATE source SET name = 'wrong'");
    return { cluster, a, c, db };
  };

  test.each([
    ['rows', (c: SqlClient) => c.execute(READ)],
    ['an error', (c: SqlClient) => c.execute("SELECT name FROM items WHERE json(iif(name = 'wrong', '{', '1'))")],
  ])('a write that is applied between the barrier and the read does not show in %s', async (_, read) => {
    const { cluster, a, c, db } = await start();
    const { base } = db;
    let write: Promise<unknown> | undefined;
    const { find } = LocalReplica;
    const spy = vi.spyOn(LocalReplica, 'find').mockImplementationOnce((id) => {
      write = a.execute(DIVERGING_WRITE);
      cluster.runUntil(() => db.base > base);
      return find(id);
    });
    onTestFinished(() => spy.mockRestore());
    expect((await read(c)).values).toEqual([['right']]);
    await write;
    runUntilRepaired(cluster);
  });

  test('a transaction that gets the write turn with the diverging write does not see its rows', async () => {
    const { cluster, a, c } = await start();
    const first = await a.begin();
    await first.execute(DIVERGING_WRITE);
    const seen: unknown[] = [];
    const second = c.transaction(async (tx) => void seen.push(...(await tx.execute(READ)).values.flat()));
    await cluster.sleep(100);
    await Promise.allSettled([first.commit(), second]);
    runUntilRepaired(cluster);
    expect(seen).not.toContain('wrong');
    expect((await c.transaction((tx) => tx.execute(READ))).values).toEqual([['right']]);
  });

  test('a write does not return rows that the majority has not stored', async () => {
    const { cluster, a, c } = await start();
    await expect(c.execute(`${DIVERGING_WRITE} RETURNING name`)).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    runUntilRepaired(cluster);
    expect((await a.execute(READ)).values).toEqual([['right']]);
  });
});

const INSERT = "INSERT INTO items (name) VALUES ('new')";

test.each([
  ['a statement', (client: SqlClient) => client.execute(INSERT)],
  ['a transaction', (client: SqlClient) => client.transaction((tx) => tx.execute(INSERT))],
])('%s on a follower does not return a row ID that the majority has not assigned', async (_, insert) => {
  const shop = sqliteDatabase();
  const { cluster, clients } = await virtualClients(shop);
  await clients[0].execute('CREATE TABLE items (id INTEGER PRIMARY KEY, name)');
  await cluster.sleep(1000);
  const follower = cluster.node(cluster.follower());
  const db = LocalReplica.find(await follower.of(shop.group).query(BARRIER))!.database();
  db.commit();
  db.connection.exec("INSERT INTO items VALUES (7, 'wrong')");

  await expect(insert(follower.of(shop))).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  runUntilRepaired(cluster);
  expect((await follower.of(shop).execute('SELECT * FROM items')).values).toEqual([[1, 'new']]);
});

test('the writes of one batch that return rows share a confirming query', async () => {
  const shop = sqliteDatabase();
  const { cluster, clients } = await virtualClients(shop);
  await clients[0].execute('CREATE TABLE items (id INTEGER PRIMARY KEY, name)');
  const follower = cluster.node(cluster.follower());
  const query = vi.spyOn(follower.of(shop.group), 'query');
  const results = await Promise.all(Array.from({ length: 64 }, () => follower.of(shop).execute(`${INSERT} RETURNING id`)));
  expect(new Set(results.flatMap(({ values }) => values.flat())).size).toBe(64);
  const confirming = query.mock.calls.filter(([, options]) => String(options?.consistency) === 'synod:confirmed');
  expect(confirming.length).toBeGreaterThan(0);
  expect(confirming.length).toBeLessThanOrEqual(4);
});
