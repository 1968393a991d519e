import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Disk, Storage } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { EncryptedStorage } from '../../../packages/encryption/dist/encrypted-storage.js';
import { FileStorage } from '../../../packages/storage-file/dist/log/file-storage.js';
import { done } from '../../support/storage.js';
import type { FileSystemModel } from '../file-system-model.js';
import type { Workload } from '../workload.js';
import { KillableDisk } from './killable-disk.js';
import { checkStorage, recoverStorage, type StorageAcknowledgment, StorageClient, type StorageState } from './storage-history.js';

export const KEYS = { current: 'key', keys: { key: Buffer.alloc(32, 7) } };
/** The storage creates both directories. */
const DATA = 'data/a';
const SEGMENT_BYTES = 2048;
/** Long enough that the manifest's timer never fires, so that each run makes the same calls. */
const MARK_DELAY_MS = 3_600_000;

/** One run of a process that uses the storage. */
interface Incarnation {
  readonly client: StorageClient;
  readonly disk: KillableDisk;
  /** Runs each step, and waits for the background work that it starts. */
  steps(...steps: (() => Promise<void>)[]): Promise<void>;
}

const checkOrder = (model: FileSystemModel, acknowledgment: StorageAcknowledgment | undefined): void => {
  if (model.guarantees.journal !== undefined) return;
  const { unsynced } = model;
  if (unsynced.includes(`data of ${DATA}/CONTENTS`))
    assert(!unsynced.some((item) => /^remove .*segment/.test(item)), 'the manifest is written before the removal of a segment is durable');
  // Recovery removes an old checkpoint again if its removal was lost.
  if (acknowledgment?.isIdle)
    assert(
      unsynced.every((item) => /^remove .*checkpoint/.test(item)),
      'an idle storage has unsynced changes',
    );
};

const fileWorkload = (
  script: (start: () => Incarnation) => Promise<void>,
  wrap = (storage: Storage): Storage => storage,
): Workload<StorageAcknowledgment, StorageState> => {
  const storageOn = (disk: Disk): Storage => wrap(new FileStorage(disk, { segmentBytes: SEGMENT_BYTES, markDelay: MARK_DELAY_MS }));
  return {
    async run(directory, acknowledge) {
      await script(() => {
        const disk = new KillableDisk(join(directory, DATA));
        const steps: Incarnation['steps'] = async (...all) => {
          for (const step of all) {
            await step();
            await disk.idle();
            acknowledge({ isIdle: true });
          }
        };
        return { disk, steps, client: new StorageClient(storageOn(disk.disk), acknowledge) };
      });
      // The timers of killed incarnations are still pending.
      process.exit();
    },
    recover: (directory) => recoverStorage(storageOn(new NodeDisk(join(directory, DATA)))),
    check: checkStorage,
    checkOrder,
  };
};

const appendAndCompact = async (start: () => Incarnation): Promise<void> => {
  const { client, steps } = start();
  await steps(
    () => client.open(),
    () => client.append(300, 'rare', 'busy'),
    // Each of these frames starts a segment. They are large, so the later segments are sparse files.
    ...Array.from({ length: 3 }, () => () => client.append(700, 'busy', 'busy')),
    // This checkpoint deletes segments from the middle of the log, and the next one from its start.
    () => client.checkpoint('busy', 100),
    () => client.checkpoint('rare', 100, 'iterator'),
    () => client.append(100, 'busy'),
    () => client.checkpoint('busy', 100),
    () => client.close(),
  );
};

export const fileStorageWorkload = fileWorkload(appendAndCompact);

export const encryptedStorageWorkload = fileWorkload(appendAndCompact, (storage) => new EncryptedStorage(storage, KEYS));

export const killedStorageWorkload = fileWorkload(async (start) => {
  for (const operations of [/, open IDENTITY.tmp/, /rename IDENTITY.tmp, syncDirectory/]) {
    const { client, disk } = start();
    await disk.killDuring(() => client.open(), operations);
  }
  for (const isTorn of [false, true]) {
    const { client, disk, steps } = start();
    await steps(() => client.open());
    await disk.killDuring(() => client.append(600, 'busy'), /, writeDurably segment/, isTorn);
  }
  const { client, steps } = start();
  // The frame starts a new segment, so it does not overwrite the torn frame.
  await steps(
    () => client.open(),
    () => client.append(1500, 'busy'),
    () => client.close(),
  );
});

export const largeCheckpointWorkload: Workload<StorageAcknowledgment, StorageState> = {
  ...fileWorkload(async (start) => {
    const { client, steps } = start();
    await steps(
      () => client.open(),
      () => client.checkpoint('busy', 2048),
      () => client.close(),
    );
  }),
  checkOrder(model, acknowledgment) {
    if (acknowledgment?.checkpoint)
      assert(model.syncCount(`${DATA}/checkpoint-0000000001`) > 1, 'a large checkpoint is synced only at its end, which stalls the log');
  },
};

/** Uses `NodeDisk` without its lock, as a custom storage may. It then keeps no descriptor of the directory. */
export const unlockedDiskWorkload: Workload<string, string> = {
  async run(directory, acknowledge) {
    const disk = new NodeDisk(directory);
    const file = await done(disk.open('file', 'create'));
    await done(disk.syncDirectory());
    await done(file.writeDurably(0, Buffer.from('first')));
    acknowledge('first');
    // A durable write also covers the plain writes before it.
    await done(file.write(5, Buffer.from(' '.repeat(1024))));
    await done(file.writeDurably(1029, Buffer.from('second')));
    acknowledge(`first${' '.repeat(1024)}second`);
    await done(file.close());
  },
  recover: async (directory) => (existsSync(join(directory, 'file')) ? readFileSync(join(directory, 'file'), 'utf8') : ''),
  check: (contents, acknowledged) => assert(contents.startsWith(acknowledged.at(-1) ?? ''), 'an acknowledged write is lost'),
};
