import type { ContentScan } from '@synod/core';
import { digestText } from '@synod/core/internal';
import { expect, test } from 'vitest';
import type { NamedWriteMachine } from '../../../packages/sqlite/dist/legacy/named-write-machine.js';
import { checksumsOfAllWrites, machineAfter, SCHEMAS, WRITES, type Write } from '../checksummed-writes.js';

const contentsOf = (machine: NamedWriteMachine): string => {
  const scan = machine.repair.scan() as ContentScan;
  let digest: string | undefined;
  while (digest === undefined) digest = scan.step();
  scan.close();
  return digest;
};

/** Returns the pairs of calls that have the same checksum, but leave different contents. */
const undetected = (format: number, schema: string): readonly unknown[] => {
  const lastTwo = WRITES.slice(-2);
  const calls = [[], ...WRITES.map((write) => [write]), lastTwo, lastTwo.toReversed()];
  const outcomes = calls.map((call) => {
    const machine = machineAfter(format, schema, call);
    return { call, checksum: machine.digest(), contents: contentsOf(machine) };
  });
  return outcomes.flatMap((a, i) =>
    outcomes.slice(0, i).flatMap((b) => (a.checksum === b.checksum && a.contents !== b.contents ? [[a.call, b.call]] : [])),
  );
};

test.each(Object.entries(SCHEMAS))('from format 9 on, equal checksums imply equal contents: %s', (_, schema) => {
  expect(undetected(9, schema)).toEqual([]);
  expect(undetected(8, schema)).not.toEqual([]);
});

test.each<[Write, Write]>([
  [["INSERT INTO items VALUES (3, 'ink')"], ['insert into items (name) values (?) returning id', 'ink']],
  [['INSERT INTO prices VALUES (1, 1, 1, 1)'], ['INSERT INTO prices VALUES (?, ?, ?, ?)', 1, 1, 1, 1]],
  [['DELETE FROM items'], ['DELETE FROM items WHERE id IN (2, 1) -- but no notes']],
  [['DELETE FROM items WHERE id = 7'], ['SELECT 1']],
  [["INSERT INTO notes VALUES ('a')"], ["insert into notes -- a note\n values('a');"]],
])('%j has the checksum of %j', (one, other) => {
  expect(machineAfter(9, SCHEMAS.tables, [one]).digest()).toBe(machineAfter(9, SCHEMAS.tables, [other]).digest());
});

test.each([
  ['exact REAL UNIQUE, rough NUMERIC', 'exact REAL, rough NUMERIC UNIQUE'],
  ["'renamed'", "'changed'"],
  ["('a'), ('b')", "('a'), ('c')"],
])('the checksum changes if %s becomes %s in the schema', (before, after) => {
  expect(machineAfter(9, SCHEMAS.triggers.replace(before, after), []).digest()).not.toBe(machineAfter(9, SCHEMAS.triggers, []).digest());
});

test('the checksum does not depend on the order in which a query plan inserts rows', () => {
  const checksumOf = (rows: string): string => {
    const schema = `CREATE TABLE source (id); CREATE TABLE copy (id INTEGER PRIMARY KEY); INSERT INTO source VALUES ${rows}`;
    return machineAfter(9, schema, [['REPLACE INTO copy SELECT id FROM source']]).digest();
  };
  expect(checksumOf('(1), (2)')).toBe(checksumOf('(2), (1)'));
});

test('the checksum and the replay check cover the SQL of a migration, but not its formatting', () => {
  const checksumOf = (migrate: string) => machineAfter(9, SCHEMAS.tables, [], migrate).legacyReplay.slotDigest(1);
  expect(checksumOf('DELETE FROM items WHERE id = 1')).toBe(checksumOf('delete from items\nwhere id=1;'));
  expect(checksumOf('DELETE FROM items WHERE id = 1')).not.toBe(checksumOf('DELETE FROM items'));
});

test.each([
  [7, 4263775271],
  [8, 2021379350],
  [9, 330656775],
])('the checksums of format %i never change, because nodes of different releases compare them', (format, recorded) => {
  expect(digestText(checksumsOfAllWrites(format).join())).toBe(recorded);
});
