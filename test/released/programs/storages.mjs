import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { backupCopy, colocated, MemoryNetwork, memoryTransport, replicated, restoreNode } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { PATIENT, print, printOutcome, startQuietNode, startSingleNode } from './support/index.mjs';

const list = replicated({
  initial: { items: [] },
  commands: {
    add: ({ items }, item) => {
      items.push(item);
      return items.join();
    },
  },
});
const encryptedWith = (byte, directory) => encrypted(fileStorage({ directory }), { current: 'k', keys: { k: Buffer.alloc(32, byte) } });
const STORAGES = {
  file: (directory) => fileStorage({ directory }),
  level: (directory) => levelStorage({ directory }),
  encrypted: (directory) => encryptedWith(7, directory),
};

for (const [name, storageIn] of Object.entries(STORAGES)) {
  for (const step of ['start', 'restart']) {
    const node = await startSingleNode(storageIn(name), list);
    print(`${name} ${step}`, await node.of(list).add(step, PATIENT));
    await writeFile('list.backup', node.backup());
    await node.stop();
  }
  const options = { self: 'x', name: 'restored', cluster: colocated(['x']) };
  const restore = () =>
    restoreNode(options, [backupCopy('list.backup', () => createReadStream('list.backup'))], storageIn(`${name}-2`), list);
  await restore();
  const node = await startQuietNode(options, memoryTransport(new MemoryNetwork()), storageIn(`${name}-2`), list);
  print(`${name} restore`, await node.of(list).add('restore', PATIENT));
  await node.stop();
  await printOutcome(`${name} restore over data`, restore);
  await printOutcome(`${name} data of another node`, () => startSingleNode(storageIn(`${name}-2`), list));
}
await printOutcome('wrong encryption key', () => startSingleNode(encryptedWith(8, 'encrypted'), list));
