import { sqlite, sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import { replyCodec } from '../../../packages/sqlite/dist/encoded-reply.js';
import type { Db } from '../../../packages/sqlite/dist/legacy/call-types.js';
import { directory } from '../../support/machine.js';
import { EPOCH_MS } from '../../support/virtual-cluster.js';
import { startVirtual } from '../cluster.js';
import { ReadableMachine } from '../suites.js';

const functions = {
  write: { order: (db: Db, user: number) => db.prepare('INSERT INTO orders VALUES (?)').run(user).changes },
  read: { orders: (db: Db) => db.prepare('SELECT user FROM orders').pluck().all() },
};
const before = sqlite({
  schema: `
    PRAGMA journal_mode = WAL; PRAGMA foreign_keys = ON;
    CREATE TABLE users (id INTEGER PRIMARY KEY); CREATE TABLE orders (user REFERENCES users ON DELETE CASCADE);
    INSERT INTO users VALUES (1), (2); INSERT INTO orders VALUES (1), (2)`,
  ...functions,
});

const warnings: string[] = [];
const machineWith = (migrate: string): ReadableMachine =>
  new ReadableMachine(sqlite({ version: 2, before, migrate, ...functions }).versions, functions.read, undefined, (line) =>
    warnings.push(line),
  );

const rebuilding = (rows: string): string => `
  PRAGMA foreign_keys=OFF;
  CREATE TABLE new_users (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO new_users (id) ${rows};
  DROP TABLE users; ALTER TABLE new_users RENAME TO users;
  PRAGMA foreign_keys=ON;`;

const orderOfMissingUser = (machine: ReadableMachine): unknown =>
  replyCodec.decode(replyCodec.encode(machine.apply(['order', 9], { index: 0, time: 0 })));

test('rebuilding a table with foreign keys off keeps the referring rows, and keys are enforced afterwards', () => {
  const machine = machineWith(rebuilding('SELECT id FROM users'));
  machine.switchTo(2, { index: 0, time: 0 });
  expect(machine.query(['orders'])).toEqual([1, 2]);
  expect(orderOfMissingUser(machine)).toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test('a migration that would leave dangling foreign keys fails, and changes nothing', () => {
  const machine = machineWith(rebuilding('VALUES (1)'));
  machine.switchTo(2, { index: 0, time: 0 });
  expect(warnings.at(-1)).toContain('rows of orders would refer to rows that users does not have, in "migrate"');
  expect([machine.inForce, machine.query(['orders'])]).toEqual([1, [1, 2]]);
  expect(orderOfMissingUser(machine)).toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test.each([
  '',
  "PRAGMA foreign_keys = 'ON';",
  'SAVEPOINT first; DROP TABLE orders; ROLLBACK TO first;',
  'CREATE TRIGGER t AFTER INSERT ON users BEGIN SELECT CASE WHEN 1 THEN 2 END; SELECT 3; END;',
])('foreign keys are enforced in a migration that does not turn them off: %s', (first) => {
  const machine = machineWith(`${first} DELETE FROM users WHERE id = 1`);
  machine.switchTo(2, { index: 0, time: 0 });
  expect(machine.query(['orders'])).toEqual([2]);
});

test('a table of a later version refuses the largest rowid, too', () => {
  const machine = machineWith(`${rebuilding('SELECT id FROM users')} DROP TABLE orders; CREATE TABLE orders (user INTEGER PRIMARY KEY)`);
  machine.switchTo(2, { index: 0, time: 0 });
  const reply = machine.apply(['order', 2n ** 63n - 1n], { index: 0, time: 0 });
  expect(replyCodec.decode(replyCodec.encode(reply))).toMatchObject({ code: 'SQLITE_CONSTRAINT_TRIGGER' });
});

test('time and randomness in a migration come from the log, and are the same on all nodes', async () => {
  const from = sqlite({
    version: 2,
    before,
    migrate: "ALTER TABLE users ADD COLUMN made; UPDATE users SET made = json_array(unixepoch('subsec'), hex(randomblob(8)))",
    write: functions.write,
  });
  const next = sqliteDatabase({ from });

  const cluster = await startVirtual([next, next, next]);
  const nodes = cluster.running.map((id) => cluster.node(id));
  cluster.runUntil(() => nodes.every((node) => node.status().groups.sqlite?.version === 2));
  const results = await Promise.all(nodes.map((node) => node.of(next).execute('SELECT made FROM users WHERE id = 1')));
  const [made = '', ...others] = results.flatMap(({ values }) => values.flat()) as string[];
  expect(others).toEqual([made, made]);
  expect(JSON.parse(made)[0] * 1000 - EPOCH_MS).toSatisfy((ms: number) => ms >= 0 && ms <= cluster.scheduler.now());
});

test('a temporary table with AUTOINCREMENT is refused, because its sqlite_sequence would hide that of the database', () => {
  const machine = machineWith('CREATE TEMP TABLE ranks (rank INTEGER PRIMARY KEY AUTOINCREMENT); DROP TABLE ranks');
  machine.switchTo(2, { index: 0, time: 0 });
  expect(warnings.at(-1)).toContain('a temporary table has AUTOINCREMENT');
});

test('a temporary table is dropped after its migration, as on a restarted node', () => {
  const machine = machineWith('ALTER TABLE orders RENAME TO old; CREATE TEMP TABLE orders AS SELECT * FROM old');
  machine.switchTo(2, { index: 0, time: 0 });
  expect(() => machine.query(['orders'])).toThrow('no such table: orders');
});

test.each([
  ['before', ['DELETE FROM users WHERE id = 2; INSERT INTO users (id) VALUES (2)', rebuilding('SELECT id FROM users')]],
  ['after', [rebuilding('SELECT id FROM users'), 'DELETE FROM users WHERE id = 2']],
])('when several versions are applied at once, a deletion %s a table rebuild still cascades', (_, [second = '', third = '']) => {
  const { versions } = sqlite({
    version: 3,
    before: sqlite({ version: 2, before, migrate: second, ...functions }),
    migrate: third,
    ...functions,
  });
  const machine = new ReadableMachine(versions, functions.read);
  machine.switchTo(3, { index: 0, time: 0 });
  expect([machine.inForce, machine.query(['orders'])]).toEqual([3, [1]]);
});

test('last_insert_rowid() in a migration does not reflect earlier inserts', () => {
  const machine = machineWith('UPDATE orders SET user = 1 + last_insert_rowid()');
  machine.apply(['order', 2], { index: 7, time: 0 });
  machine.switchTo(2, { index: 8, time: 0 });
  expect(machine.query(['orders'])).toEqual([1, 1, 1]);
});

test('a migrated database has no digest while earlier log entries are replayed', async () => {
  const folder = await directory();
  const { versions } = sqlite({ version: 2, before, migrate: 'CREATE TABLE more (id)', ...functions });
  const [first, second] = [0, 1].map(() => new ReadableMachine(versions, functions.read, new DirectoryStore(folder))) as [
    ReadableMachine,
    ReadableMachine,
  ];
  const checkpoint = [...(first.onDisk?.checkpoint() ?? [])];
  await first.onDisk?.sync?.();
  first.apply(['order', 1], { index: 0, time: 0 });
  first.switchTo(2, { index: 2, time: 0 });
  first.onDisk?.close();

  onTestFinished(() => second.onDisk?.close());
  second.restore(checkpoint);
  second.apply(['order', 1], { index: 0, time: 0 });
  expect(second.digest()).toBe('');
  second.apply(['order', 1], { index: 3, time: 0 });
  expect([second.digest(), second.query(['orders'])]).toEqual([expect.stringMatching(/./), [1, 2, 1, 1]]);
});

test('all nodes use the same query plan after an ANALYZE in a call that throws', () => {
  const write = {
    analyze: (db: Db) => {
      db.prepare('ANALYZE').run();
      throw new Error('no');
    },
    fill: (db: Db) =>
      db
        .prepare("WITH c (x) AS (SELECT 1 UNION SELECT x + 1 FROM c WHERE x < 1000) INSERT INTO jobs SELECT x, 'mail', 1000 - x FROM c")
        .run(),
  };
  const read = { any: (db: Db) => db.prepare("SELECT id FROM jobs WHERE queue = 'mail' AND rank > 990 LIMIT 1").pluck().get() };
  const migrate = 'CREATE TABLE jobs (id, queue, rank); CREATE INDEX queues ON jobs (queue); CREATE INDEX ranks ON jobs (rank); ANALYZE';
  const first = { version: 1, migrate, write };
  const machine = new ReadableMachine([first, { ...first, version: 2, migrate: 'ANALYZE' }], read);
  machine.apply(['fill'], { index: 0, time: 0 });
  machine.apply(['analyze'], { index: 1, time: 0 });
  expect(machine.query(['any'])).toBe(1);
  machine.switchTo(2, { index: 2, time: 0 });
  expect(machine.query(['any'])).toBe(9);
});

test('a migration that later rows have broken leaves the old version active, until a further version repeats it', () => {
  const write = { ...functions.write, clear: (db: Db) => db.prepare('DELETE FROM orders').run().changes };
  const first = { ...before.versions[0], write };
  const second = { ...first, version: 2, migrate: 'CREATE UNIQUE INDEX one_each ON orders (user)' };
  const logged: string[] = [];
  const machine = new ReadableMachine([first, second], {}, undefined, (message) => logged.push(message));
  machine.apply(['order', 1], { index: 0, time: 0 });
  machine.switchTo(2, { index: 1, time: 0 });
  expect([machine.inForce, logged]).toEqual([1, [expect.stringMatching(/UNIQUE.*Version 1 stays active/)]]);
  machine.apply(['clear'], { index: 2, time: 0 });

  const next = new ReadableMachine([first, second, { ...first, version: 3, migrate: '' }], {});
  next.restore(machine.snapshot());
  // A new leader repeats the version, while the programs of the nodes may differ.
  next.switchTo(2, { index: 3, time: 0 });
  expect(next.inForce).toBe(1);
  next.switchTo(3, { index: 4, time: 0 });
  expect(next.inForce).toBe(3);
});

test('an in-memory database of a later version can be replaced by a snapshot after the functions are removed', async () => {
  const from = sqliteDatabase({ from: sqlite({ version: 2, before, migrate: '', ...functions }) });
  const plain = sqliteDatabase({ settings: { snapshot: { slots: 4 }, tail: 1 } });
  const cluster = await startVirtual([from, from, from]);
  cluster.runUntil(() => cluster.node('a').status().groups.sqlite?.version === 2);
  await cluster.node('a').of(from).execute('DELETE FROM orders');
  for (const id of ['a', 'b', 'c']) cluster.stopGracefully(id).start(id, { parts: [plain] });
  cluster.stopGracefully('c');
  for (let i = 0; i < 20; i++) await cluster.node('a').of(plain).execute('INSERT INTO orders VALUES (1)');
  expect(
    (
      await cluster
        .start('c', { parts: [plain] })
        .of(plain)
        .execute('SELECT count(*) FROM orders')
    ).values,
  ).toEqual([[20]]);
});
