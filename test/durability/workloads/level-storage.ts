import assert from 'node:assert/strict';
import { join } from 'node:path';
import { LevelStorage } from '../../../packages/storage-level/dist/level-storage.js';
import type { Workload } from '../workload.js';
import { checkStorage, FILLER, recoverStorage, type StorageAcknowledgment, StorageClient, type StorageState } from './storage-history.js';

const storageIn = (directory: string): LevelStorage =>
  new LevelStorage({ directory: join(directory, 'data/a'), writeBufferBytes: 64 << 10 });

/** Matches the value of a record, a chunk, a checkpoint's head and the identity. Deletions have no value, and need not be durable. */
const VALUE = new RegExp(`${FILLER}|"covers"|"generation"`);

export const levelStorageWorkload: Workload<StorageAcknowledgment, StorageState> = {
  async run(directory, acknowledge) {
    const first = new StorageClient(storageIn(directory), acknowledge);
    await first.open();
    await first.append(300, 'rare', 'busy');
    // Each of these fills the write buffer, so that LevelDB starts a new log for the next write.
    await first.append(35_000, 'busy', 'busy');
    await first.append(300, 'busy');
    await first.checkpoint('busy', 12_000);
    await first.append(300, 'busy');
    await first.close();
    const second = new StorageClient(storageIn(directory), acknowledge);
    await second.open();
    await second.append(300, 'busy');
    await second.checkpoint('busy', 100);
    await second.close();
  },
  recover: (directory) => recoverStorage(storageIn(directory)),
  check: checkStorage,
  checkOrder(model) {
    const logs = [...model.files].filter(([path]) => path.endsWith('.log'));
    for (const [path, file] of logs.slice(0, -1)) {
      if (file.unsyncedSectors === 0) continue;
      const syncedBytes = model.afterPowerFailure((item) => !item.startsWith('data of')).get(path)?.length ?? 0;
      const unsynced = Buffer.from(file.read(syncedBytes, file.size)).toString('latin1');
      assert(!VALUE.test(unsynced), `LevelDB starts a new log while ${path} has unsynced values, which no later sync covers`);
    }
  },
};
