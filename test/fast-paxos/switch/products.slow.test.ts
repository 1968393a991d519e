import { join } from 'node:path';
import type { LockContext } from '@synod/coordination';
import { type GroupStatus, MemoryStorage, type Part, type RunningNode } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { calm, SeededRandom } from '@synod/core/simulation';
import { whyNotReady } from '@synod/operator';
import { describe, expect, test } from 'vitest';
import { simulatedThreads } from '../../../packages/core/src/simulation/simulated-threads.js';
import { directory } from '../../support/machine.js';
import { seeds } from '../../support/tier.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { actorsAt, locksAt, type Product, type Stage, sqliteAt, storeAt, valueAt } from './trial.js';

const MEMBERS = ['a', 'b', 'c'];
/** Long enough for the fast path to stay open at times, and short enough for collisions. */
const MAX_PAUSE_MS = 600;

interface Write {
  readonly began: number;
  readonly ended: number;
  readonly result: number;
}

/** Members and clients that run a product, each at its own stage. */
class Deployment<P extends Product> {
  readonly cluster: VirtualCluster;
  readonly writes: Write[] = [];
  /** The number of writes that were pending on a node when it stopped. */
  interrupted = 0;
  readonly #running = new Map<string, { readonly node: RunningNode; readonly product: P }>();
  readonly #random: SeededRandom;

  constructor(
    private readonly productAt: (stage: Stage) => P,
    seed = 1,
    private readonly extraParts: (product: P) => readonly Part[] = () => [],
  ) {
    this.cluster = new VirtualCluster({ seed, network: { ...calm, delay: between(8, 12) } });
    // The store's largest messages exceed the default.
    Object.assign(this.cluster.network, { maxFrameBytes: 16 << 20 });
    this.#random = new SeededRandom(seed);
  }

  /** Starts the members on Multi-Paxos. */
  async found(): Promise<this> {
    const folder = await directory();
    for (const id of MEMBERS) this.cluster.storages.set(id, Object.assign(new MemoryStorage(), { stateDirectory: join(folder, id) }));
    this.cluster.autoAdvance();
    await Promise.all(MEMBERS.map((id) => this.start(id, 'classic')));
    await this.allReady();
    await this.at('a').product.prepare?.(this.at('a').node);
    return this;
  }

  at(id: string): { readonly node: RunningNode; readonly product: P } {
    return this.#running.get(id)!;
  }

  status(id: string): GroupStatus {
    return Object.values(this.at(id).node.status().groups)[0]!;
  }

  async start(id: string, stage: Stage): Promise<void> {
    const product = this.productAt(stage);
    const node = await this.cluster.startAsync(id, { parts: [product.part, ...(MEMBERS.includes(id) ? this.extraParts(product) : [])] });
    this.#running.set(id, { node, product });
  }

  async stop(id: string, isCrash = false): Promise<void> {
    const { node, product } = this.at(id);
    this.#running.delete(id);
    // A simulated thread must keep running to release the storage.
    if (isCrash && this.extraParts(product).length === 0) this.cluster.crash(id);
    else await node.stop();
  }

  allReady(): Promise<void> {
    return this.cluster.until(() => MEMBERS.every((id) => whyNotReady(this.at(id).node.status()) === undefined));
  }

  /** Restarts members one at a time. One of them crashes, unless it has threads. */
  async roll(stage: Stage, ids = MEMBERS): Promise<void> {
    const crashing = this.#random.pick(ids);
    for (const id of ids) {
      await this.stop(id, id === crashing);
      await this.cluster.sleep(500);
      await this.start(id, stage);
      await this.allReady();
    }
  }

  /** Resolves once every member runs the quorums that it asks for, and the leader has opened the fast path. */
  async switched(): Promise<void> {
    const isDone = ({ activeProtocol, wantedQuorums }: GroupStatus) => activeProtocol === 'fastPaxos' && wantedQuorums === undefined;
    await this.cluster.until(() => MEMBERS.every((id) => isDone(this.status(id))));
    await this.cluster.until(() => MEMBERS.some((id) => this.status(id).fast === true));
  }

  /** Writes on each of these nodes while it runs, until `work` has ended. Only a write on a node that stops may fail. */
  async underLoad(ids: readonly string[], work: () => Promise<void>): Promise<void> {
    let isLoading = true;
    const writers = ids.map(async (id) => {
      while (isLoading) {
        await this.cluster.sleep(this.#random.between(1, MAX_PAUSE_MS * ids.length));
        if (this.#running.has(id)) await this.#write(id);
      }
    });
    await Promise.all([work().finally(() => (isLoading = false)), ...writers]);
  }

  /** Asserts that the writes have distinct results, which increase in real time. */
  expectLinearizable(): void {
    const sorted = this.writes.toSorted((one, other) => one.result - other.result);
    expect(new Set(sorted.map(({ result }) => result)).size).toBe(sorted.length);
    expect(sorted.filter((write, i) => sorted.slice(i).some((later) => later.ended < write.began))).toEqual([]);
  }

  async #write(id: string): Promise<void> {
    const [running, began] = [this.at(id), this.cluster.scheduler.now()];
    let isPending = true;
    const writing = running.product.next(running.node).then(
      (result) => void this.writes.push({ began, result, ended: this.cluster.scheduler.now() }),
      (error) => {
        if (this.at(id) === running) throw error;
        this.interrupted++;
      },
    );
    // A call on a crashed node may never end.
    const crashed = this.cluster.until(() => !isPending || this.at(id) !== running);
    await Promise.race([writing, crashed]).finally(() => (isPending = false));
    if (this.at(id) !== running) this.interrupted++;
  }
}

const inThreads = ({ part }: Product): readonly Part[] => [simulatedThreads(2, part)];
const inMainThread = (): readonly Part[] => [];

describe.each(seeds(1, 10))('with seed %i', (seed) => {
  test.each<[string, (stage: Stage) => Product, (product: Product) => readonly Part[]]>([
    ['durable actors', actorsAt, inMainThread],
    ['SQLite', sqliteAt, inMainThread],
    ['locks', locksAt, inMainThread],
    ['the store', storeAt, inMainThread],
    ['a value in a worker thread', valueAt, inThreads],
  ])(
    '%s: members and clients with either program write through a switch, a change to homeSite and the rollback',
    async (_, productAt, parts) => {
      const deployment = await new Deployment(productAt, seed, parts).found();
      // SQLite needs a replica.
      const clients: readonly Stage[] = productAt === sqliteAt ? [] : ['classic', 'fast', 'home'];
      for (const stage of clients) await deployment.start(stage, stage);

      await deployment.underLoad([...MEMBERS, ...clients], async () => {
        for (const stage of ['fast', 'home'] as const) {
          await deployment.roll(stage);
          await deployment.switched();
          await deployment.cluster.sleep(3000);
        }
        expect(deployment.status('c').activeQuorums).toBe(productAt === storeAt ? 'fastMajority' : 'fastSets');
        await deployment.roll('classic');
        await deployment.cluster.sleep(3000);
      });

      deployment.expectLinearizable();
      const { writes, interrupted } = deployment;
      expect(writes.length).toBeGreaterThan(20);
      // A lock's token is a position in the log. The others count, so a write that was executed twice leaves a gap.
      if (productAt !== locksAt) expect(Math.max(...writes.map(({ result }) => result))).toBeLessThanOrEqual(writes.length + interrupted);
      await deployment.cluster.until(() => MEMBERS.every((id) => deployment.status(id).holdsFastVotes !== true));
      for (const id of [...MEMBERS, ...clients]) expect(whyNotReady(deployment.at(id).node.status())).toBeUndefined();
    },
  );
});

test('an idempotency key of each stage is still known at all later stages', async () => {
  const deployment = await new Deployment(actorsAt).found();
  await deployment.start('web', 'classic');
  const add = (id: string, idempotencyKey: string): Promise<number> => {
    const { node, product } = deployment.at(id);
    return node.of(product.part).Counter('one', { idempotencyKey, deadline: 60_000 }).add();
  };
  const keys = ['first'];
  await add('web', 'first');
  for (const stage of ['fast', 'home', 'classic'] as const) {
    await deployment.roll(stage);
    if (stage !== 'classic') await deployment.switched();
    keys.push(stage);
    for (const id of ['b', 'web']) for (const [i, key] of keys.entries()) expect(await add(id, key)).toBe(i + 1);
  }
});

test.each(['classic', 'home'] as const)('a client at the stage %s keeps its lock through all rolls', async (stage) => {
  const deployment = await new Deployment(locksAt).found();
  await deployment.start('holder', stage);
  await deployment.start('rival', 'fast');
  const locksOf = (id: string) => deployment.at(id).node.of(deployment.at(id).product.part);
  const order: string[] = [];
  let waiting: Promise<unknown> | undefined;
  // Leases are renewed in real time, so they must outlast the test's virtual time.
  const options = { lease: 3_600_000 };
  const work = async ({ signal }: LockContext): Promise<void> => {
    waiting = locksOf('rival').lock('one', async () => order.push('rival'), options);
    for (const next of ['fast', 'home', 'classic'] as const) {
      await deployment.roll(next);
      if (next !== 'classic') await deployment.switched();
    }
    order.push(signal.aborted ? 'lost' : 'holder');
  };
  await locksOf('holder').lock('one', work, options);
  await waiting;
  expect(order).toEqual(['holder', 'rival']);
});

test.each([
  ['durable actors', actorsAt],
  ['SQLite', sqliteAt],
])('%s: a member that needs a large snapshot completes the switch, and starts the rollback', async (_, productAt) => {
  const text = 'x'.repeat(120_000);
  const deployment = await new Deployment<Product>((stage) => productAt(stage, { snapshot: { slots: 8 }, tail: 2 })).found();
  const keys: string[] = [];
  const returnWithSnapshot = async (stage: Stage): Promise<void> => {
    const { chosen = 0 } = deployment.status('c');
    await deployment.stop('c');
    const { node, product } = deployment.at('b');
    for (let i = 0; i < 24; i++) await product.fill!(node, keys[keys.push(`key ${keys.length}`) - 1]!, text);
    await deployment.cluster.until(() => ['a', 'b'].every((id) => Number(deployment.status(id).truncatedBelow) > chosen + 8));
    await deployment.start('c', stage);
    await deployment.allReady();
  };
  await deployment.underLoad(['a', 'b'], async () => {
    await deployment.roll('home', ['a', 'b']);
    await returnWithSnapshot('home');
    await deployment.switched();
    await returnWithSnapshot('classic');
    await deployment.roll('classic', ['a', 'b']);
  });
  deployment.expectLinearizable();
  const { node, product } = deployment.at('c');
  for (const key of keys) expect(await product.filled!(node, key)).toBe(text.length);
});
