// One node of crashes.e2e.test.ts. Each `release` is a different program: it adds a column, and writes with different SQL.
import { Module } from 'node:module';
import { colocated, startNode } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';

const { self, peers, directory, release, isEncrypted, driver } = JSON.parse(process.argv[2]);

const resolveFilename = Module._resolveFilename;
Module._resolveFilename = (name, ...rest) => {
  if (name === 'better-sqlite3' && driver !== name) throw new Error('not installed');
  return resolveFilename(name, ...rest);
};

const shop = sqliteDatabase();
const files = fileStorage({ directory });
const node = await startNode(
  { self, cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: peers[self], peers }),
  isEncrypted ? encrypted(files, { current: 'k', keys: { k: Buffer.alloc(32, 7) } }) : files,
  shop,
);
node.failure$.subscribe((error) => {
  throw error;
});

const db = node.of(shop);
const column = `release_${release}`;
const insert = `INSERT INTO orders (id, token, ${column}) VALUES (?, hex(randomblob(8)) || ?, ${release}) RETURNING token`;
const count = 'UPDATE totals SET orders = orders + 1';
const options = { deadline: 240_000 };

const calls = {
  migrate: () =>
    db.transaction(async (tx) => {
      await tx.execute('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, token TEXT NOT NULL)');
      await tx.execute('CREATE TABLE IF NOT EXISTS totals AS SELECT 0 AS orders');
      const { rows } = await tx.execute('PRAGMA table_info(orders)');
      if (!rows.some(({ name }) => name === column)) await tx.execute(`ALTER TABLE orders ADD ${column} INTEGER`);
    }, options),
  batch: async (id) => (await db.batch([{ sql: insert, args: [id, `${Math.random()}`] }, count], options))[0].rows[0].token,
  transaction: (id) =>
    db.transaction(async (tx) => {
      const { orders } = (await tx.execute('SELECT orders FROM totals')).rows[0];
      await tx.execute('UPDATE totals SET orders = ?', [orders + 1]);
      return (await tx.execute(insert, [id, `${Date.now()}`])).rows[0].token;
    }, options),
  contents: async () =>
    (await db.batch(['SELECT id, token FROM orders', 'SELECT orders FROM totals'], options)).map(({ values }) => values),
  driver: async () => (await import('../../packages/sqlite/dist/load-driver.js')).driverModule(),
};

process.on('message', ({ id, call }) =>
  calls[call](`order ${id}`).then(
    (value) => process.send({ id, value }),
    (error) => process.send({ id, error: { code: error.code, message: error.message } }),
  ),
);
process.on('disconnect', () => process.exit());
process.send('ready');
