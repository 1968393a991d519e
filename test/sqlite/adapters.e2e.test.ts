import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drizzleClient, kyselyDialect, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { eq, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/libsql';
import { migrate } from 'drizzle-orm/libsql/migrator';
import { alias, blob, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import * as kysely from 'kysely';
import { Migrator } from 'kysely/migration';
import { beforeAll, expect, test } from 'vitest';
import { directory } from '../support/machine.js';
import { clientsOf, LONG_DEADLINE } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const shop = sqliteDatabase();

const users = sqliteTable('users', {
  id: integer().primaryKey(),
  name: text().notNull(),
  token: text().$defaultFn(() => crypto.randomUUID()),
  avatar: blob({ mode: 'buffer' }),
});

const MIGRATIONS = [
  ['CREATE TABLE users (id integer PRIMARY KEY, name text);', 'CREATE TABLE posts (user REFERENCES users ON DELETE CASCADE);'],
  ["INSERT INTO users (name) VALUES ('ada');", 'INSERT INTO posts VALUES (1);'],
  [
    'PRAGMA foreign_keys=OFF;',
    'CREATE TABLE `__new_users` (id integer PRIMARY KEY, name text NOT NULL, token text, avatar blob);',
    'INSERT INTO `__new_users` (id, name) SELECT id, name FROM `users`;',
    'DROP TABLE `users`;',
    'ALTER TABLE `__new_users` RENAME TO `users`;',
    'PRAGMA foreign_keys=ON;',
  ],
];

/** Drizzle cannot pass options, and the default deadlines are too short for a machine that stalls. */
const patient = (db: SqlClient): SqlClient => ({
  execute: (text, args) => db.execute(text, args, LONG_DEADLINE),
  batch: (statements) => db.batch(statements, LONG_DEADLINE),
  begin: () => db.begin(LONG_DEADLINE),
  transaction: db.transaction.bind(db),
  importFile: db.importFile.bind(db),
  status: db.status.bind(db),
});

test('Drizzle migrates once from three nodes, and runs queries, batches and nested transactions', async () => {
  const migrationsFolder = await directory();
  mkdirSync(join(migrationsFolder, 'meta'));
  const entries = MIGRATIONS.map((statements, idx) => {
    writeFileSync(join(migrationsFolder, `${idx}.sql`), statements.join('--> statement-breakpoint\n'));
    return { idx, when: 1_700_000_000_000 + idx, tag: `${idx}`, breakpoints: true };
  });
  writeFileSync(join(migrationsFolder, 'meta/_journal.json'), JSON.stringify({ entries }));
  const { clients } = await clientsOf(shop);
  await clients[0].execute('SELECT 1', [], LONG_DEADLINE);
  const ormOf = (db: SqlClient) => drizzle(drizzleClient(patient(db), LONG_DEADLINE), { schema: { users } });
  await Promise.all(clients.map((db) => migrate(ormOf(db), { migrationsFolder })));
  const [a, b] = [ormOf(clients[0]), ormOf(clients[1])];
  expect(await b.all(sql`SELECT name FROM users JOIN posts ON id = user`)).toEqual([{ name: 'ada' }]);

  const [ben] = await a.transaction(async (tx) => {
    const inner = tx.transaction(async (nested) => {
      await nested.delete(users);
      nested.rollback();
    });
    await expect(inner).rejects.toThrow('Rollback');
    return tx
      .insert(users)
      .values({ name: 'ben', avatar: Buffer.of(1) })
      .returning();
  });
  expect(await b.query.users.findFirst({ where: eq(users.id, 2) })).toEqual(ben);
  const other = alias(users, 'other');
  const [updated, pairs] = await b.batch([
    b.update(users).set({ token: 'x' }),
    b.select({ one: users.name, two: other.name }).from(users).innerJoin(other, sql`${other.id} > ${users.id}`),
  ]);
  expect([updated.rowsAffected, pairs]).toEqual([2, [{ one: 'ada', two: 'ben' }]]);

  const names = clients[2].transaction((tx) => drizzle(drizzleClient(tx)).select({ name: users.name }).from(users), {
    ...LONG_DEADLINE,
    readOnly: true,
  });
  expect(await names).toEqual([{ name: 'ada' }, { name: 'ben' }]);
});

interface Tables {
  readonly users: { readonly id: kysely.Generated<number>; readonly name: string };
}

test('Kysely migrates once from three nodes, introspects, and runs transactions with savepoints', async () => {
  const { clients } = await clientsOf(shop);
  const up = async (db: kysely.Kysely<Tables>): Promise<void> => {
    await db.schema
      .createTable('users')
      .addColumn('id', 'integer', (id) => id.primaryKey())
      .addColumn('name', 'text')
      .execute();
    await db.insertInto('users').values({ name: 'ada' }).execute();
  };
  const provider = { getMigrations: async () => ({ first: { up } }) };
  const ormOf = (db: SqlClient, foreignKeys = true) =>
    new kysely.Kysely<Tables>({ dialect: kyselyDialect(kysely, db, { ...LONG_DEADLINE, foreignKeys }) });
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
  const read = b.transaction().setAccessMode('read only');
  expect(await read.execute((inner) => inner.selectFrom('users').select('name').execute())).toEqual([{ name: 'ada' }, { name: 'ben' }]);
});
