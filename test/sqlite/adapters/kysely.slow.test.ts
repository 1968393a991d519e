import { kyselyDialect, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import * as kysely from 'kysely';
import { Migrator } from 'kysely/migration';
import { expect, test } from 'vitest';
import { virtualClients } from '../cluster.js';

const shop = sqliteDatabase();

interface Tables {
  readonly users: { readonly id: kysely.Generated<number>; readonly name: string };
}

test('Kysely migrates once from three nodes, introspects, and runs transactions with savepoints', async () => {
  const { clients } = await virtualClients(shop);
  const up = async (db: kysely.Kysely<Tables>): Promise<void> => {
    await db.schema
      .createTable('users')
      .addColumn('id', 'integer', (id) => id.primaryKey())
      .addColumn('name', 'text')
      .execute();
    await db.insertInto('users').values({ name: 'ada' }).execute();
  };
  const provider = { getMigrations: async () => ({ first: { up } }) };
  const ormOf = (db: SqlClient, foreignKeys = true) => new kysely.Kysely<Tables>({ dialect: kyselyDialect(kysely, db, { foreignKeys }) });
  const outcomes = await Promise.all(clients.map((db) => new Migrator({ db: ormOf(db, false), provider }).migrateToLatest()));
  expect(outcomes.map(({ error, results }) => error ?? results?.length).sort()).toEqual([0, 0, 1]);

  const [a, b] = [ormOf(clients[0]), ormOf(clients[1])];
  expect((await b.introspection.getTables()).map(({ name }) => name)).toEqual(['users']);
  const tx = await a.startTransaction().execute();
  expect((await tx.insertInto('users').values({ name: 'ben' }).executeTakeFirstOrThrow()).insertId).toBe(2n);
  const marked = await tx.savepoint('before').execute();
  await marked.deleteFrom('users').execute();
  await marked.rollbackToSavepoint('before').execute();
  await tx.commit().execute();
  const failing = a.transaction().execute(async (inner) => {
    await inner.deleteFrom('users').execute();
    throw new Error('mine');
  });
  await expect(failing).rejects.toThrow('mine');
  const stray = a.transaction().execute(() => a.deleteFrom('users').execute());
  await expect(stray).rejects.toMatchObject({ code: 'SQLITE_MISUSE' });
  const nested = a.transaction().execute(() => a.transaction().execute(async () => {}));
  await expect(nested).rejects.toMatchObject({ code: 'SQLITE_MISUSE' });
  const read = b.transaction().setAccessMode('read only');
  expect(await read.execute((inner) => inner.selectFrom('users').select('name').execute())).toEqual([{ name: 'ada' }, { name: 'ben' }]);
});

test('Kysely gets large integers as bigints', async () => {
  const id = 1234567890123456789n;
  const [db] = (await virtualClients(shop)).clients;
  await db.execute('CREATE TABLE users (id INTEGER PRIMARY KEY, age)');
  const orm = new kysely.Kysely<{ users: { id: bigint; age: number } }>({ dialect: kyselyDialect(kysely, db) });
  expect((await orm.insertInto('users').values({ id, age: 36 }).executeTakeFirstOrThrow()).insertId).toBe(id);
  expect(await orm.selectFrom('users').selectAll().execute()).toEqual([{ id, age: 36 }]);
});
