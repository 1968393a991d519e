import assert from 'node:assert/strict';
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import {
  colocated,
  type Group,
  group,
  type LogClient,
  MemoryNetwork,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  type StateMachine,
  startNode,
  state,
  stateMachine,
} from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { encrypted } from '@synod/encryption';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import type { Workload } from '../workload.js';
import { KEYS } from './file-storage.js';

type Part = ReturnType<typeof fileStorage>;

/** A replicated list of numbers. */
interface Application {
  readonly part: Part;
  add(node: RunningNode, item: number): Promise<unknown>;
  read(node: RunningNode): Promise<readonly number[]>;
}

const ITEMS = 14;
/** Snapshots are frequent, so that the log is truncated several times. Each recovery waits for an election, so the first timeout is short. */
const SETTINGS = { snapshot: { slots: 4 }, tail: 1, heartbeat: 10, election: { min: 40, max: 5_000 } };
const CALL = { deadline: 120_000 };

const applicationOf = (list: Group<LogClient<number, number, 'all', readonly number[]>>): Application => ({
  part: list,
  add: (node, item) => node.of(list).submit(item, CALL),
  read: (node) => node.of(list).query('all', CALL),
});

const inMemory = group(
  'list',
  multiPaxos(SETTINGS),
  state({
    initial: [] as number[],
    apply: (items, item: number) => items.push(item),
    read: (items, _: 'all') => items,
  }),
);
export const listInMemory = applicationOf(inMemory);

/** Keeps one byte per item in a file. It syncs that file and its own directory, and relies on the node for the directories above. */
const ledgerIn = (directory: string): StateMachine<number, number, 'all', readonly number[]> => {
  const path = join(directory, 'ledger');
  const read = (): number[] => (existsSync(path) ? [...readFileSync(path)] : []);
  appendFileSync(path, '');
  let length = 0;
  return {
    apply(item) {
      truncateSync(path, length);
      appendFileSync(path, Uint8Array.of(item));
      return ++length;
    },
    query: (): number[] => read().slice(0, length),
    snapshot: () => assert.fail('a single node sends no snapshot'),
    restore([checkpoint]) {
      length = checkpoint?.[0] ?? 0;
    },
    onDisk: {
      checkpoint() {
        for (const descriptor of [openSync(path, 'r'), openSync(directory, 'r')]) {
          fsyncSync(descriptor);
          closeSync(descriptor);
        }
        return [Uint8Array.of(length)];
      },
      saved: () => {},
      bytes: () => length,
      close: () => {},
    },
  };
};
export const listOnDisk = applicationOf(
  group(
    'list',
    multiPaxos(SETTINGS),
    stateMachine(({ directory }) => ledgerIn(directory)),
  ),
);

const database = sqliteDatabase({ settings: SETTINGS });
const CREATE_ITEMS = 'CREATE TABLE IF NOT EXISTS items (item INTEGER)';
export const listInSqlite: Application = {
  part: database,
  add: (node, item) => node.of(database).batch([CREATE_ITEMS, { sql: 'INSERT INTO items VALUES (?)', args: [item] }], CALL),
  read: async (node) =>
    (await node.of(database).batch([CREATE_ITEMS, 'SELECT item FROM items ORDER BY rowid'], CALL))[1]!.values.flat() as number[],
};

class List extends DurableActor {
  state = { length: 0 };
  readonly items = history<number>(this, 'items');

  add(item: number) {
    this.items.append(item);
    this.state.length++;
  }
  all() {
    const items = this.items.read();
    assert.equal(items.length, this.state.length);
    return items;
  }
}
const actors = durableActors({ actors: { List }, onDisk: true, log: SETTINGS });
export const listInActors: Application = {
  part: actors,
  add: (node, item) => node.of(actors).List('a', CALL).add(item),
  read: (node) => node.of(actors).List('a', CALL).all(),
};

export const files = (directory: string): Part => fileStorage({ directory, segmentBytes: 2048 });
export const encryptedFiles = (directory: string): Part => encrypted(files(directory), KEYS);
export const levelDb = (directory: string): Part => levelStorage({ directory });

/** Starts a cluster whose nodes keep their data below `directory`, passes the first node to `use`, and stops the cluster. */
const withCluster = async <T>(
  directory: string,
  names: readonly string[],
  storage: (directory: string) => Part,
  part: Part,
  use: (node: RunningNode) => Promise<T>,
): Promise<T> => {
  const [network, cluster] = [new MemoryNetwork(), colocated(names)];
  const starting = names.map((self) => startNode({ self, cluster }, memoryTransport(network), storage(join(directory, self)), part));
  try {
    return await use((await Promise.all(starting))[0] as RunningNode);
  } finally {
    for (const started of await Promise.allSettled(starting)) if (started.status === 'fulfilled') await started.value.stop();
  }
};

/** Real nodes acknowledge commands to a client. The power fails on all of them at once. */
export const clusterWorkload = (
  names: readonly string[],
  storage: (directory: string) => Part,
  { part, add, read }: Application,
): Workload<number, readonly number[]> => ({
  isSampled: true,
  run: (directory, acknowledge) =>
    withCluster(directory, names, storage, part, async (node) => {
      for (let item = 1; item <= ITEMS; item++) {
        await add(node, item);
        acknowledge(item);
      }
    }),
  recover: (directory) => withCluster(directory, names, storage, part, read),
  check(items, acknowledged) {
    const expected = Array.from({ length: Math.max(items.length, acknowledged.length) }, (_, i) => i + 1);
    assert.deepEqual(items, expected, `${acknowledged.length} commands were acknowledged, and the state is [${items}]`);
  },
});
