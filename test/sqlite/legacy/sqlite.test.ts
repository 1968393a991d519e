import { colocated, createNode, MemoryNetwork, memoryStorage, memoryTransport, type Part } from '@synod/core';
import { sqlite, sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';

// Defining a database needs no driver. Except for the smoke test, tests that execute SQL are `.slow` or `.e2e`,
// because the driver must be compiled first.

const TABLES = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)';
const NO_FUNCTIONS = { write: {}, read: {} };

test('later versions and sqliteDatabase({ from }) keep the group name and the settings of the first version', () => {
  const first = sqlite({ name: 'shop', schema: TABLES, settings: { tail: 5 }, ...NO_FUNCTIONS });
  const second = sqlite({ version: 2, before: first, migrate: 'ALTER TABLE items ADD price', ...NO_FUNCTIONS });
  expect(second.versions).toMatchObject([
    { version: 1, migrate: TABLES },
    { version: 2, migrate: 'ALTER TABLE items ADD price' },
  ]);
  expect([second.group.name, second.settings]).toEqual(['shop', { tail: 5 }]);
  expect(sqliteDatabase({ from: second }).group).toBe(second.group);
});

test.each([
  [{ schema: TABLES }, 'schema is not a valid option'],
  [{ from: {} }, 'from is not a database'],
  [{ from: sqlite({ schema: TABLES, ...NO_FUNCTIONS }), name: 'other' }, 'name is not a valid option'],
])('sqliteDatabase rejects invalid options: %$', (options, message) => {
  expect(() => sqliteDatabase(options as never)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(message) }),
  );
});

test('a node refuses a database with named writes, and names the upgrade step', () => {
  const shop = sqlite({ schema: TABLES, ...NO_FUNCTIONS });
  const nodeWith = (part: Part) =>
    createNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), part);
  const refusal = expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining('sqliteDatabase({ from: database })') });
  expect(() => nodeWith(shop)).toThrow(refusal);
  expect(() => nodeWith(sqliteDatabase({ from: shop })).of(shop)).toThrow(refusal);
});

test.each([{ write: {} }, { schema: TABLES }, { version: 1, before: sqlite({ schema: TABLES, write: {} }), migrate: '', write: {} }])(
  'sqlite rejects options with which no database has run: %$',
  (options) => {
    expect(() => sqlite(options as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  },
);
