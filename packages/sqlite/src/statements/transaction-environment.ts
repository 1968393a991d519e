import { createCipheriv } from 'node:crypto';
import type { Random } from '@synod/core';
import type { SqlEnvironment } from '../deterministic-functions.js';

const SEED_BYTES = 16;
const NUMBER_BYTES = 6;
const ZEROS = new Uint8Array(64 * NUMBER_BYTES);

/**
 * Generates the random seed of a transaction. Applications use `randomblob(16)` for keys and tokens, which a shorter seed would make
 * guessable and prone to collisions.
 */
export const generateSeed = (random: Random): Uint8Array => {
  const seed = Buffer.allocUnsafe(SEED_BYTES);
  for (let at = 0; at < SEED_BYTES; at += 4) seed.writeUInt32BE(random.uint32(), at);
  return seed;
};

/**
 * Returns the time and randomness for the `nth` writing statement of a transaction. Reads and failed statements do not affect them. The
 * random numbers are the AES-CTR keystream of the seed. Logged statements depend on this sequence, so it must never change.
 */
export const statementEnvironment = (time: number, seed: Uint8Array, nth: number): SqlEnvironment => {
  let cipher: ReturnType<typeof createCipheriv> | undefined;
  let stream: Buffer | undefined;
  let used = 0;
  return {
    time,
    random: () => {
      if (cipher === undefined) {
        const counter = Buffer.alloc(16);
        counter.writeUInt32BE(nth);
        cipher = createCipheriv('aes-128-ctr', seed, counter);
      }
      if (stream === undefined || used === stream.length) [stream, used] = [cipher.update(ZEROS), 0];
      used += NUMBER_BYTES;
      return stream.readUIntBE(used - NUMBER_BYTES, NUMBER_BYTES) / 2 ** (8 * NUMBER_BYTES);
    },
  };
};
