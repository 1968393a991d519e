import { replicated } from '@synod/core';
import { keyOf } from './open-loop.js';

const recordOf = (key: string, visits: number) => ({ name: `customer ${key}`, visits, tags: ['new'], note: key.padEnd(40, '.') });

/** A value of many small objects, which is the most work for the garbage collector. A write replaces one of them. */
export const customers = replicated({
  initial: new Map<string, ReturnType<typeof recordOf>>(),
  commands: {
    fill: (records, [from, to]: readonly [number, number]) => {
      for (let index = from; index < to; index++) {
        const key = keyOf(index);
        records.set(key, recordOf(key, 0));
      }
    },
    visit: (records, key: string) => void records.set(key, recordOf(key, (records.get(key)?.visits ?? 0) + 1)),
  },
});
