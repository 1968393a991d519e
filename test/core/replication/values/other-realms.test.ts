import { runInNewContext, runInThisContext } from 'node:vm';
import { errorFrom, msgpack, replicated } from '@synod/core';
import { losslessData } from '@synod/core/consensus';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';

test.each([
  '{ list: [1, { id: 2 }] }',
  'new Date(5)',
  'new Map([["at", new Date(7)]])',
  'new Set([3])',
  'Uint8Array.of(1, 2, 3).subarray(1)',
  'Float64Array.of(1.5, 2.5).subarray(1)',
  'Uint8Array.of(4, 5).buffer',
  'new DataView(Uint8Array.of(4, 5).buffer, 1)',
])('%s of another realm is encoded and stored like that of this realm', (source) => {
  const [foreign, local] = [runInNewContext, runInThisContext].map((run) => run(`({ part: ${source} })`));
  for (const { encode, decode } of [msgpack(), losslessData('value')]) expect(decode(encode(foreign))).toStrictEqual(decode(encode(local)));
  const storedFrom = (data: unknown): unknown => {
    const commands = { store: (value: { parts: unknown[] }, given: unknown) => void value.parts.push(given, data) };
    const { store, all } = testValue(replicated({ initial: { parts: [data] }, commands, reads: { all: ({ parts }) => parts } }));
    store(data);
    return all();
  };
  expect(storedFrom(foreign)).toStrictEqual(storedFrom(local));
});

test('an error of another realm keeps its code', () => {
  expect(errorFrom(runInNewContext('Object.assign(new Error("full"), { code: "ENOSPC" })'))).toHaveProperty('code', 'ENOSPC');
});
