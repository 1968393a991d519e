import { always, quickDisk, SeededRandom, SimulatedDisk, VirtualScheduler } from 'synod/core/simulation';
import { type Disk, defineStorage, type Storage } from 'synod/core/storage';
import type { StoragePlace, StorageUnderTest } from 'synod/core/testing';
import { oneFileDriver } from './one-file-storage.ts';

const noDelay = always(0);
const WRITING = /^(create|rename|remove|write|writeDurably|sync|syncDirectory|truncate)$/;

/** A simulated disk in virtual time. One operation runs per ms, and the suite checks the result of a crash at each moment. */
const place = (disk: SimulatedDisk, random: SeededRandom, storageOn: (disk: Disk) => Storage): StoragePlace => {
  const time = new VirtualScheduler();
  const clock = setInterval(() => time.step(), 1);
  let repair = (): void => {};
  return {
    storage: () => storageOn(disk.mount(time.child())),
    // After `kill` the operating system still has all writes; a power cut may lose any part of the unsynced data.
    crashes: async () =>
      (['kill', 'power cut', 'power cut'] as const).map((crash) => {
        const crashedDisk = disk.copyAfterCrash(crash, random);
        crashedDisk.latency = { read: noDelay, write: noDelay, sync: noDelay, name: noDelay };
        return place(crashedDisk, new SeededRandom(random.uint32()), storageOn);
      }),
    size: async () => [...disk.names.values()].reduce((sum, { size }) => sum + size, 0),
    fail: () => {
      repair = disk.impair((operation) => (WRITING.test(operation) ? new Error('the disk is broken') : undefined));
    },
    repair: () => repair(),
    close: async () => clearInterval(clock),
  };
};

/** The setup for the suite, for any storage that is built on a `Disk`. */
export const storagesOnDisk = (name: string, storageOn: (disk: Disk) => Storage): StorageUnderTest => ({
  name,
  capabilities: { durable: true },
  failing: true,
  create: async () => {
    const random = new SeededRandom(1);
    return place(new SimulatedDisk('a', random.split('disk'), undefined, quickDisk), random.split('crashes'), storageOn);
  },
});

export const oneFileStorages = storagesOnDisk('one file', (disk) => defineStorage((host) => oneFileDriver(disk, host)).storage());
