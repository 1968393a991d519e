import type { Db, SqlClient, SqliteDatabase } from '@synod/sqlite';
import { firstValueFrom, merge } from 'rxjs';
import { expect, vi } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Packages, type RunOptions, withNodes } from './data-set.js';

export const NAMED_WRITES_KEYS = { current: 'test', keys: { test: Uint8Array.from({ length: 32 }, (_, i) => i) } };

const SCHEMA = `
  CREATE TABLE seats (id INTEGER PRIMARY KEY AUTOINCREMENT, seat TEXT UNIQUE, big INTEGER, at DEFAULT CURRENT_TIMESTAMP, code DEFAULT (randomblob(4)));
  CREATE VIRTUAL TABLE notes USING fts5(body)`;

const CONTENTS = `
  SELECT concat_ws(' ', id, seat, big, at, hex(code), price, (SELECT body FROM notes WHERE rowid = id)) FROM seats ORDER BY id`;

/** The client that release 0.13 returns for a database with named writes. */
type NamedClient = Record<'book' | 'copy' | 'fail', (seat: string, options: object) => Promise<unknown>>;

/** Returns both versions of a database with named writes. With another `note`, a write has other rows and the same result. */
export const namedShopOf = ({ sqlite: { sqlite } }: Pick<Packages, 'sqlite'>, note = 'booked') => {
  const write = {
    book: (db: Db, seat: string, { random }: { random(): number }) => {
      const { lastInsertRowid } = db.prepare('INSERT INTO seats (seat, big) VALUES (?, ?)').run(seat, 2n ** 62n + 1n);
      db.prepare('INSERT INTO notes (rowid, body) VALUES (?, ?)').run(lastInsertRowid, `${note} ${random()}`);
      return lastInsertRowid;
    },
    // A named write reads this integer rounded, and its replay must do so too.
    copy: (db: Db, seat: string) =>
      db.prepare('UPDATE seats SET big = ? WHERE seat = ?').run(db.prepare('SELECT max(big) FROM seats').pluck().get(), seat).changes,
    fail: (db: Db, seat: string) => {
      db.prepare('DELETE FROM seats').run();
      throw new Error(`no ${seat}`);
    },
  };
  const first = sqlite({ name: 'shop', schema: SCHEMA, write, read: {} });
  const migrate = 'ALTER TABLE seats ADD price; UPDATE seats SET price = abs(random()) % 100';
  return [first, sqlite({ version: 2, before: first, migrate, write, read: {} })] as const;
};

const namedRowsOf = async (db: SqlClient): Promise<readonly unknown[]> => (await db.execute(CONTENTS, [], LONG_DEADLINE)).values.flat();

/** Starts the nodes, upgrades the log, and returns the rows on which all agree after a statement. */
export const updateAndRead = (packages: Packages, options: Pick<RunOptions, 'directory' | 'keys'>, shop: SqliteDatabase) => {
  const logged: string[] = [];
  const logger = packages.core.logger({ ...packages.core.silentLogger, error: (line) => void logged.push(line) });
  return withNodes(packages, { ...options, parts: [shop, logger] }, async (nodes) => {
    // A node that fails during its replay may do so before it has agreed to the upgrade.
    const failure = firstValueFrom(merge(...nodes.map((node) => node.failure$))).then((error) => Promise.reject(error));
    await Promise.race([nodes[0].of(shop.group).upgrade(LONG_DEADLINE), failure]);
    // A node that stopped first may catch up from a snapshot, which would replace the database before the write's count is confirmed.
    await nodes[2].of(shop).execute('SELECT 1', [], LONG_DEADLINE);
    await nodes[2].of(shop).execute('UPDATE seats SET price = coalesce(price, 0)', [], LONG_DEADLINE);
    const rows = await Promise.all(nodes.map((node) => namedRowsOf(node.of(shop))));
    expect(rows).toEqual([rows[0], rows[0], rows[0]]);
    // A replica that had replayed a call differently would have got these rows from a repair.
    expect(logged).toEqual([]);
    return rows[0];
  });
};

/**
 * A database with named writes after a crash. Node c has missed the last calls, so it replays them with the program's
 * functions. With encryption, the other nodes replay them and a migration.
 */
export const namedWritesData = ({ isEncrypted }: { readonly isEncrypted: boolean }): DataSet => {
  const keys = isEncrypted ? NAMED_WRITES_KEYS : undefined;
  return {
    needs: ['core', 'encryption', 'sqlite', 'storage-file'],
    lastRelease: '0.13.0',

    async write(packages, directory) {
      const [first, second] = namedShopOf(packages);
      await withNodes(packages, { directory, keys, parts: [first] }, async (nodes) => {
        for (const [i, node] of nodes.entries()) await (node.of(first) as NamedClient).book(`${i + 1}A`, LONG_DEADLINE);
      });
      await withNodes(packages, { directory, keys, crashes: true, parts: [second] }, async ([a, b, c]) => {
        await vi.waitUntil(() => a.status().groups.shop?.version === 2, { timeout: LONG_DEADLINE.deadline });
        await c.stop();
        const [onA, onB] = [a, b].map((node) => node.of(second) as NamedClient) as [NamedClient, NamedClient];
        const outcomes = await Promise.allSettled([
          onA.book('4A', LONG_DEADLINE),
          onA.fail('5A', LONG_DEADLINE),
          onA.book('1A', LONG_DEADLINE),
          onA.book('5A', LONG_DEADLINE),
        ]);
        expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
        await onB.copy('2A', LONG_DEADLINE);
      });
    },

    async read(packages, directory) {
      const shop = packages.sqlite.sqliteDatabase({ from: namedShopOf(packages)[1] });
      return { rows: await updateAndRead(packages, { directory, keys }, shop) };
    },
  };
};
