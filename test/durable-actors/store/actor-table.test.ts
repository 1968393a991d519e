import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pack } from '../../../packages/durable-actors/src/store/actor-record.js';
import { ActorTable, sizeOfActor } from '../../../packages/durable-actors/src/store/actor-table.js';
import { recordWrites } from './actor-records.js';
import { shrinkLimits } from './shrink-limits.js';

const RECORD = { actor: 'Cart/zoë', writer: 2 ** 52, revision: 7, state: '0:{"city":"Köln"}', incarnation: 3 };

test.each([0, 1500])(
  'a table that packs from %i bytes returns, lists, captures and counts its records, for any id and state',
  async (bytes) => {
    shrinkLimits({ minActorBytesToPack: bytes });
    await fc.assert(
      fc.property(recordWrites, (writes) => {
        const table = new ActorTable({ file: undefined });
        for (const record of writes) table.putRecord(record);
        const last = [...new Map(writes.map((record) => [record.actor, { ...record }])).values()];
        const present = last.filter(({ state }) => state !== undefined);
        expect(last.map(({ actor }) => table.get(actor))).toStrictEqual(last);
        expect(new Set(table.capture(undefined))).toStrictEqual(new Set(last));
        expect([...table.listIds('Cart', null)].sort()).toEqual(present.map(({ actor }) => actor).sort());
        expect(table.size).toBe(present.length);
        expect(table.bytes).toBe(present.reduce((sum, { actor, state }) => sum + sizeOfActor(actor, state), 0));
        expect(table.residentBytes).toBe(last.reduce((sum, { actor, state = '' }) => sum + sizeOfActor(actor, state), 0));
      }),
    );
  },
);

test('a capture keeps the records of its moment', () => {
  shrinkLimits({ minActorBytesToPack: 0 });
  const table = new ActorTable({ file: undefined });
  table.putRecord(RECORD);
  const captured = table.capture(undefined);
  table.putRecord({ ...RECORD, revision: 8, state: '0:{}' });
  expect([...captured]).toEqual([RECORD]);
});

test('a table packs small records only once it is large', () => {
  shrinkLimits({ minActorBytesToPack: 3 * sizeOfActor(RECORD.actor, RECORD.state) });
  const table = new ActorTable({ file: undefined });
  const ids = [...'12345'].map((digit) => `Cart/zo${digit}`);
  for (const actor of ids) table.putRecord({ ...RECORD, actor });
  // Each lookup of a packed record creates an object.
  expect(ids.map((actor) => new Set([table.get(actor), table.get(actor)]).size)).toEqual([1, 1, 1, 2, 2]);
});

test.each([
  ['a long id', { actor: `Cart/${'k'.repeat(64)}` }],
  ['an id beyond Latin-1', { actor: 'Cart/東京' }],
  ['a state beyond Latin-1', { state: '0:{"city":"東京"}' }],
  ['a large state', { state: 's'.repeat(2000) }],
])('a record with %s is not packed, because its copy would cost more than it saves', (_, fields) => {
  const record = { ...RECORD, ...fields };
  expect(pack(record)).toBe(record);
});
