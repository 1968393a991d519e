import { expect, test } from 'vitest';
import { generateSeed, statementEnvironment } from '../../../packages/sqlite/dist/statements/transaction-environment.js';

const numbersOf = (seed: Uint8Array, nth: number, count: number): number[] =>
  Array.from({ length: count }, statementEnvironment(0, seed, nth).random);

test('the random numbers of logged statements never change', () => {
  // AES-128 of a block of zeros under a key of zeros is 66e94bd4ef8a2c3b884cfa59ca342b2e.
  expect(numbersOf(new Uint8Array(16), 0, 2)).toEqual([0x66e94bd4ef8a / 2 ** 48, 0x2c3b884cfa59 / 2 ** 48]);
});

test('the random numbers depend on the statement, and on all 128 bits of the seed', () => {
  const seeds = [0, 1, 2, 3].map((word) => {
    let drawn = 0;
    return generateSeed({ uint32: () => Number(drawn++ === word) });
  });
  const numbers = seeds.flatMap((seed) => [0, 1].flatMap((nth) => numbersOf(seed, nth, 200)));
  expect(new Set(numbers).size).toBe(1600);
});
