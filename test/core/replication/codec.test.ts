import { msgpack } from '@synod/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { MalformedError } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import {
  decodeCommands,
  decodeOutcomes,
  encodeCommands,
  encodeOutcomes,
} from '../../../packages/core/src/replication/log/batch-encoding.js';

/** Converts decoded bytes to arrays, because their class may vary. */
const plain = (values: readonly unknown[] | undefined): unknown[] | undefined =>
  values?.map((value) => (value instanceof Uint8Array ? [...value] : value));

describe('a MessagePack batch', () => {
  test('decodes to the same values whether they were encoded separately or together', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.oneof(fc.integer(), fc.string(), fc.dictionary(fc.string(), fc.boolean()), fc.uint8Array()), { maxLength: 40 }),
        (values) => {
          const { encode, batch } = msgpack();
          const joined = batch?.decodeAll(batch.join(values.map(encode)));
          expect(plain(joined)).toEqual(plain(batch?.decodeAll(batch.encodeAll(values))));
          expect(joined?.length).toBe(values.length);
        },
      ),
    );
  });

  test('cannot be decoded from a single value', () => {
    expect(() => msgpack().batch?.decodeAll(msgpack().encode(7))).toThrow(TypeError);
  });
});

describe('the codecs of a batch', () => {
  const blobs = fc.array(fc.uint8Array({ maxLength: 30 }), { maxLength: 8 });

  test('round-trip commands and outcomes', async () => {
    await fc.assert(
      fc.property(blobs, (commands) => {
        expect(decodeCommands(encodeCommands(commands))).toEqual(commands);
      }),
    );
    const bytes = fc.uint8Array({ maxLength: 30 });
    const withheld = fc.record({ ok: fc.constant(false), bytes, withheld: fc.constant(true as const) });
    const outcome = fc.oneof(fc.record({ ok: fc.boolean(), bytes }), withheld);
    await fc.assert(
      fc.property(fc.array(outcome, { minLength: 1, maxLength: 8 }), (all) => {
        expect(decodeOutcomes(encodeOutcomes(all))).toEqual(all);
      }),
    );
  });

  test('refuse truncated input and trailing bytes', async () => {
    await fc.assert(
      fc.property(blobs, (commands) => {
        const whole = encodeCommands(commands);
        for (let length = 0; length < whole.length; length++)
          expect(() => decodeCommands(whole.subarray(0, length))).toThrow(MalformedError);
        expect(() => decodeCommands(Uint8Array.of(...whole, 0))).toThrow(MalformedError);
      }),
      { numRuns: 30 },
    );
  });
});

describe('msgpack, the default codec,', () => {
  test.each<[string, unknown]>([
    ['plain data', { a: [1, -2, 3.5, null, true], ü: 'text' }],
    ['undefined', undefined],
    ['bytes', Uint8Array.of(1, 2, 3)],
    ['a date', new Date(1_700_000_000_000)],
    ['a bigint', 2n ** 60n],
    ['a large integer', Number.MAX_SAFE_INTEGER],
  ])('round-trips %s', (_, value) => {
    const decoded = msgpack().decode(msgpack().encode(value));
    // Decoded bytes are a view, so compare their contents.
    if (value instanceof Uint8Array) expect([...(decoded as Uint8Array)]).toEqual([...value]);
    else expect(decoded).toEqual(value);
  });

  test('does not overwrite bytes that it has returned', () => {
    const codec = msgpack<unknown>();
    const first = codec.encode({ text: 'x'.repeat(1000) });
    const copy = first.slice();
    for (let i = 0; i < 100; i++) codec.encode({ text: 'y'.repeat(1000) });
    expect(first).toEqual(copy);
  });
});

test('modifying the decoded bytes of a command does not change the command in the log', () => {
  const codec = msgpack<{ bits: Uint8Array }>();
  const logged = codec.encode({ bits: Uint8Array.of(1, 2, 3) });
  const batch = codec.batch?.join([logged]) as Uint8Array;
  for (const { bits } of [codec.decode(logged), ...(codec.batch?.decodeAll(batch) ?? [])]) bits[0] = 9;
  expect([...codec.decode(logged).bits]).toEqual([1, 2, 3]);
  expect([...(codec.batch?.decodeAll(batch)[0]?.bits ?? [])]).toEqual([1, 2, 3]);
});

// msgpackr 2.1.6 writes other bytes for both values, and the string then replays with one replacement character, so it stays at 2.1.3.
test('msgpack() encodes a lone surrogate and a date after 2106 as the logs and snapshots of 0.14 hold them', () => {
  const { encode, decode } = msgpack();
  expect(encode('a\ud83d').toHex()).toBe('a461eda0bd');
  expect(decode(encode('a\ud83d'))).toBe('a\ufffd\ufffd\ufffd');
  expect(encode(new Date('2200-01-01')).toHex()).toBe('c70cff0000000000000001b09e1900');
});
