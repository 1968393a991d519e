import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { now, pieces, record, storageOn } from '../support.js';

// A change to both the writer and the reader passes every round trip, but breaks the data of released versions.
test('the same calls always produce the same bytes in every kind of file', () => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk);
  open();
  for (const role of ['rare', 'busy', 'busy', 'busy']) now(storage.append([record('x'.repeat(801), role), record('y', role)]));
  now(storage.append([record('z', 'busy')]));
  now(storage.checkpoint('busy', 6, pieces('first', '', 'last')));
  now(storage.close());
  const digestOf = (name: string): string => createHash('sha256').update(disk.contents(name)).digest('hex').slice(0, 16);
  expect([...disk.names.keys()].sort().map((name) => `${name} ${digestOf(name)}`)).toEqual([
    'CONTENTS 674ed28ab7419748',
    'IDENTITY 39273855a6cd09db',
    'checkpoint-0000000001 49efa04cb7ec290f',
    'segment-0000000001 8a65e41bb92b65fa',
    'segment-0000000002 cc1570092f23de08',
    'segment-0000000004 dc7dc72eaffc6128',
    'segment-0000000005 5f70bf18a0860070',
  ]);
});
