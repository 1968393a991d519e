import type { SqlClient } from '@synod/sqlite';
import { expect } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Nodes, type Packages, withNodes } from './data-set.js';

const SCHEMA = [
  'CREATE TABLE seats (id INTEGER PRIMARY KEY AUTOINCREMENT, seat TEXT UNIQUE, who TEXT, price REAL, photo BLOB, big INTEGER)',
  'CREATE TABLE tickets (seat INTEGER REFERENCES seats ON DELETE CASCADE, at TEXT DEFAULT CURRENT_TIMESTAMP, code BLOB DEFAULT (randomblob(8)))',
  'CREATE TRIGGER booked AFTER INSERT ON seats BEGIN INSERT INTO tickets (seat) VALUES (new.id); END',
];

const CONTENTS = 'SELECT id, s.seat, who, price, hex(photo), CAST(big AS TEXT), at, hex(code) FROM seats s JOIN tickets t ON t.seat = id';

const withDatabase = <Result>(
  packages: Packages,
  options: { readonly directory: string; readonly crashes?: boolean },
  work: (clients: readonly SqlClient[], nodes: Nodes) => Promise<Result>,
): Promise<Result> => {
  const shop = packages.sqlite.sqliteDatabase({ name: 'shop' });
  return withNodes(packages, { ...options, parts: [shop] }, (nodes) =>
    work(
      nodes.map((node) => node.of(shop)),
      nodes,
    ),
  );
};

const book = (db: SqlClient, row: number) =>
  db.execute(
    'INSERT INTO seats (seat, who, price, photo, big) VALUES (?, ?, ?, ?, ?)',
    [`${row}A`, 'Zoë 日本', row / 4, Uint8Array.of(row, 0, 255), 2n ** 62n + BigInt(row)],
    LONG_DEADLINE,
  );

const rowsOf = async (db: SqlClient): Promise<readonly string[]> =>
  (await db.execute(`${CONTENTS} ORDER BY id`, [], LONG_DEADLINE)).values.map((row) => row.join(' '));

/** A `sqliteDatabase`. Node c was down during the last writes, so it has to compute their times and random values from the log. */
export const SQLITE_DATA: DataSet = {
  needs: ['core', 'sqlite', 'storage-file'],

  async write(packages, directory) {
    await withDatabase(packages, { directory }, async (clients) => {
      await clients[0]!.batch(SCHEMA, LONG_DEADLINE);
      for (const [i, db] of clients.entries()) await book(db, i + 1);
      await Promise.all(clients.map(rowsOf));
    });
    await withDatabase(packages, { directory, crashes: true }, async ([a, b], [, , c]) => {
      await c.stop();
      const clients = [a!, b!];
      for (const [i, db] of clients.entries()) await book(db, i + 4);
      await clients[1]!.transaction(async (tx) => {
        await tx.execute("DELETE FROM seats WHERE seat IN ('2A', '4A')");
        await tx.execute('UPDATE seats SET price = price + :rise', { rise: 0.1 });
      }, LONG_DEADLINE);
      await Promise.all(clients.map(rowsOf));
    });
  },

  read: (packages, directory) =>
    withDatabase(packages, { directory }, async (clients) => {
      const rows = await Promise.all(clients.map(rowsOf));
      expect((await book(clients[2]!, 6)).lastInsertRowid).toBe(6);
      expect(rows).toEqual([rows[0], rows[0], rows[0]]);
      return { rows: rows[0] };
    }),
};
