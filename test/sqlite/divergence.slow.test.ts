import type { Db } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';
import { statementMachine } from '../../packages/sqlite/dist/sqlite-machine.js';
import { packTransactions } from '../../packages/sqlite/dist/statements/entry.js';
import { encodeArguments } from '../../packages/sqlite/dist/statements/values.js';

const ITEMS = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)';

test('replicas compare the stored values, and not the text of statements', () => {
  const digestAfter = (sql: string): string => {
    const write = { add: (db: Db) => db.prepare(sql).run().changes };
    const machine = new NamedWriteMachine([{ version: 1, migrate: ITEMS, write }], new MemoryDatabaseStore(), () => {});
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
