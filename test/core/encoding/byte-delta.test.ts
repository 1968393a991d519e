import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { decodeDelta, encodeDelta } from '../../../packages/core/src/encoding/byte-delta.js';
import { concatBytes } from '../../../packages/core/src/encoding/concat-bytes.js';
import { seeds } from '../../support/tier.js';

const bytesOf = (random: SeededRandom, length: number, alphabet = 256): Uint8Array =>
  Uint8Array.from({ length }, () => random.below(alphabet));

test('any mix of new bytes and ranges of the source is restored', () => {
  for (const seed of seeds(200, 5000)) {
    const random = new SeededRandom(seed);
    const alphabet = random.pick([1, 2, 256]);
    const source = bytesOf(random, 3 + random.pick([0, 7, 128, 3000]), alphabet).subarray(3);
    const piece = (): Uint8Array =>
      random.below(2) === 0
        ? bytesOf(random, random.below(200), alphabet)
        : source.subarray(random.below(source.length + 1)).subarray(0, random.below(1000));
    const bytes = concatBytes(Array.from({ length: random.below(6) }, piece));
    expect(decodeDelta(encodeDelta(bytes, source), source).toHex(), `seed ${seed}`).toBe(bytes.toHex());
  }
});

test.each([1, 256])('a large range of the source, of %i distinct bytes, takes few bytes', (alphabet) => {
  const random = new SeededRandom(1);
  const shared = bytesOf(random, 100_000, alphabet);
  const [bytes, source] = [concatBytes([bytesOf(random, 21), shared]), concatBytes([bytesOf(random, 50), shared])];
  expect(encodeDelta(bytes, source).length).toBeLessThan(100);
});

test('the stored encoding is read, and a range beyond the source is refused', () => {
  const delta = Uint8Array.fromHex('00000001090000000100000002');
  expect([...decodeDelta(delta, Uint8Array.of(1, 2, 3))]).toEqual([9, 2, 3]);
  expect(() => decodeDelta(delta, Uint8Array.of(1, 2))).toThrow('beyond its source');
});
