import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drizzleClient, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { eq, relations, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/libsql';
import { migrate } from 'drizzle-orm/libsql/migrator';
import { alias, blob, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { expect, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { virtualClients } from '../cluster.js';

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

test('Drizzle migrates once from three nodes, and runs queries, batches and nested transactions', async () => {
  const migrationsFolder = await directory();
  mkdirSync(join(migrationsFolder, 'meta'));
  const entries = MIGRATIONS.map((statements, idx) => {
    writeFileSync(join(migrationsFolder, `${idx}.sql`), statements.join('--> statement-breakpoint\n'));
    return { idx, when: 1_700_000_000_000 + idx, tag: `${idx}`, breakpoints: true };
  });
  writeFileSync(join(migrationsFolder, 'meta/_journal.json'), JSON.stringify({ entries }));
  const { clients } = await virtualClients(shop);
  const ormOf = (db: SqlClient) => drizzle(drizzleClient(db), { schema: { users } });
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
    readOnly: true,
  });
  expect(await names).toEqual([{ name: 'ada' }, { name: 'ben' }]);
});

test('a write through the database from inside a transaction fails at once, and concurrent ones from outside wait', async () => {
  const { cluster, clients } = await virtualClients(shop);
  await clients[0].execute('CREATE TABLE users (id integer PRIMARY KEY, name text, token text, avatar blob)');
  const db = drizzle(drizzleClient(clients[0]));
  const [mistaken, outside] = await Promise.allSettled([
    db.transaction(async () => {
      await cluster.sleep(100);
      await db.insert(users).values({ name: 'stray' });
    }),
    cluster.sleep(50).then(() => db.insert(users).values({ name: 'outside' })),
  ]);
  expect([mistaken, outside]).toMatchObject([{ reason: { cause: { code: 'SQLITE_MISUSE' } } }, { status: 'fulfilled' }]);
  expect(await db.select({ name: users.name }).from(users)).toEqual([{ name: 'outside' }]);

  await expect(db.transaction(() => db.transaction(async () => {}))).rejects.toMatchObject({ code: 'SQLITE_MISUSE' });
  const hidden = db.transaction(() => Array.fromAsync(['hidden'], (name) => db.insert(users).values({ name })));
  await expect(hidden).rejects.toMatchObject({ cause: { code: 'SQLITE_MISUSE' } });
  await db.transaction(async () => {});
  await db.delete(users);
});

test('migrations are recognized whatever the text of their record, and refused without a record', async () => {
  const [db] = (await virtualClients(shop)).clients;
  await db.batch(['CREATE TABLE "done ""x" (created_at, hash)', 'CREATE TABLE runs (n)']);
  const client = drizzleClient<{ migrate(statements: readonly object[]): Promise<unknown> }>(db);
  const change = { sql: 'INSERT INTO runs VALUES (1)', args: [] };
  const record = { sql: 'with r as (select ?, ?) replace into main.[done "x] select * from r', args: [7, 'hash'] };
  for (let i = 0; i < 2; i++) await client.migrate([change, record]);
  for (const unknown of [[change], [record, change], [change, { sql: 'INSERT INTO runs VALUES (?)', args: [7] }]])
    await expect(client.migrate(unknown)).rejects.toThrow('records its migrations in an unknown way');
  expect((await db.execute('SELECT * FROM runs')).values).toEqual([[1]]);
});

test('two migrations with the same time are each applied once', async () => {
  const { clients } = await virtualClients(shop);
  await clients[0].batch(['CREATE TABLE done (hash, created_at)', 'CREATE TABLE runs (n)']);
  const statements = [1, 2].flatMap((n) => [
    { sql: `INSERT INTO runs VALUES (${n})`, args: [] },
    { sql: 'INSERT INTO done VALUES (?, ?)', args: [`hash ${n}`, 7] },
  ]);
  for (const db of clients) await drizzleClient<{ migrate(all: readonly object[]): Promise<unknown> }>(db).migrate(statements);
  expect((await clients[0].execute('SELECT * FROM runs')).values).toEqual([[1], [2]]);
});

test('Drizzle gets large integers as bigints, and a relational query that would round one is refused', async () => {
  const id = 1234567890123456789n;
  const teams = sqliteTable('teams', { id: integer().primaryKey(), note: text() });
  const players = sqliteTable('players', { id: integer().$type<bigint>().primaryKey(), team: integer(), name: text() });
  const schema = {
    teams,
    players,
    teamRelations: relations(teams, ({ many }) => ({ players: many(players) })),
    playerRelations: relations(players, ({ one }) => ({ of: one(teams, { fields: [players.team], references: [teams.id] }) })),
  };
  const [db] = (await virtualClients(shop)).clients;
  await db.batch(['CREATE TABLE teams (id INTEGER PRIMARY KEY, note)', 'CREATE TABLE players (id INTEGER PRIMARY KEY, team, name)']);
  const orm = drizzle({ client: drizzleClient(db), schema });
  await orm.insert(teams).values({ id: 1, note: `[${id}]` });
  expect((await orm.insert(players).values({ id, team: 1, name: `"${id}` })).lastInsertRowid).toBe(id);
  expect(await orm.select({ id: players.id, team: players.team }).from(players)).toEqual([{ id, team: 1 }]);
  expect(await orm.query.teams.findMany({ with: { players: { columns: { name: true } } } })).toEqual([
    { id: 1, note: `[${id}]`, players: [{ name: `"${id}` }] },
  ]);
  const rounding = () => orm.query.teams.findMany({ with: { players: true } });
  const refusal = { code: 'SQLITE_MISUSE', message: expect.stringContaining('the relation "players"') };
  await expect(rounding()).rejects.toMatchObject({ cause: refusal });
  await expect(orm.batch([rounding()])).rejects.toMatchObject(refusal);
  await expect(orm.batch([orm.insert(teams).values({ id: 2 }), rounding()])).rejects.toMatchObject(refusal);
  expect(await orm.$count(teams)).toBe(1);
});
