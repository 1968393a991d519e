import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { NodeSettings } from '../../examples/lock-service/src/node.js';
import type { Order, WorkerSettings, WorkerWords } from '../../examples/lock-service/src/worker.js';
import { Child, freePlaces } from '../../examples/processes/src/index.js';
import { bundlePrograms } from '../support/bundle.js';
import { directory } from '../support/machine.js';
import { ReleasedBuild } from './released-build.js';
import { LAST_RELEASE } from './releases.js';

const NODES = ['a', 'b', 'c'];
const PROGRAMS = 'examples/lock-service/dist';
const LONG = { timeout: 240_000, interval: 50 };

/** How long a worker holds the lock, during which no other may get it. */
const HOLD_MS = 100;

/** Bundles the node and the worker of the repository at `root` into `target`, and returns their URLs. */
const bundleLockService = async (root: URL, target: string) => {
  const entry = (name: string): string => fileURLToPath(new URL(`${PROGRAMS}/${name}.js`, root));
  await bundlePrograms({ node: entry('node'), worker: entry('worker') }, target);
  return { node: pathToFileURL(join(target, 'node.js')), worker: pathToFileURL(join(target, 'worker.js')) };
};

test('locks stay exclusive during a rolling upgrade while workers of both versions use them, and are granted to all workers afterwards', async () => {
  const released = ReleasedBuild.of(LAST_RELEASE);
  const { peers, doors } = await freePlaces(NODES);
  const data = await directory();
  const children = new Map<string, Child>();
  onTestFinished(async () => {
    await Promise.all([...children.values()].map((child) => child.running && child.kill()));
  });
  const node = async (self: string, program: URL): Promise<void> => {
    await children.get(self)?.stop();
    const settings: NodeSettings = { self, peers, door: doors[self]!, directory: `${data}/${self}` };
    const child = new Child(self, program, settings);
    children.set(self, child);
    await child.hears('running');
  };

  let inside = 0;
  const tokens: number[] = [];
  const turns = new Map<string, number>();
  let isOver = false;
  const working: Promise<void>[] = [];
  /** Acquires and releases the lock in a loop. */
  const work = async (self: string, program: URL): Promise<void> => {
    const settings: WorkerSettings = { self, doors, lease: 30_000 };
    const worker = new Child<WorkerWords>(self, program, settings);
    children.set(self, worker);
    await worker.hears('running');
    const order = (what: Order['do']): void => worker.say({ do: what } satisfies Order);
    while (!isOver) {
      const granted = worker.hears('granted');
      order('acquire');
      const grant = await granted;
      tokens.push(grant.token);
      expect(++inside).toBe(1);
      turns.set(self, (turns.get(self) ?? 0) + 1);
      await sleep(HOLD_MS);
      const gone = worker.hears('released');
      inside--;
      order('release');
      const outcome = await gone;
      expect(outcome.held).toBe(true);
    }
  };
  const progress = async (workers: readonly string[], count: number): Promise<void> => {
    const before = new Map(turns);
    const more = (self: string): number => (turns.get(self) ?? 0) - (before.get(self) ?? 0);
    const isReached = vi.waitFor(() => expect(workers.filter((self) => more(self) < count)).toEqual([]), LONG);
    // A worker ends early only if it fails.
    await Promise.race([isReached, ...working]);
  };

  const { node: oldNode, worker: oldWorker } = await bundleLockService(released.url('/'), join(data, 'released'));
  const { node: newNode, worker: newWorker } = await bundleLockService(new URL('../../', import.meta.url), join(data, 'current'));
  await Promise.all(NODES.map((self) => node(self, oldNode)));
  working.push(work('old', oldWorker), work('new', newWorker));
  await progress(['old', 'new'], 1);
  const [first, second, third] = NODES as [string, string, string];
  for (const [self, program] of [
    [first, newNode],
    [second, newNode],
    [second, oldNode],
    [second, newNode],
  ] as const) {
    await node(self, program);
    await progress(['old', 'new'], 1);
  }
  await node(third, newNode);
  await progress(['old', 'new'], 5);
  isOver = true;
  await Promise.all(working);
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
});
