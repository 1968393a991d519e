/*
 * The randomness of commands in log format 11. Each command reads its own stream of BLAKE3, keyed with the group's secret, over its slot,
 * its log time and its number within the slot.
 */

import { blake3 } from '@noble/hashes/blake3.js';
import type { Random } from '../../actor/random.js';

export const SECRET_BYTES = 32;

/** The random bytes that follow from a secret and some numbers. */
export type SeededStream = ReturnType<typeof blake3.create>;

/** Returns a new candidate for a group's secret. */
export const drawSecret = (random: Random): Uint8Array =>
  new Uint8Array(Uint32Array.from({ length: SECRET_BYTES / 4 }, () => random.uint32()).buffer);

export const seededStream = (secret: Uint8Array, numbers: readonly number[]): SeededStream => {
  const input = new DataView(new ArrayBuffer(8 * numbers.length));
  for (const [i, number] of numbers.entries()) input.setFloat64(8 * i, number);
  return blake3.create({ key: secret }).update(new Uint8Array(input.buffer));
};

/** Returns the secret of one partition of a log. Partitions that shared a secret would draw the same numbers in a slot. */
export const secretOfPartition = (secret: Uint8Array, partition: number): Uint8Array => seededStream(secret, [partition]).digest();

const [DRAWN, UUID] = [new Uint8Array(8), new Uint8Array(16)];
const DRAWN_WORDS = new DataView(DRAWN.buffer);

/** Returns a number in [0, 1). */
export const drawNumber = (stream: SeededStream): number => {
  stream.xofInto(DRAWN);
  return (DRAWN_WORDS.getUint32(0) * 0x20_0000 + (DRAWN_WORDS.getUint32(4) >>> 11)) / 0x20_0000_0000_0000;
};

/** Returns a UUID of version 4. */
export const drawUuid = (stream: SeededStream): string => {
  stream.xofInto(UUID);
  UUID[6] = ((UUID[6] as number) & 0x0f) | 0x40;
  UUID[8] = ((UUID[8] as number) & 0x3f) | 0x80;
  return UUID.toHex().replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
};
