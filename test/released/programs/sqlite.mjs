import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { PATIENT, print, printOutcome, startSingleNode } from './support/index.mjs';

const shop = sqliteDatabase({ name: 'shop' });
const start = () => startSingleNode(fileStorage({ directory: 'data' }), shop);
const node = await start();
const db = node.of(shop);
await db.execute('CREATE TABLE seats (id INTEGER PRIMARY KEY, seat TEXT UNIQUE, extra)', [], PATIENT);
const INSERT = 'INSERT INTO seats (seat, extra) VALUES (?, ?)';
for (const [label, sql, args, options] of [
  ['insert', INSERT, ['12A', 1.5]],
  ['blob', `${INSERT} RETURNING *`, ['12B', Uint8Array.of(1, 255)]],
  ['duplicate', INSERT, ['12A', null]],
  ['missing argument', INSERT, ['12C']],
  ['named argument', 'SELECT id FROM seats WHERE seat = :seat', { seat: '12B' }],
  ['bigint', 'SELECT ? + 1 AS n', [2n ** 60n], { bigints: true }],
  ['boolean and date', 'SELECT ? AS flag, ? AS at', [true, new Date(86_400_000)]],
  ['syntax error', 'SELEC 1', []],
  ['temporary table', 'CREATE TEMP TABLE scratch (a)', []],
])
  await printOutcome(label, () => db.execute(sql, args, { ...PATIENT, ...options }));

await printOutcome('failed batch', () =>
  db.batch(
    ['14A', '12A'].map((seat) => ({ sql: INSERT, args: [seat, 2] })),
    PATIENT,
  ),
);
const LONG = { ...PATIENT, timeout: 30_000 };
await printOutcome('rollback', () =>
  db.transaction(async (tx) => {
    await tx.execute('DELETE FROM seats');
    throw new RangeError('refused');
  }, LONG),
);
print('commit', await db.transaction((tx) => tx.execute(INSERT, ['15F', 'window']), LONG));
print('read-only transaction', await db.transaction((tx) => tx.execute('SELECT count(*) AS n FROM seats'), { ...LONG, readOnly: true }));
await node.stop();

const restarted = await start();
print('rows after a restart', (await restarted.of(shop).execute('SELECT * FROM seats', [], PATIENT)).rows);
await restarted.stop();
await printOutcome('sqliteDatabase as a callback of map', async () => {
  const [east] = [{ name: 'east' }].map(sqliteDatabase);
  const other = await startSingleNode(fileStorage({ directory: 'east' }), east);
  const { rows } = await other.of(east).execute('SELECT 7 AS n', [], PATIENT);
  await other.stop();
  return rows;
});
