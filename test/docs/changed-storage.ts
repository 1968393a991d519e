import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, type RunningNode, replicated, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';

const NODES = ['a', 'b', 'c'] as const;

/** Starts three nodes on file storage, and moves the first to LevelDB. `theOthers` moves the rest, and returns all totals and the number of data directories. */
export const changedStorage = async (): Promise<{ readonly node: RunningNode; theOthers(): Promise<unknown> }> => {
  const directory = await mkdtemp(join(tmpdir(), 'synod-page-'));
  const network = new MemoryNetwork();
  const counters = replicated({
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
  const start = (self: string, storage: typeof fileStorage | typeof levelStorage): Promise<RunningNode> =>
    startNode(
      { self, cluster: colocated(NODES) },
      memoryTransport(network),
      storage({ directory: join(directory, `${self}-${storage.name}`) }),
      counters,
    );
  const nodes = new Map(await Promise.all(NODES.map(async (self) => [self, await start(self, fileStorage)] as const)));
  const on = (self: (typeof NODES)[number]): RunningNode => nodes.get(self) as RunningNode;
  await on('a').of(counters).add(2, { deadline: 60_000 });
  const change = async (self: (typeof NODES)[number]): Promise<void> => {
    await on(self).stop();
    nodes.set(self, await start(self, levelStorage));
  };
  await change('a');
  return {
    node: on('b'),
    async theOthers() {
      for (const self of ['b', 'c'] as const) {
        await change(self);
        await on('a').members.change({ replace: [self] });
        await rm(join(directory, `${self}-${fileStorage.name}`), { recursive: true });
      }
      const totals = await Promise.all(NODES.map((self) => on(self).of(counters).total(undefined, { deadline: 60_000 })));
      await Promise.all(NODES.map((self) => on(self).stop()));
      const left = (await readdir(directory)).length;
      await rm(directory, { recursive: true });
      return [totals, left];
    },
  };
};
