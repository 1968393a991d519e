import { replicated } from '@synod/core';

const fee = Number(process.argv.find((word) => word.startsWith('--fee='))?.slice('--fee='.length) ?? 0);

export const bank = replicated({
  initial: { balance: 100 },
  commands: { pay: (value, sum) => (value.balance -= sum + fee) },
  reads: { hang: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0) },
});
