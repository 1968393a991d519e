import { msgpack } from '@synod/core';
import { expect, test } from 'vitest';

test('modifying the decoded bytes of a command does not change the command in the log', () => {
  const codec = msgpack<{ bits: Uint8Array }>();
  const logged = codec.encode({ bits: Uint8Array.of(1, 2, 3) });
  const batch = codec.batch?.join([logged]) as Uint8Array;
  for (const { bits } of [codec.decode(logged), ...(codec.batch?.decodeAll(batch) ?? [])]) bits[0] = 9;
  expect([...codec.decode(logged).bits]).toEqual([1, 2, 3]);
  expect([...(codec.batch?.decodeAll(batch)[0]?.bits ?? [])]).toEqual([1, 2, 3]);
});
