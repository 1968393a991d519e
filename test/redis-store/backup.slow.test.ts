import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { backupCopy, memoryTransport, readData } from '@synod/core';
import { expect, test } from 'vitest';
import { type Requests, STORE_COMMANDS } from '../../packages/redis-store/src/index.js';
import { storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { byTier } from '../support/tier.js';

const KEYS = byTier(200_000, 1_000_000);
const KEYS_PER_COMMAND = 1000;
const CLIENTS = 16;
const WRITE_ROUNDS = 10;
const LONG_DEADLINE = { deadline: 60_000 };
const VALUE = 'x'.repeat(100);

const request = (name: string, ...args: readonly string[]): Requests => [{ command: STORE_COMMANDS.get(name)!, args, database: 0 }];

test(`a store of ${KEYS} keys is backed up while ${CLIENTS} clients write`, async () => {
  const place = await directory();
  const store = storeGroup({ protocol: 'multi-paxos' });
  const nodes = await new RealTimeNodes({
    name: 'shop',
    parts: (self, network) => [memoryTransport(network), smallFileStorage(join(place, self)), store],
  }).startAll();
  const clients = nodes.map((node) => node.of(store));
  const at = (i: number) => clients[i % clients.length] as (typeof clients)[0];
  for (let key = 0; key < KEYS; key += KEYS_PER_COMMAND) {
    const pairs = Array.from({ length: KEYS_PER_COMMAND }, (_, i) => [`key ${key + i}`, VALUE]).flat();
    await at(0).submit(request('MSET', ...pairs), LONG_DEADLINE);
  }

  const writeAll = (value: number) =>
    Promise.all(Array.from({ length: CLIENTS }, (_, i) => at(i).submit(request('SET', `written by ${i}`, String(value)), LONG_DEADLINE)));
  await writeAll(0);

  // The reader of the backup waits for writes, so these must commit while the backup is open.
  let chunks = 0;
  const file = join(place, 'shop.backup');
  const interleaved = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of nodes[1]!.backup()) {
      yield Uint8Array.from(chunk);
      if (++chunks <= WRITE_ROUNDS) await writeAll(chunks);
    }
  };
  await pipeline(interleaved, createWriteStream(file));
  expect(chunks).toBeGreaterThan(WRITE_ROUNDS);

  const data = await readData(
    backupCopy(file, () => createReadStream(file)),
    store,
  );
  const [size] = data.queryOf(store)(request('DBSIZE'));
  expect(size).toBe(KEYS + CLIENTS);
});
