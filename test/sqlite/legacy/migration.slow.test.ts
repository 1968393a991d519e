import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import { replyCodec } from '../../../packages/sqlite/dist/encoded-reply.js';
import type { Db } from '../../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../../packages/sqlite/dist/legacy/named-write-machine.js';
import { sqlite } from '../../../packages/sqlite/dist/legacy/sqlite.js';
import { MemoryDatabaseStore } from '../../../packages/sqlite/dist/memory-database-store.js';
import { directory } from '../../support/machine.js';
import { EPOCH_MS } from '../../support/virtual-cluster.js';
import { startVirtual } from '../cluster.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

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

const machineWith = (migrate: string): NamedWriteMachine =>
  new NamedWriteMachine(sqlite({ version: 2, before, migrate, ...functions }).versions, new MemoryDatabaseStore(), () => {});

const rebuilding = (rows: string): string => `
  PRAGMA foreign_keys=OFF;
  CREATE TABLE new_users (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO new_users (id) ${rows};
  DROP TABLE users; ALTER TABLE new_users RENAME TO users;
  PRAGMA foreign_keys=ON;`;

const orderOfMissingUser = (machine: NamedWriteMachine): unknown =>
  replyCodec.decode(replyCodec.encode(machine.apply(['order', 9], { index: 0, time: 0 })));

test('rebuilding a table with foreign keys off keeps the referring rows, and keys are enforced afterwards', () => {
  const machine = machineWith(rebuilding('SELECT id FROM users'));
  machine.tryNewest();
  machine.switchTo(2, { index: 0, time: 0 });
  expect(machine.query(['orders'])).toEqual([1, 2]);
  expect(orderOfMissingUser(machine)).toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test('a migration that would leave dangling foreign keys fails in its trial, and changes nothing', () => {
  const machine = machineWith(rebuilding('VALUES (1)'));
  expect(() => machine.tryNewest()).toThrow('rows of orders would refer to rows that users does not have, in "migrate"');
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
  machine.tryNewest();
  machine.switchTo(2, { index: 0, time: 0 });
  const reply = machine.apply(['order', 2n ** 63n - 1n], { index: 0, time: 0 });
  expect(replyCodec.decode(replyCodec.encode(reply))).toMatchObject({ code: 'SQLITE_CONSTRAINT_TRIGGER' });
});

test('time and randomness in a migration come from the log, and are the same on all nodes', async () => {
  const next = sqlite({
    version: 2,
    before,
    migrate: "ALTER TABLE users ADD COLUMN made; UPDATE users SET made = json_array(unixepoch('subsec'), hex(randomblob(8)))",
    write: functions.write,
    read: { made: (db) => db.prepare<[], string>('SELECT made FROM users WHERE id = 1').pluck().get() },
  });

  const cluster = await startVirtual([next, next, next]);
  const nodes = cluster.running.map((id) => cluster.node(id));
  cluster.runUntil(() => nodes.every((node) => node.status().groups.sqlite?.version === 2));
  const [made = '', ...others] = await Promise.all(nodes.map((node) => node.of(next).made(undefined, { consistency: 'sequential' })));
  expect(others).toEqual([made, made]);
  expect(JSON.parse(made)[0] * 1000 - EPOCH_MS).toSatisfy((ms: number) => ms >= 0 && ms <= cluster.scheduler.now());
});

test('a temporary table with AUTOINCREMENT is refused, because its sqlite_sequence would hide that of the database', () => {
  const machine = machineWith('CREATE TEMP TABLE ranks (rank INTEGER PRIMARY KEY AUTOINCREMENT); DROP TABLE ranks');
  expect(() => machine.tryNewest()).toThrow('a temporary table has AUTOINCREMENT');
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
  const machine = new NamedWriteMachine(versions, new MemoryDatabaseStore(), () => {});
  machine.tryNewest();
  expect([machine.inForce, machine.query(['orders'])]).toEqual([1, [1, 2]]);
  machine.switchTo(3, { index: 0, time: 0 });
  expect([machine.inForce, machine.query(['orders'])]).toEqual([3, [1]]);
});

test.each([
  ['the last one fails', '', 'no such table: nowhere'],
  ['the database is large', 'CREATE TABLE large AS SELECT zeroblob(70000000)', 'too large to try them at once'],
])('the trial of several versions, of which one turns keys off, throws if %s', async (_, second, message) => {
  const migrations = [second, rebuilding('SELECT id FROM users'), 'DELETE FROM nowhere'];
  const versions = migrations.map((migrate, i) => ({ version: i + 2, migrate, ...functions }));
  const machine = new NamedWriteMachine([...before.versions, ...versions], new DirectoryStore(await directory()), () => {});
  onTestFinished(() => machine.onDisk?.close());
  machine.switchTo(2, { index: 0, time: 0 });
  expect(() => machine.tryNewest()).toThrow(message);
  expect(machine.inForce).toBe(2);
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
  const [first, second] = [0, 1].map(() => new NamedWriteMachine(versions, new DirectoryStore(folder), () => {})) as [
    NamedWriteMachine,
    NamedWriteMachine,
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

test('in a trial, deferring foreign keys in one version does not affect the next, as in the real upgrade', () => {
  const migrations = ['PRAGMA defer_foreign_keys = ON', 'INSERT INTO orders VALUES (9)'];
  const versions = migrations.map((migrate, i) => ({ version: i + 2, migrate, ...functions }));
  const machine = new NamedWriteMachine([...before.versions, ...versions], new MemoryDatabaseStore(), () => {});
  expect(() => machine.tryNewest()).toThrow('FOREIGN KEY');
  machine.switchTo(3, { index: 0, time: 0 });
  expect(machine.inForce).toBe(2);
});

test.each(['a trial', 'a call that throws'])('all nodes use the same query plan after an ANALYZE in %s', (where) => {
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
  const first = { version: 1, migrate, write, read };
  const machine = new NamedWriteMachine([first, { ...first, version: 2, migrate: 'ANALYZE' }], new MemoryDatabaseStore(), () => {});
  machine.apply(['fill'], { index: 0, time: 0 });
  if (where === 'a trial') machine.tryNewest();
  else machine.apply(['analyze'], { index: 1, time: 0 });
  expect(machine.query(['any'])).toBe(1);
  machine.switchTo(2, { index: 2, time: 0 });
  expect(machine.query(['any'])).toBe(9);
});

test('a migration that later rows have broken leaves the old version active, until a further version repeats it', () => {
  // With this clock stopped, no call is reported as slow.
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const write = { ...functions.write, clear: (db: Db) => db.prepare('DELETE FROM orders').run().changes };
  const first = { ...before.versions[0], write };
  const second = { ...first, version: 2, migrate: 'CREATE UNIQUE INDEX one_each ON orders (user)' };
  const logged: string[] = [];
  const machine = new NamedWriteMachine([first, second], new MemoryDatabaseStore(), (message) => logged.push(message));
  machine.tryNewest();
  machine.apply(['order', 1], { index: 0, time: 0 });
  machine.switchTo(2, { index: 1, time: 0 });
  expect([machine.inForce, logged]).toEqual([1, [expect.stringMatching(/UNIQUE.*Version 1 stays active/)]]);
  machine.apply(['clear'], { index: 2, time: 0 });

  const next = new NamedWriteMachine([first, second, { ...first, version: 3, migrate: '' }], new MemoryDatabaseStore(), () => {});
  next.restore(machine.snapshot());
  // A new leader repeats the version, while the programs of the nodes may differ.
  next.switchTo(2, { index: 3, time: 0 });
  expect(next.inForce).toBe(1);
  next.switchTo(3, { index: 4, time: 0 });
  expect(next.inForce).toBe(3);
});

test('a trial that has succeeded is not repeated', () => {
  const machine = machineWith('CREATE UNIQUE INDEX one_each ON orders (user)');
  machine.apply(['order', 9], { index: 0, time: 0 });
  machine.tryNewest();
  machine.apply(['order', 1], { index: 1, time: 0 });
  expect(() => machine.tryNewest()).not.toThrow();
});
