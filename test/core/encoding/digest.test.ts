import { expect, test } from 'vitest';
import { digestText } from '../../../packages/core/src/encoding/digest.js';

/** The definition of the digest, which logs and snapshots have stored. */
const digestByCodeUnit = (text: string): number => {
  const digest = text.split('').reduce((sum, unit) => Math.imul(sum ^ unit.charCodeAt(0), 0x01000193), text.length);
  return (digest ^ (digest >>> 15)) >>> 0;
};

const ascii = (length: number): string => Array.from({ length }, (_, i) => String.fromCharCode((i * 7) % 128)).join('');

test.each(['', 'é', '€', '😀', '\ud83d'])('the digest of a text depends only on its code units, wherever it has %j', (character) => {
  const lengths = [0, 1, 255, 256, 257, 8189, 8190, 8191, 8192, 8193, 20_000];
  const texts = lengths.flatMap((before) => lengths.map((after) => ascii(before) + character + ascii(after)));
  expect(texts.map(digestText)).toEqual(texts.map(digestByCodeUnit));
});
