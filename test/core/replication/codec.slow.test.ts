import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { msgpack } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';

const DECODE = fileURLToPath(new URL('./decode.mjs', import.meta.url));
const codec = msgpack<unknown>();
/** The reference decoder: ill-formed sequences become U+FFFD, and a byte order mark is kept. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes the samples in a process without the native addon of msgpackr. */
const decodedWithout = (samples: readonly Uint8Array[]): unknown[] =>
  execFileSync(process.execPath, [DECODE], {
    env: { ...process.env, MSGPACKR_NATIVE_ACCELERATION_DISABLED: 'true' },
    input: samples.map((bytes) => Buffer.from(bytes).toString('base64')).join('\n'),
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  })
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

/** Pieces of text: whole characters of every length, marks, and bytes that are no character. */
const piece = fc.constantFrom('a', 'bc', 'é', '漢', '😀', '\uFEFF', '\0').map((text) => [...Buffer.from(text)]);
const illFormed = fc.constantFrom([0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xe6, 0xbc], [0xf0, 0x9f, 0x98], [0xef, 0xbb], [0x80]);
/** Up to 90 bytes, around the 16 and 64 from which msgpackr reads strings in another way. */
const text = fc
  .tuple(fc.boolean(), fc.array(fc.oneof({ weight: 9, arbitrary: piece }, illFormed), { maxLength: 60 }), fc.nat(60))
  .map(([marked, pieces, plain]) => Buffer.from([...(marked ? [0xef, 0xbb, 0xbf] : []), ...pieces.flat(), ...Array(plain).fill(0x78)]));

const packed = (bytes: Buffer): Buffer =>
  Buffer.concat([bytes.length < 32 ? Buffer.of(0xa0 | bytes.length) : Buffer.of(0xda, bytes.length >> 8, bytes.length & 0xff), bytes]);

test('msgpack() decodes identically with and without the native addon of msgpackr', async () => {
  const samples = await fc.sample(fc.array(text, { maxLength: 4 }), { numRuns: byTier(1000, 4000) });
  // A command as users send them: an object with strings, followed by binary data.
  const bytes = samples.map((texts) =>
    Buffer.concat([Buffer.of(0x92, 0x81, 0xa1, 0x6b, 0x90 | texts.length), ...texts.map(packed), Buffer.of(0xc4, 3, 0xef, 0xbb, 0xbf)]),
  );
  const expected: unknown[] = samples.map((texts) => [{ k: texts.map((one) => utf8.decode(one)) }, Buffer.of(0xef, 0xbb, 0xbf).toJSON()]);
  const marked = `\uFEFF${'x'.repeat(70)}`;
  const value = [marked, { [marked]: marked, n: [1, -300, 2 ** 40, 0.5, true, null] }, 'é'.repeat(40_000), marked.repeat(1000)];
  const whole = codec.encode(value);
  bytes.push(Buffer.from(whole), Buffer.from(whole.subarray(0, 100)));
  expected.push(value, 'undecodable');
  expect(decodedWithout(bytes)).toEqual(expected);
  expect(bytes.slice(0, -1).map((one) => JSON.parse(JSON.stringify(codec.decode(new Uint8Array(one)))))).toEqual(expected.slice(0, -1));
});

test('decoded bytes always have the same class, so a command behaves identically at every replica', () => {
  const encoded = codec.encode({ at: new Uint8Array([1, 2]) });
  for (const way of [Buffer.from(encoded), new Uint8Array(encoded), new Uint8Array([0, ...encoded]).subarray(1)])
    expect(String((codec.decode(way) as { at: Buffer }).at.toString('hex'))).toBe('0102');
});

test('every typed array arrives as it was', () => {
  const sent = {
    numbers: new Float64Array([1.5, 2.5]),
    part: new Uint16Array([1, 2, 3]).subarray(1),
    view: new DataView(new ArrayBuffer(3)),
  };
  expect(isDeepStrictEqual(codec.decode(codec.encode(sent)), sent)).toBe(true);
});

test('an object may have any number of keys, without affecting the encoding of later values', () => {
  const small = { a: 1, b: { c: [2] } };
  const before = codec.encode(small).slice();
  const many = Object.fromEntries(Array.from({ length: 70_000 }, (_, i) => [`key ${i}`, { i }]));
  expect(isDeepStrictEqual(codec.decode(codec.encode({ tenants: many })), { tenants: many })).toBe(true);
  expect(isDeepStrictEqual(codec.decode(codec.batch!.encodeAll([many, small])), [many, small])).toBe(true);
  expect(codec.encode(small)).toEqual(before);
});
