import { logger, MemoryStorage, memoryStorage, memoryTransport, type Replicated, type SubmitOptions, silentLogger } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { threads } from '@synod/threads';
import { expect, test } from 'vitest';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { exportOf } from '../support/thread-module.js';

const MODULE = new URL('switching.js', import.meta.url);

type Counter = Replicated<{ add(argument: undefined, options: SubmitOptions): Promise<number> }>;

test('a group in a worker thread switches to homeSite, and back', async () => {
  const [classic, home] = [await exportOf<Counter>(MODULE, 'classic'), await exportOf<Counter>(MODULE, 'home')];
  const storages = new Map([...'abc'].map((id) => [id, new MemoryStorage()]));
  const warnings: string[] = [];
  const log = logger({ ...silentLogger, warn: (line: string) => void warnings.push(line) });
  const nodes = new RealTimeNodes({
    parts: (id, network) => [memoryTransport(network), memoryStorage(storages.get(id)), log, ...(id === 'a' ? [threads(1, MODULE)] : [])],
  });
  const statusOf = (id: string) => nodes.node(id).status();
  let count = 0;
  const expectServed = async (id: string, counter: Counter): Promise<void> => {
    await expect.poll(() => nodes.ids.flatMap((each) => whyNotReady(statusOf(each)) ?? [])).toEqual([]);
    expect(await nodes.node(id).of(counter).add(undefined, LONG_DEADLINE)).toBe(++count);
  };
  const roll = async (counter: Counter): Promise<void> => {
    for (const id of nodes.ids) {
      await nodes.stop(id);
      await nodes.start(id, counter);
      await expectServed(id, counter);
    }
  };
  await Promise.all(nodes.ids.map((id) => nodes.start(id, classic)));
  await expectServed('a', classic);

  await roll(home);
  // Another leader could find the thread slow, and keep the fast path closed.
  const afterWrite = async () => {
    const { leader = 'a' } = statusOf('a').groups.counter!;
    if (leader !== 'a') await nodes.node(leader).transferLeadership({ to: 'a' });
    await expectServed('a', home);
    return statusOf('a').groups.counter;
  };
  await expect.poll(afterWrite).toMatchObject({ activeProtocol: 'fastPaxos', activeQuorums: 'fastSets', holdsFastVotes: true });

  await roll(classic);
  await expect.poll(() => statusOf('a').groups.counter).toMatchObject({ membersVersion: 2, holdsFastVotes: false });
  expect(warnings.filter((line) => line.includes('main thread'))).toEqual([]);
});
