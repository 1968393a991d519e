import type { ThrowawayStore } from '../../../packages/redis-store/dist/cluster/throwaway-store.js';
import type { Measured } from './closed-loop.js';
import { createStore, type StoreOptions } from './filling.js';
import type { BenchOptions } from './options.js';
import { WorkerProcess } from './worker-process.js';

export const CLIENTS = 64;

export type WritingOptions = StoreOptions & Pick<BenchOptions, 'seconds' | 'warmup'>;

/** The clients' measurements during an operation. */
export interface Noticed {
  /** The duration of the operation, in seconds. */
  readonly took: number;
  readonly writes: readonly Measured[];
  readonly longestMs: number;
}

/** A store whose leader has 64 writing clients, to measure how they are affected by an operation on another node. */
export interface WrittenStore {
  readonly store: ThrowawayStore;
  readonly leader: string;
  /** A node that does not lead. */
  readonly other: string;
  /** The leader's client port. */
  readonly port: number;
  readonly write: (seconds: number) => Promise<Measured>;
  /** Clients write until `work` is done. */
  readonly writeDuring: (work: () => Promise<unknown>) => Promise<Noticed>;
}

/** Starts a store, passes it to `measure`, and stops it. */
export const withWrittenStore = async (options: WritingOptions, measure: (store: WrittenStore) => Promise<string>): Promise<string> => {
  const { bytes } = options;
  const store = await createStore(options);
  let clients: WorkerProcess | undefined;
  try {
    const ids = [...store.redisAddresses.keys()];
    await store.start(...ids);
    const leader = await store.leader();
    const { port } = store.redisAddresses.get(leader)!;
    const worker = await WorkerProcess.start({ role: 'connections', language: 'redis', port, bytes });
    clients = worker;
    const write = (seconds: number): Promise<Measured> => worker.run({ clients: CLIENTS, seconds, bytes, reads: 0 });
    const writeDuring: WrittenStore['writeDuring'] = async (work) => {
      const began = performance.now();
      let took: number | undefined;
      const done = work().finally(() => {
        took = (performance.now() - began) / 1000;
      });
      done.catch(() => {});
      const writes: Measured[] = [];
      while (took === undefined) writes.push(await write(1));
      await done;
      return { took, writes, longestMs: Math.max(...writes.map(({ longestMs }) => longestMs)) };
    };
    return await measure({ store, leader, other: ids.find((id) => id !== leader)!, port, write, writeDuring });
  } finally {
    await clients?.stop();
    await store.destroy();
  }
};

/** Returns the operations per second. */
export const rateOf = (...measured: readonly Measured[]): string => {
  const [operations, seconds] = [sum(measured.map(({ operations }) => operations)), sum(measured.map(({ seconds }) => seconds))];
  return (operations / seconds).toFixed(0);
};

const sum = (numbers: readonly number[]): number => numbers.reduce((whole, each) => whole + each, 0);
