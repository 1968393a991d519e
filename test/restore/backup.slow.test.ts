import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import {
  backupCopy,
  group,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type RunningNode,
  readData,
  restoreNode,
} from '@synod/core';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { map } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { cluster, counter } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';

const LOG = { snapshot: { slots: 8 }, tail: 2 };

describe.each([
  ['files, with Multi-Paxos', fileStorage, multiPaxos(LOG), fastPaxos(LOG)],
  ['LevelDB, with Fast Paxos', levelStorage, fastPaxos(LOG), multiPaxos(LOG)],
])('a backup of nodes that keep their data in %s', (_, storage, protocol, other) => {
  test('can be taken under load, and restores a new cluster that uses the other protocol', async () => {
    const place = await directory();
    const counters = group('counters', protocol, counter);
    const later = group('counters', other, counter);
    const start = (name: string, has = counters): Promise<readonly RunningNode[]> =>
      new RealTimeNodes({
        name,
        parts: (self, network) => [memoryTransport(network), storage({ directory: join(place, name, self) }), has],
      }).startAll();
    const old = await start('shop');
    const [a, b] = old.map((node) => node.of(counters));
    for (let i = 0; i < 20; i++) await a?.submit({ add: 1 }, { deadline: 30_000 });

    const file = join(place, 'shop.backup');
    let isWriting = true;
    const written = pipeline(Readable.from((old[2] as RunningNode).backup()), createWriteStream(file)).finally(() => {
      isWriting = false;
    });
    while (isWriting) await b?.submit({ add: 1 }, { deadline: 30_000 });
    await written;
    const total = await b?.query('total', { deadline: 30_000 });

    const backup = backupCopy(file, () => createReadStream(file));
    const read = (await readData(backup, counters)).queryOf(counters)('total');
    expect(read).toBeGreaterThanOrEqual(20);
    expect(read).toBeLessThanOrEqual(total as number);
    const into = storage({ directory: join(place, 'shop-2', 'a') });
    const restored = await restoreNode({ self: 'a', name: 'shop-2', cluster }, [backup], into, later);
    expect(restored).toMatchObject({ cluster: 'shop', nodes: ['c'] });
    expect(restored.groups.get('counters')).toMatchObject({ isQuorum: true, missing: 0, unproven: 0 });
    const next = await start('shop-2', later);
    expect(await next[2]?.of(later).query('total', { deadline: 30_000 })).toBe(read);
  });
});

test('commands committed after a backup are restored too, if the nodes’ directories are given with it', async () => {
  const place = await directory();
  const counters = group('counters', multiPaxos(LOG), counter);
  const nodes = await new RealTimeNodes({
    name: 'shop',
    parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(place, self) }), counters],
  }).startAll();
  const [a] = nodes.map((node) => node.of(counters));
  const add = async (times: number): Promise<void> => {
    for (let i = 0; i < times; i++) await a?.submit({ add: 1 }, { deadline: 30_000 });
  };
  await add(5);
  const bytes: Uint8Array[] = [];
  for await (const portion of nodes[0]?.backup() ?? []) bytes.push(portion);
  await add(20);
  for (const node of nodes) await node.stop();
  const copies = [backupCopy('the backup', () => bytes), ...['a', 'b'].map((self) => fileCopy({ directory: join(place, self) }))];
  const into = new MemoryStorage();
  await restoreNode({ self: 'a', name: 'shop-2', cluster, confirm: () => true }, copies, memoryStorage(into), counters);
  const identity = { cluster: 'shop-2', node: 'a', newGeneration: '' };
  const left = { label: 'a', read: () => into.open(identity).pipe(map((recovered) => ({ ...recovered, cluster: 'shop-2', node: 'a' }))) };
  expect((await readData(left, counters)).queryOf(counters)('total')).toBe(25);
});
