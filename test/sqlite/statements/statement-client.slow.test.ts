import { type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { defer } from 'rxjs';
import { describe, expect, test, vi } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { LONG_TRANSACTION, startOnDisk, startVirtual, virtualClients } from '../cluster.js';

const shop = sqliteDatabase();
const ITEMS = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name UNIQUE)';
const coded = (code: string) => ({ name: 'TransactionError', code });

describe.each(['on disk', 'in memory'])('a database %s', (where) => {
  const started = async (...schema: readonly string[]): Promise<SqlClient> => {
    const db = (await startVirtual([shop], { onDisk: where === 'on disk' })).node('a').of(shop);
    await db.batch([ITEMS, ...schema]);
    return db;
  };
  const names = async (db: Pick<SqlClient, 'execute'>) => (await db.execute('SELECT name FROM items ORDER BY id')).values.flat();
  const ADD = 'INSERT INTO items (name) VALUES (?)';

  test('binds and returns every kind of value', async () => {
    const db = await started();
    expect(await db.execute(ADD, ['pen'])).toMatchObject({ rowsAffected: 1, lastInsertRowid: 1, rows: [] });
    for (const value of [true, 1.5, 2n ** 62n + 1n, Uint16Array.of(1), undefined, '\ufeff\ud800']) await db.execute(ADD, [value]);
    const { values } = await db.execute('SELECT name FROM items WHERE id > :id ORDER BY id', { id: 1 }, { bigints: true });
    expect(values.flat()).toEqual([1, 1.5, 2n ** 62n + 1n, Buffer.of(1, 0), null, '\ufeff\ufffd']);
    expect(await db.execute('DELETE FROM items WHERE id = 1 RETURNING name')).toMatchObject({ rows: [{ name: 'pen' }], rowsAffected: 1 });
    for (const args of [[new Date()], [], [1, 2]])
      await expect(db.execute(ADD, args as never)).rejects.toMatchObject(coded('SQLITE_MISUSE'));
    await expect(db.execute('SELECT 1; SELECT 2')).rejects.toMatchObject(coded('SQLITE_MISUSE'));
    await expect(db.execute('SELECT * FROM nowhere')).rejects.toMatchObject(coded('SQLITE_ERROR'));
  });

  test('reads comments and parameter names as SQLite does', async () => {
    const db = await started("CREATE INDEX by_name ON items (name -- it's\r(\n)");
    await db.execute("INSERT INTO items (name) -- it's\r?\u2028?\nVALUES (:a || @a || $a)", { a: 'x' });
    expect(await names(db)).toEqual(['xxx']);
  });

  test('refuses an oversized literal, and arguments that repeat a buffer, with the limit', async () => {
    const db = await started();
    const tooBig = { ...coded('SQLITE_TOOBIG'), message: expect.stringContaining('the limit is 1047552') };
    const bytes = Buffer.alloc(500_000);
    await expect(db.execute(`INSERT INTO items (name) VALUES ('${'a'.repeat(2e6)}')`)).rejects.toMatchObject(tooBig);
    await expect(db.batch(Array(100_000).fill({ sql: ADD, args: [bytes] }))).rejects.toMatchObject(tooBig);
    await expect(db.execute('SELECT ?', Array(100_000).fill(bytes))).rejects.toMatchObject(coded('SQLITE_TOOBIG'));
  });

  test('stores the time and the random values that the caller saw, across reads, failures and interruptions', async () => {
    const db = await started();
    const RANDOM = "INSERT INTO items (name) VALUES (hex(randomblob(8)) || unixepoch('subsec') || last_insert_rowid()) RETURNING name";
    const seen = await db.transaction(async (tx) => {
      const first = await tx.execute(RANDOM.replace(' || last_insert_rowid()', ''));
      await tx.execute('SELECT random()');
      await expect(tx.execute('INSERT INTO items VALUES (7, random()), (1, 1)')).rejects.toMatchObject(
        coded('SQLITE_CONSTRAINT_PRIMARYKEY'),
      );
      // This read sees nothing of the transaction.
      expect(await names(db)).toEqual([]);
      const second = await tx.execute(RANDOM);
      return [...first.values, ...second.values].flat();
    });
    expect(await names(db)).toEqual(seen);
  });

  test('replays last_insert_rowid() and changes() as the caller saw them, after a neighbour has written to FTS5', async () => {
    const db = await started('CREATE VIRTUAL TABLE words USING fts5(word)');
    const [, [, seen]] = await Promise.all([
      db.execute("INSERT INTO words VALUES ('pen')"),
      db.batch([
        'DELETE FROM words WHERE rowid = 9',
        "INSERT INTO items (name) VALUES (changes() || ' ' || last_insert_rowid()) RETURNING name",
      ]),
    ]);
    expect(await names(db)).toEqual(seen?.values.flat());
  });

  test('plans queries by the stored statistics, as a restarted node does', async () => {
    const db = await started('CREATE TABLE a (x)', 'CREATE TABLE b (x)', 'INSERT INTO a VALUES (1)', 'INSERT INTO b VALUES (1)');
    const plan = async (nth: number) => (await db.execute(`EXPLAIN QUERY PLAN SELECT ${nth} FROM a, b WHERE a.x = b.x`)).values;
    await db.batch(['ANALYZE', 'DELETE FROM a', 'DELETE FROM b', 'ANALYZE']);
    const before = await plan(1);
    // A schema change that is rolled back makes the connection read the file again.
    await expect(db.batch(['CREATE TABLE c (x)', 'CREATE TABLE c (x)'])).rejects.toMatchObject(coded('SQLITE_ERROR'));
    expect(await plan(2)).toEqual(before);
  });

  test('a failing batch or callback leaves nothing, and does not disturb its neighbours', async () => {
    const db = await started();
    const outcomes = await Promise.allSettled([
      db.execute(ADD, ['pen']),
      db.batch(['CREATE TABLE gone (id)', { sql: ADD, args: ['ink'] }, { sql: ADD, args: ['pen'] }]),
      db.transaction(async (tx) => {
        await tx.execute(ADD, ['paper']);
        throw new RangeError('mine');
      }),
      db.execute(ADD, ['glue']),
    ]);
    expect(outcomes).toMatchObject([
      { status: 'fulfilled' },
      { reason: coded('SQLITE_CONSTRAINT_UNIQUE') },
      { reason: { message: 'mine' } },
      { status: 'fulfilled' },
    ]);
    expect(await names(db)).toEqual(['pen', 'glue']);
    expect((await db.execute('PRAGMA table_info(gone)')).rows).toEqual([]);
  });

  test('savepoints nest', async () => {
    const db = await started();
    const tx = await db.begin();
    const steps = [
      "INSERT INTO items VALUES (1, 'kept')",
      'SAVEPOINT one',
      'ALTER TABLE items ADD price',
      'SAVEPOINT two',
      'DELETE FROM items',
    ];
    for (const sql of [...steps, 'ROLLBACK TO one', "INSERT INTO items VALUES (2, 'too')", 'RELEASE one']) await tx.execute(sql);
    await expect(tx.execute('RELEASE two')).rejects.toThrow('no such savepoint');
    await tx.commit();
    await expect(tx.execute(ADD, ['late'])).rejects.toMatchObject(coded('SQLITE_MISUSE'));
    expect((await db.execute('SELECT * FROM items')).values).toEqual([
      [1, 'kept'],
      [2, 'too'],
    ]);
  });

  test('a write through the database from inside a transaction fails at once, and one from outside waits', async () => {
    const db = await started();
    for (const stray of [() => db.execute(ADD, ['inner']), () => db.transaction(() => {})]) {
      const mistaken = db.transaction(async (tx) => {
        await tx.execute(ADD, ['outer']);
        await names(db);
        await stray();
      });
      const [outcome] = await Promise.allSettled([mistaken, db.execute('DELETE FROM items WHERE 0')]).then((all) => {
        expect(all[1].status).toBe('fulfilled');
        return all;
      });
      expect(outcome).toMatchObject({ reason: { ...coded('SQLITE_MISUSE'), message: expect.stringContaining('(tx) instead of db') } });
    }
  });

  test('a write through the database is refused however a transaction awaits it, and accepted once that has ended', async () => {
    const db = await started();
    const add = (name: string) => db.execute(ADD, [name]);
    await expect(db.transaction(() => Array.fromAsync(['hidden'], add))).rejects.toMatchObject(coded('SQLITE_MISUSE'));
    const ended = Promise.withResolvers<string>();
    const [notAwaited, later] = await db.transaction(() => [add('not awaited').catch((error: unknown) => error), ended.promise.then(add)]);
    ended.resolve('later');
    await later;
    expect(await notAwaited).toMatchObject(coded('SQLITE_MISUSE'));
    expect(await names(db)).toEqual(['later']);
  });

  test('readOnly and bigints apply to a statement, a batch and a transaction', async () => {
    const db = await started();
    const insert = "INSERT INTO items (name) VALUES ('pen')";
    const readOnly = { readOnly: true };
    for (const write of [
      () => db.execute(insert, [], readOnly),
      () => db.batch(['SELECT 1', insert], readOnly),
      () => db.batch([{ sql: insert }], readOnly),
    ])
      await expect(write()).rejects.toMatchObject(coded('SQLITE_MISUSE'));
    expect((await db.execute('SELECT count(*) FROM items', [], readOnly)).values).toEqual([[0]]);
    const results = await db.batch(['SELECT 1', { sql: 'SELECT 1' }, { sql: 'SELECT 1', bigints: false }], { bigints: true });
    results.push(await db.transaction((tx) => tx.execute('SELECT 1'), { bigints: true }));
    expect(results.flatMap(({ values }) => values.flat())).toEqual([1n, 1n, 1, 1n]);
  });

  test('a transaction subscribes to the Observable that it returns', async () => {
    const db = await started();
    expect(await db.transaction((tx) => defer(() => tx.execute(ADD, ['pen'])))).toMatchObject({ rowsAffected: 1 });
    expect(await names(db)).toEqual(['pen']);
  });

  test('a token that a transaction selects does not come from Math.random', async () => {
    const db = await started();
    const draw = async () => (await db.transaction((tx) => tx.execute('SELECT hex(randomblob(16))'))).values;
    using _ = vi.spyOn(Math, 'random').mockReturnValue(0.5);
    expect(await draw()).not.toEqual(await draw());
  });

  test('a transaction that reaches its timeout is rolled back, and the next writer proceeds', async () => {
    const db = await started();
    const stuck = db.transaction((tx) => tx.execute(ADD, ['stuck']).then(() => new Promise(() => {})), { timeout: 50 });
    const next = db.execute(ADD, ['next']);
    await expect(stuck).rejects.toMatchObject({ ...coded('SQLITE_ABORT'), message: expect.stringContaining('50 ms') });
    await next;
    expect(await names(db)).toEqual(['next']);
  });

  test('a transaction beyond the size of an entry is refused with the limit, and large ones in a row are not', async () => {
    const db = await started();
    const large = (letter: string) => ({ sql: ADD, args: [letter.repeat(600_000)] });
    await expect(db.batch([large('a'), large('b')])).rejects.toMatchObject({
      ...coded('SQLITE_TOOBIG'),
      message: expect.stringContaining('1047552'),
    });
    await Promise.all([
      db.execute(ADD, ['small']),
      db.execute(ADD, ['x'.repeat(1_047_000)]),
      db.batch([large('a')]),
      db.batch([large('b')]),
    ]);
    expect(await names(db)).toHaveLength(4);
  });

  test('deferred foreign keys are checked at the end of each transaction', async () => {
    const db = await started(
      'CREATE TABLE parts (item REFERENCES items DEFERRABLE INITIALLY DEFERRED)',
      'CREATE TABLE tags (item REFERENCES items)',
    );
    await db.batch(['INSERT INTO parts VALUES (1)', "INSERT INTO items VALUES (1, 'pen')"]);
    await db.batch([
      'PRAGMA defer_foreign_keys = ON',
      'INSERT INTO tags VALUES (2)',
      "INSERT INTO items VALUES (2, 'ink')",
      'DELETE FROM tags',
    ]);
    for (const batch of [
      ['INSERT INTO parts VALUES (9)'],
      ['INSERT INTO tags VALUES (9)'],
      ['PRAGMA defer_foreign_keys = ON', 'INSERT INTO tags VALUES (9)'],
    ])
      await expect(db.batch(batch)).rejects.toMatchObject(coded('SQLITE_CONSTRAINT_FOREIGNKEY'));
    // SQLite still counts a violation after this, and would fail the commit on every node.
    await db.batch([
      'CREATE TABLE next (id INTEGER PRIMARY KEY, name)',
      'INSERT INTO next SELECT * FROM items',
      'DROP TABLE items',
      'ALTER TABLE next RENAME TO items',
    ]);
    await db.execute('VACUUM');
    expect(await names(db)).toEqual(['pen', 'ink']);
  });

  test('a table is rebuilt without foreign keys, and only on request', async () => {
    const db = await started(
      'CREATE TABLE parts (item REFERENCES items ON DELETE CASCADE)',
      "INSERT INTO items VALUES (1, 'pen')",
      'INSERT INTO parts VALUES (1)',
    );
    const rebuild = (rows: string) => [
      'PRAGMA foreign_keys = OFF',
      'CREATE TABLE next (id INTEGER PRIMARY KEY, name, price)',
      `INSERT INTO next SELECT id, name, 5 FROM items WHERE ${rows}`,
      'DROP TABLE items',
      'ALTER TABLE next RENAME TO items',
    ];
    await expect(db.batch(rebuild('1'))).rejects.toThrow('foreignKeys: false');
    await expect(db.batch(rebuild('0'), { foreignKeys: false })).rejects.toMatchObject(coded('SQLITE_CONSTRAINT_FOREIGNKEY'));
    await db.batch(rebuild('1'), { foreignKeys: false });
    expect((await db.execute('SELECT price FROM parts JOIN items ON id = item')).values).toEqual([[5]]);
    await db.execute('DELETE FROM items');
    expect((await db.execute('SELECT * FROM parts')).rows).toEqual([]);
  });

  test('full-text search, triggers, introspection and VACUUM work', async () => {
    const db = await started(
      'CREATE VIRTUAL TABLE words USING fts5(name)',
      'CREATE TRIGGER indexed AFTER INSERT ON items BEGIN INSERT INTO words VALUES (new.name); END',
      'PRAGMA user_version = 7',
    );
    await db.execute(ADD, ['blue pen']);
    await db.execute(ADD, [new Uint8Array(500_000)]);
    await db.batch(['DELETE FROM items WHERE id = 2', 'DELETE FROM words WHERE rowid = 2']);
    await db.execute('VACUUM');
    const results = await db.batch([
      "SELECT * FROM words('pen')",
      'PRAGMA user_version',
      'PRAGMA freelist_count',
      "SELECT name FROM pragma_table_info('items')",
    ]);
    expect(results.map(({ values }) => values.flat())).toEqual([['blue pen'], [7], [0], ['id', 'name']]);
  });

  test('a read-only transaction refuses writes', async () => {
    // On disk, a read-only transaction runs in a child process, which needs real time.
    const db = where === 'on disk' ? (await startOnDisk(shop))[0].of(shop) : await started();
    await db.batch([ITEMS.replace('TABLE', 'TABLE IF NOT EXISTS'), "INSERT INTO items VALUES (1, x'01')"], LONG_DEADLINE);
    const read = db.transaction(
      async (tx) => {
        await expect(tx.execute(ADD, ['pen'])).rejects.toMatchObject(coded('SQLITE_MISUSE'));
        await expect(tx.execute('SELECT * FROM nowhere')).rejects.toMatchObject(coded('SQLITE_ERROR'));
        return (await tx.execute('SELECT * FROM items WHERE id = :id', { id: 1 })).rows;
      },
      { ...LONG_TRANSACTION, readOnly: true },
    );
    expect(await read).toEqual([{ id: 1, name: Buffer.of(1) }]);
  });
});

test('a recursion that never ends does not reach the log', async () => {
  const db = (await startVirtual([shop], { onDisk: true })).node('a').of(shop);
  await db.execute(ITEMS);
  const endless = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) DELETE FROM items WHERE id IN n';
  await expect(db.execute(endless)).rejects.toMatchObject(coded('SQLITE_INTERRUPT'));
});

test('each kind of call refuses an unknown option', async () => {
  const [sql] = (await virtualClients(sqliteDatabase())).clients;
  const known = { deadline: 9000, timeout: 4000, bigints: true, foreignKeys: true };
  const refusalOf = (name: string) => ({ code: 'BAD_OPTION', message: expect.stringContaining(`no option "${name}"`) });
  const withKey = { ...known, idempotencyKey: 'request-17' };
  await expect(sql.execute('CREATE TABLE t (id)', [], withKey)).rejects.toMatchObject(refusalOf('idempotencyKey'));
  await expect(sql.batch(['SELECT 1'], { ...known, ...{ retries: 3 } })).rejects.toMatchObject(refusalOf('retries'));
  await expect(sql.transaction(() => {}, { ...known, ...{ readonly: true } })).rejects.toMatchObject(refusalOf('readonly'));
  await sql.execute('CREATE TABLE t (id)', [], known);
});
