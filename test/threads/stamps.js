import { randomUUID } from 'node:crypto';
import { replicated } from '@synod/core';

export const stamps = replicated({
  initial: { all: [], ...(process.env.STAMPS_RELEASE === '2' && { views: 0 }) },
  commands: {
    add: (value) => value.all[value.all.push([randomUUID(), Date.now(), Math.random()]) - 1],
    view: (value) => ++value.views,
  },
  reads: { all: (value) => value.all },
});
