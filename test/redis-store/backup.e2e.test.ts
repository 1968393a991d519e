import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { backupCopy, colocated, MemoryNetwork, memoryTransport, readData, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test } from 'vitest';
import { type Requests, STORE_COMMANDS } from '../../packages/redis-store/src/index.js';
import { storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { directory } from '../support/machine.js';
import { isDeep } from '../support/tier.js';

const KEYS = isDeep ? 1_000_000 : 200_000;
const KEYS_A_COMMAND = 1000;
const CLIENTS = 16;
/** ms for which clients write before the backup, to compare. */
const ALONE = 5000;
const LONG_DEADLINE = { deadline: 60_000 };
const VALUE = 'x'.repeat(100);

const request = (name: string, ...args: readonly string[]): Requests => [{ command: STORE_COMMANDS.get(name)!, args, database: 0 }];

const quantile = (sorted: readonly number[], part: number): number =>
  Math.round((sorted[Math.floor(part * (sorted.length - 1))] ?? 0) * 10) / 10;

test(`a store of ${KEYS} keys is backed up while ${CLIENTS} clients write`, async () => {
  const place = await directory();
  const store = storeGroup({ protocol: 'multi-paxos' });
  const [network, cluster] = [new MemoryNetwork(), colocated(['a', 'b', 'c'])];
  const nodes = await Promise.all(
    cluster.nodes.map((self) =>
      startNode({ self, cluster, name: 'shop' }, memoryTransport(network), fileStorage({ directory: join(place, self) }), store),
    ),
  );
  onTestFinished(() => Promise.all(nodes.map((node) => node.stop())).then(() => {}));
  const clients = nodes.map((node) => node.of(store));
  const at = (i: number) => clients[i % clients.length] as (typeof clients)[0];
  for (let key = 0; key < KEYS; key += KEYS_A_COMMAND) {
    const pairs = Array.from({ length: KEYS_A_COMMAND }, (_, i) => [`key ${key + i}`, VALUE]).flat();
    await at(0).submit(request('MSET', ...pairs), LONG_DEADLINE);
  }

  /** Clients write until `end`; the duration of each write, ms, the shortest first. */
  const writing = async (end: Promise<unknown>): Promise<readonly number[]> => {
    const took: number[] = [];
    let isOver = false;
    void end.finally(() => {
      isOver = true;
    });
    const write = async (client: number): Promise<void> => {
      for (let i = 0; !isOver; i++) {
        const begun = performance.now();
        await at(client).submit(request('SET', `written by ${client}`, String(i)), LONG_DEADLINE);
        took.push(performance.now() - begun);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, (_, client) => write(client)));
    return took.sort((a, b) => a - b);
  };

  const alone = await writing(new Promise((resolve) => setTimeout(resolve, ALONE)));
  const file = join(place, 'shop.backup');
  const before = process.memoryUsage();
  let most = before.rss;
  const watch = setInterval(() => {
    most = Math.max(most, process.memoryUsage().rss);
  }, 20);
  const begun = performance.now();
  const written = pipeline(Readable.from(nodes[1]!.backup()), createWriteStream(file));
  const meanwhile = await writing(written);
  await written;
  const seconds = (performance.now() - begun) / 1000;
  clearInterval(watch);
  const told = (took: readonly number[]) => ({
    writes: took.length,
    'median ms': quantile(took, 0.5),
    'p99 ms': quantile(took, 0.99),
    'longest ms': quantile(took, 1),
  });
  console.table({ alone: told(alone), 'during the backup': told(meanwhile) });
  console.log(
    `${Math.round(statSync(file).size / 1e6)} MB in ${seconds.toFixed(1)} s; memory grew by ${Math.round((most - before.rss) / 1e6)} MB from ${Math.round(before.rss / 1e6)} MB`,
  );

  const data = await readData(
    backupCopy(file, () => createReadStream(file)),
    store,
  );
  const [size] = data.queryOf(store)(request('DBSIZE'));
  expect(size).toBe(KEYS + CLIENTS);
  expect(meanwhile.length).toBeGreaterThan(0);
});
