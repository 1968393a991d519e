import { join } from 'node:path';
import { colocated, memoryTransport, type Node, readData, restoreNode } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { whyNotReady } from '@synod/operator';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, test } from 'vitest';
import { actorsAt, locksAt, type Product, type Stage, sqliteAt, storeAt } from '../fast-paxos/switch/trial.js';
import { backupOf } from '../support/backup.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { isDeep } from '../support/tier.js';

const IDS = ['a', 'b', 'c'];
const productsAt = (stage: Stage): readonly Product[] => [actorsAt(stage), sqliteAt(stage), storeAt(stage), locksAt(stage)];

/** Three nodes with files, which run all products. */
class Machines extends RealTimeNodes {
  readonly #products = new Map<string, readonly Product[]>();

  constructor(
    private readonly place: string,
    private readonly name: string,
  ) {
    super({ name, parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(place, name, self) })] });
  }

  get copies(): readonly DataCopy[] {
    return IDS.map((id) => fileCopy({ directory: join(this.place, this.name, id) }));
  }

  /** Starts or restarts these nodes at once, and waits until they are ready. */
  async deploy(stage: Stage, ids = IDS): Promise<void> {
    await this.stop(...ids);
    for (const id of ids) this.#products.set(id, productsAt(stage));
    await Promise.all(ids.map((id) => this.start(id, ...this.#products.get(id)!.map(({ part }) => part))));
    await expect.poll(() => IDS.flatMap((id) => whyNotReady(this.node(id).status()) ?? [])).toEqual([]);
  }

  async switched(): Promise<void> {
    const protocols = () => IDS.flatMap((id) => Object.values(this.node(id).status().groups).map(({ activeProtocol }) => activeProtocol));
    await expect.poll(protocols).toEqual(Array(12).fill('fastPaxos'));
  }

  onEach<Result>(use: (product: Product, node: Node) => Result): Promise<Awaited<Result>[]> {
    return Promise.all(this.#products.get('b')!.map((product) => use(product, this.node('b'))));
  }

  /** Writes to each product, and returns the counts of all but the locks. */
  async next(): Promise<number[]> {
    return (await this.onEach((product, node) => product.next(node))).slice(0, 3);
  }

  restore(stage: Stage, copies: readonly DataCopy[]) {
    const storage = fileStorage({ directory: join(this.place, this.name, 'a') });
    return restoreNode(
      { self: 'a', name: this.name, cluster: colocated(IDS), confirm: () => true },
      copies,
      storage,
      ...productsAt(stage).map(({ part }) => part),
    );
  }
}

test('the products of a switched cluster are restored from a backup and from directories, and then run under either program', async () => {
  const place = await directory();
  const old = new Machines(place, 'old');
  await old.deploy('classic');
  await old.onEach((product, node) => product.prepare?.(node));
  await old.next();
  for (const id of IDS) await old.deploy('home', [id]);
  await old.switched();
  await old.next();
  const backup = await backupOf(old.node('c'));
  await old.next();
  await old.stopAll();

  let restores = 0;
  const expectRestored = async (copies: readonly DataCopy[], restoredAs: Stage, startedAs: Stage, count: number): Promise<Machines> => {
    const machines = new Machines(place, `new-${++restores}`);
    const { groups } = await machines.restore(restoredAs, copies);
    for (const report of groups.values())
      expect(report).toMatchObject({ isQuorum: true, onlyUntilBackup: copies.includes(backup), missing: 0 });
    await machines.deploy(startedAs);
    if (startedAs !== 'classic') await machines.switched();
    expect(await machines.next()).toEqual([count + 1, count + 1, count + 1]);
    return machines;
  };
  await (await expectRestored([backup], 'classic', 'classic', 2)).stopAll();
  if (isDeep) await (await expectRestored([backup], 'home', 'home', 2)).stopAll();

  // Only Fast Paxos can decide which of the fast votes in these directories were chosen.
  await expect(new Machines(place, 'refused').restore('classic', old.copies)).rejects.toMatchObject({
    code: 'CHANGED_PROTOCOL',
    message: expect.stringContaining('fastPaxos({ startedAs'),
  });
  await (await expectRestored(old.copies.slice(1), 'fast', 'classic', 3)).stopAll();
  const data = await readData(old.copies[1]!, ...productsAt('classic').map(({ part }) => part));
  await data.close();

  // After the rollback, either program restores the directories.
  const again = await expectRestored(old.copies, 'home', 'home', 3);
  for (const id of IDS) await again.deploy('classic', [id]);
  await again.stopAll();
  await (await expectRestored(again.copies.slice(1), 'classic', 'classic', 4)).stopAll();
  if (isDeep) await expectRestored(again.copies.slice(0, 2), 'home', 'home', 4);
});
