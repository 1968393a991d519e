import { deepStrictEqual } from 'node:assert';
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { sizedRecord } from '../../../../packages/core/src/replication/values/sized-record.js';

test.each([0, 4, 5, 10, 11, 1000])('a record with room for %i fields is an empty plain object', (fields) => {
  const record = sizedRecord(fields);
  expect(Object.getPrototypeOf(record)).toBe(Object.prototype);
  expect([Reflect.ownKeys(record), inspect(record), record.constructor]).toEqual([[], '{}', Object]);
  deepStrictEqual(structuredClone(Object.assign(record, { a: 1 })), { a: 1 });
});
