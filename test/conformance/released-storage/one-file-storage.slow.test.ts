import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { memoryTransport, replicated } from '@synod/core';
import { awaitLast } from '@synod/core/storage';
import { storageSuite } from '@synod/core/testing';
import { NodeDisk } from '@synod/storage-file';
import { describe, expect, it, test } from 'vitest';
import { oneFileStorage } from '../../../examples/custom-storage/src/one-file-storage.js';
import { storagesOnDisk } from '../../../examples/custom-storage/src/place.js';
import { directory as temporaryDirectory } from '../../support/machine.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { OneFileStorage, oneFileStorage as releasedStorage } from './one-file-storage.js';

storageSuite(
  { describe, it },
  storagesOnDisk('of release 0.9', (disk) => new OneFileStorage(disk)),
);

test('a node keeps its state when it moves between the example of release 0.9 and the current one', async () => {
  const directory = await temporaryDirectory();
  const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
  const nodes = new RealTimeNodes({ ids: ['a'], parts: (_, network) => [memoryTransport(network), counter] });
  const totals: number[] = [];
  for (const storage of [releasedStorage, oneFileStorage, releasedStorage]) {
    totals.push(await (await nodes.start('a', storage({ directory }))).of(counter).add(2, LONG_DEADLINE));
    await nodes.stopAll();
  }
  expect(totals).toEqual([2, 4, 6]);
});

test('the current example reads the checkpoints and positions of release 0.9, and leaves a torn batch in place', async () => {
  const directory = await temporaryDirectory();
  const released = new OneFileStorage(new NodeDisk(directory));
  await released.open({ cluster: 'shop', node: 'a', newGeneration: 'first' });
  await released.append(['g/a', 'g/b', 'g/a', 'g/b'].map((role, i) => ({ role, bytes: Uint8Array.of(i) })));
  await released.checkpoint('g/a', 1, [Uint8Array.of(10)]);
  await released.checkpoint('g/b', 4, [Uint8Array.of(11)]);
  await released.close();
  const file = join(directory, 'data');
  await writeFile(file, 'torn', { flag: 'a' });
  const before = await readFile(file);

  const { position, generation, roles } = await awaitLast(oneFileStorage({ directory }).copy('a').read());
  expect([position, generation, Object.fromEntries(roles)]).toEqual([
    4,
    'first',
    {
      'g/a': { checkpoint: [Uint8Array.of(10)], records: [Uint8Array.of(2)] },
      'g/b': { checkpoint: [Uint8Array.of(11)], records: [] },
    },
  ]);
  expect(await readFile(file)).toEqual(before);
});
