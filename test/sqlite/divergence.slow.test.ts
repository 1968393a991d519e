import { type Db, sqlite, sqliteDatabase } from '@synod/sqlite';
import { beforeAll, expect, test } from 'vitest';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';
import { statementMachine } from '../../packages/sqlite/dist/sqlite-machine.js';
import { packTransactions } from '../../packages/sqlite/dist/statements/entry.js';
import { encodeArguments } from '../../packages/sqlite/dist/statements/values.js';
import { runUntilRepaired, startVirtual } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver);

/** Returns a database whose results do not depend on `nameOf`, although its rows do. */
const items = (nameOf: (name: string) => string, schema = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)') =>
  sqlite({
    schema,
    write: { add: (db, name: string) => db.prepare('INSERT INTO items (name) VALUES (?)').run(nameOf(name)).changes },
    read: { count: (db) => db.prepare<[], number>('SELECT count(*) FROM items').pluck().get() },
  });

const same = items((name) => name);

test('a node that keeps writing other rows than the majority is repaired twice and then stops, although its results are the same', async () => {
  const cluster = await startVirtual([same, same, items((name) => name.toUpperCase())], { mayFail: true });

  const a = cluster.node('a');
  for (const repairs of [1, 2]) {
    expect(await a.of(same).add('pen')).toBe(1);
    runUntilRepaired(cluster, repairs);
  }
  expect(await a.of(same).add('pen')).toBe(1);
  expect(cluster.runUntil(() => cluster.running.length < 3).running).toEqual(['a', 'b']);
  expect(cluster.failures).toMatchObject([{ code: 'ANSWERED_ALONE' }]);
  expect(await a.of(same).add('ink')).toBe(1);
  expect(await a.of(same).count()).toBe(4);
  expect(a.status().groups.sqlite?.engine).toMatch(/^SQLite 3\.\d+\.\d+$/);
});

test.each([
  'INSERT INTO notes VALUES (…)',
  'INSERT INTO notes VALUES (…) RETURNING rowid',
  'INSERT OR FAIL INTO notes (rowid, text) VALUES (1, …), (1, 0)',
])('a node that writes other rows to a virtual table is repaired before it serves them: %s', async (sql) => {
  const notesWith = (text: string) =>
    sqlite({
      schema: 'CREATE VIRTUAL TABLE notes USING fts5(text)',
      write: {
        add: (db) => {
          try {
            db.prepare(sql.replace('…', `'${text}'`)).run();
          } catch {
            // `OR FAIL` has kept the first row.
          }
        },
      },
      read: { all: (db) => db.prepare('SELECT text FROM notes').pluck().all() },
    });
  const [original, changed] = [notesWith('pen'), notesWith('')];
  const cluster = await startVirtual([original, original, changed]);
  await cluster.node('a').of(original).add();
  expect(await cluster.node('c').of(changed).all()).toEqual(['pen']);
  runUntilRepaired(cluster);
});

test('rows that depend on a clock or randomness are reported in the log', async () => {
  const random = items((name) => `${name} ${Math.random()}`);
  const cluster = await startVirtual([random, random, random]);
  await cluster.node('a').of(random).add('pen');
  expect(cluster.run(5000).log.join('\n')).toMatch(/a, b, c all diverged from each other at slot.*randomness/);
  expect(cluster.running).toEqual(['a', 'b', 'c']);
});

test('a node whose schema differs is repaired, and one that only formats it differently is not', async () => {
  const written = items((name) => name, 'create table if not exists [items] (\n  "id" integer primary key, -- counted\n  name text\n)');
  const larger = items((name) => name, 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, price INTEGER)');
  const cluster = await startVirtual([same, written, larger]);
  await cluster.node('a').of(same).add('pen');
  runUntilRepaired(cluster);
  expect(cluster.log.filter((line) => line.includes('sets its state aside'))).toEqual([
    expect.stringContaining('differently from a and b'),
  ]);
  expect(cluster.running).toEqual(['a', 'b', 'c']);
});

const uniqueIn = (columns: string, format: number) =>
  sqlite({
    schema: `CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, UNIQUE (${columns}) ON CONFLICT REPLACE)`,
    write: same.write,
    read: same.read,
    settings: { format },
  });

test.each([7, 8, 9])('in format %i, a node whose edited constraint replaces rows is repaired before it serves them', async (format) => {
  const [original, edited] = [uniqueIn('name, id', format), uniqueIn('name', format)];
  const cluster = await startVirtual([original, original, edited]);
  for (let i = 0; i < 2; i++) await cluster.node('a').of(original).add('pen');
  expect(await cluster.node('c').of(edited).count()).toBe(2);
  runUntilRepaired(cluster);
});

test('an edited constraint is also noticed if the database has only ever run statements', async () => {
  const original = sqliteDatabase({ from: uniqueIn('name, id', 9) });
  const edited = sqliteDatabase({ from: uniqueIn('name', 9) });
  const cluster = await startVirtual([original, original, edited]);
  await cluster.node('a').of(original).execute("INSERT INTO items VALUES (1, 'pen'), (2, 'pen')");
  expect((await cluster.node('c').of(edited).execute('SELECT count(*) FROM items'))?.values).toEqual([[2]]);
  runUntilRepaired(cluster);
});

test('replicas compare the stored values, and not the text of statements', () => {
  const digestAfter = (sql: string): string => {
    const write = { add: (db: Db) => db.prepare(sql).run().changes };
    const machine = new NamedWriteMachine([{ ...same.versions[0], write }], new MemoryDatabaseStore(), () => {});
    const { batch } = machine.codecs.command;
    for (const call of batch?.decodeAll(batch.encodeAll([['add']])) ?? []) machine.apply(call, { index: 0, time: 0 });
    return machine.digest();
  };
  const digest = digestAfter("INSERT INTO items VALUES (1, 'pen')");
  expect(digestAfter("insert into items (name)\n  values ('p' || 'en')")).toBe(digest);
  expect(digestAfter("INSERT INTO items VALUES (1, 'ink')")).not.toBe(digest);
});

test('the result of an entry of statements depends on its rows, so busy replicas compare them too', () => {
  const resultOf = (value: string): Uint8Array => {
    const statements = ['CREATE TABLE items (name)', `INSERT INTO items VALUES (${value})`].map((sql) => [sql, encodeArguments()] as const);
    const turn = { writer: 'a 1', seq: 1, base: 1, next: 'release', leaseMs: 1000, isolation: null } as const;
    const entry = { ...turn, ...packTransactions([[0, new Uint8Array(16), false, statements]]) };
    return statementMachine(new MemoryDatabaseStore(), () => {}).apply(entry, { index: 0, time: 0 }).bytes;
  };
  expect(resultOf('1 + 1')).toEqual(resultOf('2'));
  expect(resultOf('3')).not.toEqual(resultOf('2'));
});
