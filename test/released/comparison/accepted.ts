import type { AcceptedDifference } from './differences.js';

/** The results of the last release that have been corrected since. */
export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    file: 'test/released/programs/redis-store.mjs',
    name: 'ZRANGE scores 0 -1 WITHSCORES',
    now: "[ 'ada', '1.5', 'ben', '2' ]",
    reason: 'The client has changed: ioredis 6.2 flattens the pairs that `call` returns, also with Redis itself.',
  },
  {
    file: 'test/released/programs/replicated-values.mjs',
    name: 'stored numbers',
    now: '[ -0, 1.5, 9007199254740992, NaN, -Infinity ]',
    reason: 'A command received 0 where its caller had passed -0.',
  },
  {
    file: 'test/released/programs/replicated-values.mjs',
    name: 'stored bytes',
    now: 'Uint8Array(2) [ 1, 255 ]',
    reason: 'A command received a Buffer where its caller had passed a Uint8Array, and their methods differ.',
  },
];
