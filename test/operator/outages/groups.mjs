import { existsSync } from 'node:fs';
import { replicated } from '@synod/core';
import { BehaviorSubject } from 'rxjs';

/** The faults that the test has injected into this process. */
export const faults$ = new BehaviorSubject([]);
export const has = (fault) => faults$.value.includes(fault);

const overflow = () => 1 + overflow();

/** The definition of the value that all scenarios replicate, under whichever protocol. */
export const COUNTER = {
  name: 'counter',
  initial: { total: 0 },
  commands: {
    add: (value) => (has('small stack') ? overflow() : ++value.total),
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

/** A counter that behaves like a database: it may wait for its disk, and stops its node if a command throws. */
export class CounterOnDisk {
  #total = 0;
  onDisk = {
    checkpoint: () => this.snapshot(),
    saved: () => {},
    isBusy: () => has('busy state') || has('full state disk'),
    stalled: () => (has('full state disk') ? 'the disk of the state is full' : undefined),
    bytes: () => 8,
    close: () => {},
  };

  apply() {
    if (has('broken state')) throw new Error('the state is unreadable');
    return ++this.#total;
  }

  query() {
    return this.#total;
  }

  snapshot() {
    return [Buffer.from(String(this.#total))];
  }

  restore(chunks) {
    this.#total = Number(Buffer.concat([...chunks]));
  }
}
