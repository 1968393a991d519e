import { type Db, sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { replyCodec } from '../../packages/sqlite/dist/encoded-reply.js';
import type { DatabaseDefinition } from '../../packages/sqlite/dist/legacy/call-types.js';
import { packTransactions } from '../../packages/sqlite/dist/statements/entry.js';
import { encodeArguments } from '../../packages/sqlite/dist/statements/values.js';
import { countStatements, STATEMENT_BUDGET } from '../bench/src/sqlite/statement-count.js';
import { virtualClients } from './cluster.js';
import { ReadableMachine } from './suites.js';

const ITEMS = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name UNIQUE)';
const ADD = 'INSERT INTO items (name) VALUES (?)';

test('a call of one statement stays within its budget of SQLite statements', async () => {
  const { own } = await countStatements();
  expect(own).toBeGreaterThanOrEqual(1);
  expect(own).toBeLessThanOrEqual(STATEMENT_BUDGET);
});

test('three replicas store what the callers saw, while transactions of the same batch fail', async () => {
  const { cluster, clients } = await virtualClients(sqliteDatabase(), { onDisk: true });
  await clients[0].execute(ITEMS);
  const seen: unknown[][] = [];
  for (const [round, db] of clients.entries()) {
    const add = async (name: string) => void seen.push(...(await db.execute(`${ADD} RETURNING *`, [name])).values);
    const fail = () => db.execute("INSERT OR FAIL INTO items (name) VALUES ('twice'), ('twice')");
    const rollBack = db.transaction(async (tx) => {
      await tx.execute(ADD, ['rolled back']);
      throw new Error('no');
    });
    const recover = db.transaction(async (tx) => {
      await tx.execute(ADD, [`before ${round}`]).then(({ lastInsertRowid }) => seen.push([lastInsertRowid, `before ${round}`]));
      await expect(tx.execute(ADD, [`before ${round}`])).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_UNIQUE' });
      seen.push(...(await tx.execute('INSERT INTO items (name) VALUES (last_insert_rowid() || random()) RETURNING *')).values);
    });
    await Promise.all([expect(rollBack).rejects.toThrow('no'), recover]);
    await Promise.all([add(`a ${round}`), expect(fail()).rejects.toThrow('UNIQUE'), add(`b ${round}`), expect(fail()).rejects.toThrow()]);
    await Promise.all([add(`c ${round}`), expect(fail()).rejects.toThrow('UNIQUE'), add(`d ${round}`)]);
  }
  for (const db of clients) {
    const { values } = await db.execute('SELECT * FROM items');
    expect(values).toEqual(seen.toSorted(([one], [other]) => Number(one) - Number(other)));
  }
  expect(seen).toHaveLength(3 * 6);
  expect(cluster.running).toEqual(['a', 'b', 'c']);
});

test.each([
  ['a statement', [], ['UPDATE items SET name = "Last_Insert_Rowid"()']],
  [
    'a default',
    ['ALTER TABLE items RENAME TO old', 'CREATE TABLE items (name DEFAULT (last_insert_rowid()))'],
    ['INSERT INTO items DEFAULT VALUES'],
  ],
  ['a view', ['CREATE VIEW last AS SELECT last_insert_rowid() AS id'], ['UPDATE items SET name = (SELECT id FROM last)']],
])('in a replay, %s does not see the last insert of another transaction', (_, definitions, statements) => {
  const read = { names: (db: Db) => db.prepare('SELECT name FROM items').pluck().all() };
  const machine = new ReadableMachine([{ version: 1, migrate: '', write: {} }], read);
  const transactions = [[ITEMS, 'INSERT INTO items VALUES (7, 7)', ...definitions], statements].map(
    (all) => [0, new Uint8Array(16), false, all.map((sql) => [sql, encodeArguments()] as const)] as const,
  );
  const turn = { writer: 'a 1', seq: 1, base: 1, next: 'release', leaseMs: 1000, isolation: null } as const;
  machine.apply({ ...turn, ...packTransactions(transactions) }, { index: 0, time: 0 });
  expect(machine.query(['names'])).toEqual([0]);
});

const reused = Buffer.alloc(4);
test.each<[string, (db: Db, nth: number) => unknown]>([
  ['time and randomness', (db) => db.prepare("INSERT INTO items (name) VALUES (random() || datetime('now')) RETURNING name").get()],
  ['a reused buffer', (db, nth) => db.prepare('INSERT INTO items (name) VALUES (:name)').run({ name: reused.fill(nth) })],
  ['the counters', (db, nth) => db.prepare("INSERT INTO items (name) VALUES (? || ' ' || last_insert_rowid())").run(nth)],
  [
    'a new full-text index',
    (db, nth) => {
      db.prepare(`CREATE VIRTUAL TABLE words_${nth} USING fts5(word)`).run();
      db.prepare(`INSERT INTO words_${nth} VALUES ('pen')`).run();
    },
  ],
  ['a schema change', (db, nth) => db.prepare(`ALTER TABLE items ADD column_${nth}`).run()],
  [
    'a caught failure',
    (db, nth) => expect(() => db.prepare('INSERT OR FAIL INTO items (name) VALUES (:nth), (:nth)').run({ nth })).toThrow(),
  ],
])('a named write that throws leaves the earlier ones as they were, and none runs twice: %s', (_, write) => {
  const outcomeOf = (writesBeforeThrowing: boolean) => {
    let runs = 0;
    const rules: DatabaseDefinition = {
      version: 1,
      migrate: ITEMS,
      write: {
        run: (db, nth: number) => {
          runs++;
          if (nth % 3 < 2) return write(db, nth);
          if (writesBeforeThrowing) write(db, nth);
          throw new Error('no');
        },
      },
    };
    const machine = new ReadableMachine([rules], { all: (db) => JSON.stringify(db.prepare('SELECT * FROM items').raw().all()) });
    const call = (index: number) => replyCodec.decode(machine.apply(['run', index], { index, time: 1e12 + 1e4 * index }).bytes);
    const replies = [0, 1, 2, 3, 4, 5].map(call);
    return { replies, rows: machine.query(['all']), digest: machine.digest(), runs };
  };
  expect(outcomeOf(true)).toEqual({ ...outcomeOf(false), runs: 6 });
});
