import { always, type DiskLatency, quickDisk, SeededRandom, SimulatedDisk, VirtualScheduler } from '@synod/core/simulation';
import type { StoragePlace, StorageUnderTest } from '@synod/core/testing';
import type { DiskOperation } from '../../packages/core/dist/simulation/disk-operation-types.js';
import { FileStorage } from '../../packages/storage-file/dist/log/file-storage.js';

const NONE = always(0);
const instant: DiskLatency = { read: NONE, write: NONE, sync: NONE, name: NONE };

const WRITING: readonly DiskOperation[] = ['create', 'rename', 'remove', 'syncDirectory', 'write', 'sync', 'writeDurably', 'truncate'];

/** The number of power failures that are tried at each crash point, in addition to one kill. */
const POWER_CUTS = 3;

/** A simulated disk with its own virtual time. It performs one event per real millisecond, so that the suite can crash between any two. */
class SimulatedPlace implements StoragePlace {
  readonly #scheduler = new VirtualScheduler();
  readonly #clock: ReturnType<typeof setInterval>;
  #removeFault = (): void => {};

  constructor(
    readonly disk: SimulatedDisk,
    readonly random: SeededRandom,
  ) {
    this.#clock = setInterval(() => this.#scheduler.step(), 1);
  }

  storage(): FileStorage {
    const scheduler = this.#scheduler.child();
    return new FileStorage(this.disk.mount(scheduler), { segmentBytes: 4_096, markDelay: 5, scheduler });
  }

  async crashes(): Promise<readonly StoragePlace[]> {
    const hows = [...Array.from({ length: POWER_CUTS }, () => 'power cut' as const), 'kill' as const];
    return hows.map((how) => {
      const random = new SeededRandom(this.random.uint32());
      const left = this.disk.copyAfterCrash(how, random);
      left.latency = instant;
      return new SimulatedPlace(left, random);
    });
  }

  async size(): Promise<number> {
    return [...this.disk.names.values()].reduce((sum, { size }) => sum + size, 0);
  }

  fail(): void {
    this.#removeFault = this.disk.impair((operation) => (WRITING.includes(operation) ? new Error('EIO: the disk is broken') : undefined));
  }

  repair(): void {
    this.#removeFault();
  }

  async close(): Promise<void> {
    clearInterval(this.#clock);
  }
}

export const simulatedFileStorages: StorageUnderTest = {
  name: 'file, on the simulated disk',
  capabilities: { durable: true },
  failing: true,
  create: async () => {
    const random = new SeededRandom(1);
    return new SimulatedPlace(new SimulatedDisk('a', random.split('disk'), undefined, quickDisk), random.split('crashes'));
  },
};
