import * as fc from 'fast-check';
import type { ActorRecord } from '../../../packages/durable-actors/src/store/actor-record.js';

const LATIN_1 = ['a', '/', ':', '\0', '\n', 'é', '\xff'];
const textOf = (characters: readonly string[]): fc.Arbitrary<string> => fc.string({ unit: fc.constantFrom(...characters), maxLength: 4 });

/** Most texts can be packed. The others include characters beyond Latin-1, and unpaired surrogates. */
const anyText = fc.oneof({ arbitrary: textOf(LATIN_1), weight: 4 }, textOf([...LATIN_1, '\u0100', '界', '\ud83d', '\ude00']));

/** Returns texts that are short, or about as long as the longest that is packed. */
const textAround = (limit: number): fc.Arbitrary<string> =>
  fc.oneof(
    anyText,
    fc.tuple(anyText, fc.integer({ min: limit - 10, max: limit + 2 })).map(([text, length]) => text.padStart(length, 'x')),
  );

const count = fc.oneof(fc.nat(3), fc.maxSafeNat());

/** Writes to a few actors, so that packed records, unpacked ones and tombstones replace each other. */
export const recordWrites: fc.Arbitrary<ActorRecord[]> = fc.array(textAround(64), { minLength: 1, maxLength: 8 }).chain((keys) =>
  fc.array(
    fc.record({
      actor: fc.constantFrom(...keys.map((key) => `Cart/${key}`)),
      writer: count,
      revision: count,
      state: fc.option(textAround(1024), { nil: undefined }),
      incarnation: fc.option(count, { nil: undefined }),
    }),
    { minLength: 1, maxLength: 30, size: 'max' },
  ),
);
