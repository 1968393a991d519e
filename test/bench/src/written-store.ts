import type { TrialStore } from '../../../packages/redis-store/dist/cluster/throwaway-store.js';
import type { Measured } from './closed-loop.js';
import { createStore, type StoreOptions } from './filling.js';
import type { BenchOptions } from './options.js';
import { WorkerProcess } from './worker-process.js';

export const CLIENTS = 64;

export type WritingOptions = StoreOptions & Pick<BenchOptions, 'seconds' | 'warmup'>;

/** What clients noticed while something went on. */
export interface Noticed {
  /** Seconds until it was over. */
  readonly took: number;
  readonly writes: readonly Measured[];
  readonly longestMs: number;
}

/** A store to whose leader 64 clients write, so that one sees what they notice of what happens to another node. */
export interface WrittenStore {
  readonly store: TrialStore;
  readonly leader: string;
  /** A node that does not lead. */
  readonly other: string;
  /** Of the leader. */
  readonly port: number;
  readonly write: (seconds: number) => Promise<Measured>;
  /** Clients write until `work` is done. */
  readonly writeDuring: (work: () => Promise<unknown>) => Promise<Noticed>;
}

/** Gives `measure` a store that runs, and ends it afterwards. */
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

/** Operations a second. */
export const rateOf = (...measured: readonly Measured[]): string => {
  const [operations, seconds] = [sum(measured.map(({ operations }) => operations)), sum(measured.map(({ seconds }) => seconds))];
  return (operations / seconds).toFixed(0);
};

const sum = (numbers: readonly number[]): number => numbers.reduce((whole, each) => whole + each, 0);
