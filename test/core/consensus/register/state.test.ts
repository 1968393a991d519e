import { MalformedError } from '@synod/core/consensus';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeState, encodeState } from '../../../../packages/core/src/consensus/register/state.js';
import { bytes, state } from './arbitraries.js';

test('a state survives encoding and decoding', async () => {
  await fc.assert(
    fc.property(state, (made) => {
      expect(decodeState(encodeState(made))).toEqual(made);
    }),
  );
});

test('decoding arbitrary bytes either succeeds or throws MalformedError', async () => {
  await fc.assert(
    fc.property(bytes, (some) => {
      try {
        decodeState(some);
      } catch (error) {
        expect(error).toBeInstanceOf(MalformedError);
      }
    }),
  );
});
