import { writeSync } from 'node:fs';
import { replicated } from '@synod/core';

export const ITEMS_PER_CALL = 5000;

export const shop = replicated({
  name: 'shop',
  initial: { items: new Map(), charges: [] },
  commands: {
    fill: ({ items }, from) => {
      for (let i = from; i < from + ITEMS_PER_CALL; i++) items.set(i, { name: crypto.randomUUID() });
    },
    charge: ({ charges }, id) => charges[charges.push(`${id}:${process.env.FEE}:${Math.random()}`) - 1],
    loop: () => {
      writeSync(1, 'entered the fatal command\n');
      for (;;);
    },
    exhaustHeap: () => {
      writeSync(1, 'entered the fatal command\n');
      for (const arrays = []; ;) arrays.push(Array(100_000).fill(0.5));
    },
  },
  reads: { all: ({ items, charges }) => ({ items: items.size, charges }) },
});
