import { writeSync } from 'node:fs';
import { replicated } from '@synod/core';

export const counter = replicated({
  name: 'counter',
  initial: { total: 0 },
  commands: {
    add: (value, amount) => {
      value.total += amount;
    },
    /** Never returns. `fault`: 'loop' or 'allocate'. */
    spin: (_, fault) => {
      writeSync(1, 'stuck\n');
      const kept = [];
      for (;;) if (fault === 'allocate') kept.push(new Array(100_000).fill(0));
    },
  },
  reads: { total: (value) => value.total },
});
