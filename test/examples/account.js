import { replicated } from '@synod/core';

/** A group in a module of its own, so that a worker thread can import it. */
export const account = replicated({
  initial: { balance: 0 },
  commands: { deposit: (value, sum) => (value.balance += sum) },
  reads: { balance: (value) => value.balance },
});
