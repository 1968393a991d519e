import { existsSync } from 'node:fs';
import { replicated } from '@synod/core';

/** The definition of the value that all scenarios replicate, under whichever protocol. */
export const COUNTER = {
  name: 'counter',
  initial: { total: 0 },
  commands: {
    add: (value) => ++value.total,
    /** Stands for a command that makes the system kill the process. */
    crash: () => void process.kill(process.pid, 'SIGKILL'),
    /** Blocks its thread for as long as `file` exists. */
    block: (_, file) => {
      while (existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    },
  },
  reads: { total: (value) => value.total },
};

export const counter = replicated(COUNTER);
