import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, createNode, logger, MemoryNetwork, memoryTransport, type RunningNode, silentLogger, startNode } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { type Db, sqlite } from '@synod/sqlite';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { copyDirectory } from '../support/copy-directory.js';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver);

const paymentsWith = (fee: number) =>
  sqlite({
    schema: 'CREATE TABLE payments (amount INTEGER)',
    write: {
      pay: (db, amount: number) =>
        db
          .prepare('INSERT INTO payments VALUES (?) RETURNING amount')
          .pluck()
          .get(amount + fee),
    },
    read: { total: (db) => db.prepare<[], number>('SELECT sum(amount) FROM payments').pluck().get() },
  });

test('a changed write that is replayed after a power cut stops the node, and leaves no trace in the database', async () => {
  const folder = await directory();
  const [data, older] = [join(folder, 'data'), join(folder, 'older')];
  const [previous, changed] = [paymentsWith(0), paymentsWith(5)];
  const partsOf = (payments: typeof previous) =>
    [{ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), smallFileStorage(data), payments] as const;

  const first = await startNode(...partsOf(previous));
  await first.of(previous).pay(1, LONG_DEADLINE);
  await first.stop();
  cpSync(join(data, 'state'), older, { recursive: true });
  const second = await startNode(...partsOf(previous));
  for (let i = 0; i < 3; i++) await second.of(previous).pay(10, LONG_DEADLINE);
  await lastValueFrom(second.stop$(), { defaultValue: undefined });
  // The database had not synced these writes.
  rmSync(join(data, 'state'), { recursive: true });
  cpSync(older, join(data, 'state'), { recursive: true });

  const third = createNode(...partsOf(changed));
  const failure = firstValueFrom(third.failure$);
  await lastValueFrom(third.start$(), { defaultValue: undefined });
  expect(await failure).toMatchObject({ code: 'REPLAY_DIFFERS', message: expect.stringContaining('pay') });
  await lastValueFrom(third.stop$(), { defaultValue: undefined });

  const fourth = await startNode(...partsOf(previous));
  onTestFinished(() => fourth.stop());
  expect(await fourth.of(previous).total(undefined, LONG_DEADLINE)).toBe(31);
});

const INSERT = 'INSERT INTO payments VALUES (?)';
const shopWith = (pay: (db: Db, amount: number) => unknown, changedReplay: 'refuse' | 'accept' = 'refuse') =>
  sqlite({
    schema: 'CREATE TABLE payments (amount INTEGER)',
    write: { pay },
    read: { count: (db) => db.prepare<[], number>('SELECT count(*) FROM payments').pluck().get() },
    settings: { changedReplay },
  });
/** Returns a write whose source text is the same for every `sql`, like one that uses an ORM's table definition. */
const running = (sql: string) => (db: Db, amount: number) => void db.prepare(sql).run(amount);
const strict = (): never => {
  throw new Error('too little');
};

describe.each([
  ['on disk', false],
  ['encrypted', true],
])('a crash right after a write, %s', (_, isEncrypted) => {
  const partsOf = <Shop>(data: string, shop: Shop) => {
    const files = smallFileStorage(data);
    const storage = isEncrypted ? encrypted(files, { current: 'k', keys: { k: Buffer.alloc(32, 7) } }) : files;
    return [{ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, shop] as const;
  };
  /** Returns the data as a crash leaves it: the call is in the log, and its rows are not on disk. */
  const crashAfterCall = async (shop: ReturnType<typeof shopWith>): Promise<string> => {
    const folder = await directory();
    const [data, crashed, synced] = [join(folder, 'data'), join(folder, 'crashed'), join(folder, 'synced')];
    // Finish the first snapshot, which would otherwise race with the copy, and keep the database that it refers to.
    const first = await startNode(...partsOf(data, shop));
    await first.of(shop).count(undefined, LONG_DEADLINE);
    await first.stop();
    if (!isEncrypted) cpSync(join(data, 'state'), synced, { recursive: true });
    const node = await startNode(...partsOf(data, shop));
    await node.of(shop).count(undefined, LONG_DEADLINE);
    await node
      .of(shop)
      .pay(1, LONG_DEADLINE)
      .catch(() => {});
    copyDirectory(data, crashed);
    await node.stop();
    rmSync(join(crashed, 'state'), { recursive: true, force: true });
    if (!isEncrypted) cpSync(synced, join(crashed, 'state'), { recursive: true });
    return crashed;
  };
  const countIn = async (data: string, shop: ReturnType<typeof shopWith>): Promise<number | undefined> => {
    const node = await startNode(...partsOf(data, shop));
    onTestFinished(() => node.stop());
    return node.of(shop).count(undefined, LONG_DEADLINE);
  };
  const lenient = shopWith(running(INSERT));
  const shared = shopWith(running('INSERT INTO payments (amount, fee) VALUES (?, 0)'));
  const migrated = sqlite({ version: 2, before: shared, migrate: 'ALTER TABLE payments ADD fee', write: shared.write, read: shared.read });

  test.each([
    ['has become stricter', shopWith(strict)],
    ['returns without writing', shopWith(() => {})],
    ['uses a changed helper function', shopWith(running('INSERT INTO payments SELECT ? WHERE false'))],
    ['needs a column of the next version', migrated],
  ])('a write that %s stops the node, and the previous program still has the row', async (_, changed) => {
    const data = await crashAfterCall(lenient);
    const node = createNode(...partsOf(data, changed));
    const failure = firstValueFrom(node.failure$);
    await lastValueFrom(node.start$(), { defaultValue: undefined });
    expect(await failure).toMatchObject({ code: 'REPLAY_DIFFERS', message: expect.stringContaining('pay') });
    await lastValueFrom(node.stop$(), { defaultValue: undefined });
    expect(await countIn(data, lenient)).toBe(1);
  });

  const searchable = (sql: string, fee = 0) =>
    shopWith((db, amount) => {
      db.prepare('CREATE VIRTUAL TABLE IF NOT EXISTS notes USING fts5(text)').run();
      const statement = db.prepare(sql);
      statement[statement.reader ? 'get' : 'run'](amount + fee);
    });

  const partial = (into: string, fee: number) =>
    shopWith((db, amount) => {
      db.prepare('CREATE VIRTUAL TABLE IF NOT EXISTS notes USING fts5(amount)').run();
      const insertTwice = db.prepare(`INSERT OR FAIL INTO ${into} (rowid, amount) VALUES (1, ?), (1, 0)`);
      expect(() => insertTwice.run(amount + fee)).toThrow(/constraint/);
    });
  const ARCHIVE = ['INSERT INTO notes SELECT amount FROM payments', 'DELETE FROM payments WHERE amount > 0'];
  const archiving = (statements: readonly string[]) =>
    shopWith((db, amount) => {
      db.prepare('CREATE VIRTUAL TABLE IF NOT EXISTS notes USING fts5(amount)').run();
      db.prepare(INSERT).run(amount);
      for (const sql of statements) db.prepare(sql).run();
    });

  test.each([
    ['a failed statement keeps other rows', partial('payments', 0), partial('payments', 1)],
    ['a failed statement keeps other rows of a virtual table', partial('notes', 0), partial('notes', 1)],
    ['a write to a virtual table has moved', archiving(ARCHIVE), archiving(ARCHIVE.toReversed())],
  ])('the node stops if %s', async (_, before, after) => {
    const node = createNode(...partsOf(await crashAfterCall(before), after));
    const failure = firstValueFrom(node.failure$);
    await lastValueFrom(node.start$(), { defaultValue: undefined });
    expect(await failure).toMatchObject({ code: 'REPLAY_DIFFERS' });
    await lastValueFrom(node.stop$(), { defaultValue: undefined });
  });

  test.each([7, 8])('calls from before and after an upgrade from format %i replay under their own rules', async (format) => {
    const folder = await directory();
    const [data, crashed] = [join(folder, 'data'), join(folder, 'crashed')];
    const shop = partial('payments', 0);
    const write = { ...shop.write, add: running(INSERT) };
    const inFormat = (settings: { format?: number }) => sqlite({ schema: shop.versions[0].migrate, write, read: shop.read, settings });
    const [older, newer] = [inFormat({ format }), inFormat({})];
    const first = await startNode(...partsOf(data, older));
    await first.of(older).add(1, LONG_DEADLINE);
    await first.stop();
    const node = await startNode(...partsOf(data, newer));
    for (const name of ['pay', 'add'] as const) await node.of(newer)[name](2, LONG_DEADLINE);
    expect(await node.of(newer.group).upgrade(LONG_DEADLINE)).toBeGreaterThanOrEqual(9);
    for (const name of ['pay', 'add'] as const) await node.of(newer)[name](3, LONG_DEADLINE);
    copyDirectory(data, crashed);
    await node.stop();
    expect(await countIn(crashed, newer)).toBe(3);
  });

  test('an edited schema does not apply to a database that was never shut down', async () => {
    const folder = await directory();
    const [data, crashed] = [join(folder, 'data'), join(folder, 'crashed')];
    const withSchema = (schema: string) => sqlite({ schema, write: lenient.write, read: lenient.read });
    const node = await startNode(...partsOf(data, lenient));
    for (let i = 0; i < 3; i++) await node.of(lenient).pay(1, LONG_DEADLINE);
    await expect.poll(() => node.status().groups.sqlite?.snapshot).toBeGreaterThan(0);
    copyDirectory(data, crashed);
    await node.stop();
    expect(await countIn(crashed, withSchema('CREATE TABLE payments (amount INTEGER UNIQUE ON CONFLICT REPLACE)'))).toBe(3);
  });

  test('reformatted SQL for a virtual table is replayed', async () => {
    const data = await crashAfterCall(searchable('INSERT INTO notes VALUES (?)'));
    expect(await countIn(data, searchable('insert into notes -- a note\n values(?)'))).toBe(0);
  });

  test.each([
    ['INSERT INTO notes VALUES (?)', 'INSERT INTO notes VALUES (substr(?, 1, 0))', 0],
    ["INSERT INTO notes VALUES (? || ' ')", "INSERT INTO notes VALUES (? || '')", 0],
    ['INSERT INTO notes VALUES (?) RETURNING rowid', 'INSERT INTO notes VALUES (?) RETURNING rowid', 1],
    ['CREATE TABLE copy AS SELECT ? AS amount', 'CREATE TABLE copy AS SELECT ? AS amount', 1],
  ])('changed SQL or values stop the node although the rows have no checksum: %s', async (before, after, fee) => {
    const node = createNode(...partsOf(await crashAfterCall(searchable(before)), searchable(after, fee)));
    const failure = firstValueFrom(node.failure$);
    await lastValueFrom(node.start$(), { defaultValue: undefined });
    expect(await failure).toMatchObject({ code: 'REPLAY_DIFFERS' });
    await lastValueFrom(node.stop$(), { defaultValue: undefined });
  });

  test('a write whose text has changed but whose rows have not is replayed', async () => {
    const reformatted = shopWith((db, amount) => void db.prepare(`${INSERT}\n`).run(amount));
    expect(await countIn(await crashAfterCall(lenient), reformatted)).toBe(1);
  });

  test('an unchanged write may refuse the call again', async () => {
    expect(await countIn(await crashAfterCall(shopWith(strict)), shopWith(strict))).toBe(0);
  });

  test("changedReplay: 'accept' lets a changed write refuse a call that had succeeded", async () => {
    expect(await countIn(await crashAfterCall(lenient), shopWith(strict, 'accept'))).toBe(0);
  });
});

test('after nodes stop under load, a stricter write loses no acknowledged row', async () => {
  const [folder, ids] = [await directory(), ['a', 'b', 'c']];
  const startAll = (shop: ReturnType<typeof shopWith>) => {
    const network = new MemoryNetwork();
    const storageOf = (self: string) => encrypted(smallFileStorage(join(folder, self)), { current: 'k', keys: { k: Buffer.alloc(32, 7) } });
    return Promise.all(
      ids.map((self) =>
        startNode({ self, cluster: colocated(ids) }, memoryTransport(network), storageOf(self), shop, logger(silentLogger)),
      ),
    );
  };
  const lenient = shopWith(running(INSERT));
  const nodes = await startAll(lenient);
  await nodes[0]?.of(lenient).count(undefined, LONG_DEADLINE);
  const leaderId = await vi.waitUntil(() => nodes[0]?.status().groups.sqlite?.leader, LONG_DEADLINE.deadline);
  const leader = nodes[ids.indexOf(leaderId)] as RunningNode;
  let acknowledged = 0;
  const payUntilStopped = async (): Promise<void> => {
    for (;;)
      await leader
        .of(lenient)
        .pay(1, LONG_DEADLINE)
        .then(() => acknowledged++);
  };
  const load = Promise.allSettled(Array.from({ length: 4 }, payUntilStopped));
  await expect.poll(() => acknowledged).toBeGreaterThan(20);
  await Promise.all(nodes.filter((node) => node !== leader).map((node) => node.stop()));
  await leader.stop();
  await load;

  const changed = shopWith(strict);
  const restarted = await startAll(changed);
  onTestFinished(async () => void (await Promise.allSettled(restarted.map((node) => node.stop()))));
  for (const node of restarted) expect(await node.of(changed).count(undefined, LONG_DEADLINE)).toBeGreaterThanOrEqual(acknowledged);
});
