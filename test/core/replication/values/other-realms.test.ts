import { runInNewContext, runInThisContext } from 'node:vm';
import { errorFrom, msgpack, replicated } from '@synod/core';
import { losslessData } from '@synod/core/internal';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';
import { plainData } from '../../../../packages/core/src/replication/values/plain-data-codec.js';
import { argumentCodec } from '../../../../packages/core/src/replication/values/value-codecs.js';

test.each([
  '{ list: [1, { id: 2 }] }',
  'new Date(5)',
  'new Map([["at", new Date(7)]])',
  'new Set([3])',
  'Float16Array.of(1.5, 2.5).subarray(1)',
  'new Temporal.PlainDate(2027, 3, 1)',
  'Uint8Array.of(1, 2, 3).subarray(1)',
  'Float64Array.of(1.5, 2.5).subarray(1)',
  'Uint8Array.of(4, 5).buffer',
  'new DataView(Uint8Array.of(4, 5).buffer, 1)',
])('%s of another realm is encoded and stored like that of this realm', (source) => {
  const [foreign, local] = [runInNewContext, runInThisContext].map((run) => run(`({ part: ${source} })`));
  const codecs = [argumentCodec('command'), losslessData('value'), ...(/Set|Float16|Temporal/.test(source) ? [] : [plainData('command')])];
  for (const { encode, decode } of codecs) expect(decode(encode(foreign))).toStrictEqual(decode(encode(local)));
  const storedFrom = (data: unknown): unknown => {
    const commands = { store: (value: { parts: unknown[] }, given: unknown) => void value.parts.push(given, data) };
    const { store, all } = testValue(replicated({ initial: { parts: [data] }, commands, reads: { all: ({ parts }) => parts } }));
    store(data);
    return all();
  };
  expect(storedFrom(foreign)).toStrictEqual(storedFrom(local));
});

test('the codec of results encodes such data as released logs have recorded it in their digests', () => {
  const [{ encode, decode }, foreign] = [msgpack(), runInNewContext('[new Date(5), new Map([["a", 1]])]')];
  plainData('command').encode(foreign);
  expect(decode(encode(foreign))).toEqual(['1970-01-01T00:00:00.005Z', {}]);
});

test('an error of another realm keeps its code', () => {
  expect(errorFrom(runInNewContext('Object.assign(new Error("full"), { code: "ENOSPC" })'))).toHaveProperty('code', 'ENOSPC');
});
