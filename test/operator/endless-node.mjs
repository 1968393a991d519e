// A single node. Arguments: its directory; 'main' or 'threads'; and optionally the fault of a command that it submits between two others.
import { writeSync } from 'node:fs';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { operator } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { counter } from './endless-group.mjs';

const [directory, where, fault] = process.argv.slice(2);
const print = (line) => writeSync(1, `${line}\n`);

const node = await startNode(
  { self: 'a', cluster: colocated(['a']) },
  memoryTransport(new MemoryNetwork()),
  fileStorage({ directory }),
  counter,
  operator({ listen: '127.0.0.1:0', listening: print }),
  ...(where === 'threads' ? [threads(1, new URL('endless-group.mjs', import.meta.url))] : []),
);
const LONG = { deadline: 600_000 };
const client = node.of(counter);
if (fault !== undefined) {
  await client.add(1, LONG);
  await Promise.all([client.add(10, LONG), client.spin(fault, LONG), client.add(100, LONG)]);
}
print(`total ${await client.total(undefined, LONG)}`);
