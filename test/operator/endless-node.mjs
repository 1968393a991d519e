// A single node on the directory in the first argument. With a second argument, it submits a command that never finishes.
import { writeSync } from 'node:fs';
import { colocated, MemoryNetwork, memoryTransport, replicated, startNode } from '@synod/core';
import { operator } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';

const [directory, poison] = process.argv.slice(2);
const print = (line) => writeSync(1, `${line}\n`);

const counter = replicated({
  name: 'counter',
  initial: { total: 0 },
  commands: {
    countTo: (value, limit) => {
      if (limit < 0) print('looping');
      while (limit < 0);
      value.total = limit;
    },
  },
  reads: { total: (value) => value.total },
});

const node = await startNode(
  { self: 'a', cluster: colocated(['a']) },
  memoryTransport(new MemoryNetwork()),
  fileStorage({ directory }),
  counter,
  operator({ listen: '127.0.0.1:0', listening: print }),
);
const LONG = { deadline: 600_000 };
if (poison !== undefined) for (const limit of [5, -1]) await node.of(counter).countTo(limit, LONG);
print(`total ${await node.of(counter).total(undefined, LONG)}`);
