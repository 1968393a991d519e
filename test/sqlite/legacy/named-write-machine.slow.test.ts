import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import type { Connection } from '../../../packages/sqlite/dist/driver-types.js';
import type { Db, NamedCall } from '../../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../../packages/sqlite/dist/legacy/named-write-machine.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { directory } from '../../support/machine.js';

const SCHEMA = 'CREATE TABLE items (id INTEGER PRIMARY KEY, what); CREATE TABLE parts (item REFERENCES items ON DELETE CASCADE)';
const PEN: NamedCall = ['each', ["INSERT INTO items (what) VALUES ('pen')"]];

/** Runs every statement, and ignores its errors. */
const each = (db: Db, statements: readonly string[]): void => {
  for (const sql of statements)
    try {
      db.prepare(sql).run();
    } catch {}
};

/** Opens a machine on disk, and exposes its connection for fault injection. It commits only when the test awaits or closes it. */
const opened = async () => {
  const folder = await directory();
  const plain = connect(':memory:');
  const pragma = vi.spyOn(Object.getPrototypeOf(plain) as Connection, 'pragma');
  plain.close();
  const functions = { write: { each } };
  const versions = [
    { version: 1, migrate: SCHEMA, ...functions },
    { version: 2, migrate: 'PRAGMA foreign_keys = OFF; CREATE TABLE more AS SELECT zeroblob(1000000)', ...functions },
  ] as const;
  const machine = new NamedWriteMachine(versions, new DirectoryStore(folder), () => {});
  onTestFinished(() => machine.onDisk?.close());
  expect(machine.inForce).toBe(1);
  const own = pragma.mock.contexts[0] as Connection;
  pragma.mockRestore();
  const other = connect(join(folder, '1.sqlite'));
  onTestFinished(() => void other.close());
  /** Closes the machine. Returns the next slot, the number of stored results and the number of rows in its file. */
  const left = (): unknown => {
    machine.onDisk?.close();
    return other.prepare('SELECT next, (SELECT count(*) FROM _synod_results), (SELECT count(*) FROM items) FROM _synod').raw().get();
  };
  const fillDisk = (): unknown => own.pragma('max_page_count = 50');
  return { machine, own, left, fillDisk };
};

test.each([
  ['all of the transaction', 'INSERT INTO items (what) VALUES (zeroblob(1000000))'],
  ['only the statement', 'INSERT INTO items SELECT id + 100, zeroblob(1000000) FROM items'],
])('a full disk stops the node although the write catches the error, if SQLite rolls back %s', async (_, large) => {
  const { machine, left, fillDisk } = await opened();
  fillDisk();
  machine.apply(PEN, { index: 0, time: 0 });
  const call: NamedCall = ['each', [large, "INSERT INTO items (what) VALUES ('ink')"]];
  expect(() => machine.apply(call, { index: 1, time: 0 })).toThrow(expect.objectContaining({ code: 'SQLITE_FULL' }));
  expect(left()).toEqual([0, 0, 0]);
});

test('a full disk during an upgrade is a failure of the node, not of the migration', async () => {
  const { machine, fillDisk } = await opened();
  fillDisk();
  expect(() => machine.switchTo(2, { index: 0, time: 0 })).toThrow(expect.objectContaining({ code: 'STATE_NOT_KEPT' }));
});

test('a corrupt index stops its node instead of failing the call, because other nodes execute that call', async () => {
  const { machine, own } = await opened();
  let isIndexed = 0;
  own.function('isIndexed', { deterministic: true }, () => isIndexed);
  machine.apply(['each', ['CREATE INDEX some ON items (id, date(id)) WHERE isIndexed()', "INSERT INTO items (what) VALUES ('pen')"]], {
    index: 0,
    time: 0,
  });
  isIndexed = 1;
  expect(() => machine.apply(['each', ['DELETE FROM items']], { index: 1, time: 0 })).toThrow(
    expect.objectContaining({ code: 'SQLITE_CORRUPT_INDEX' }),
  );
});
