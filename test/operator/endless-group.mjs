import { writeSync } from 'node:fs';
import { multiPaxos, replicated } from '@synod/core';

export const counter = replicated({
  name: 'counter',
  // Only in this format does a command reach the log before it has run.
  protocol: multiPaxos({ format: 11 }),
  initial: { total: 0 },
  commands: {
    add: (value, amount) => {
      value.total += amount;
    },
    /** Never returns. `fault`: 'block' or 'allocate'. */
    spin: (_, fault) => {
      writeSync(1, 'stuck\n');
      if (fault === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      for (const kept = []; ;) kept.push(new Array(100_000).fill(0));
    },
  },
  reads: { total: (value) => value.total },
});
