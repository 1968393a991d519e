import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { startStoreNode } from '../../packages/redis-store/src/start-store-node.js';
import { directory, freePorts } from '../support/machine.js';
import { call, plain } from './support/store.js';

const NIGHT_MS = 8 * 3_600_000;
const LONG_DEADLINE = { deadline: 60_000 };

/** Starts a store of one node. `suspend` advances the wall clock and the uptime, as a suspend of Linux does. */
const start = async () => {
  let suspendedMs = 0;
  const [now, uptime] = [Date.now, os.uptime];
  vi.spyOn(Date, 'now').mockImplementation(() => now() + suspendedMs);
  vi.spyOn(os, 'uptime').mockImplementation(() => uptime() + suspendedMs / 1000);
  syncBuiltinESMExports();
  const nodes = [{ id: 'a', address: `tcp://127.0.0.1:${(await freePorts(1))[0]}` }];
  const config = parseConfig({ cluster: 'test', data: 'data', storage: 'memory', nodes }, 'kv.json', await directory());
  const { node, client } = await startStoreNode(config, config.nodes[0]!);
  onTestFinished(async () => {
    await node.stop();
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  return {
    suspend: () => void (suspendedMs += NIGHT_MS),
    lock: async (holder: string) => plain((await client.submit([call('SET', 'lock', holder, 'NX', 'EX', 3600)], LONG_DEADLINE))[0]!),
    holder: async () => plain((await client.query([call('GET', 'lock')], LONG_DEADLINE))[0]!),
  };
};

test.runIf(process.platform === 'linux')('the only node of a store corrects log time after each suspend', async () => {
  const { suspend, lock, holder } = await start();
  expect(await lock('evening')).toBe('OK');
  suspend();
  await expect.poll(holder, { timeout: 60_000 }).toBeNull();

  expect(await lock('next evening')).toBe('OK');
  suspend();
  expect([await lock('at waking'), await lock('later'), await holder()]).toEqual(['OK', null, 'at waking']);
});
