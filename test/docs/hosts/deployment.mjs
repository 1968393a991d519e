import { colocated, replicated } from '@synod/core';

/** A cluster of one node. The test sets its address in `PEERS`, and its directory in `DATA`. */
export const cluster = colocated(['a']);
export const peers = { a: process.env.PEERS };
export const directory = process.env.DATA;
export const counters = replicated({
  initial: { total: 0 },
  commands: { add: (value, by) => (value.total += by) },
});
