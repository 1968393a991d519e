import { LockClient, lockTable } from '@synod/coordination';
import { colocated, group, MemoryStorage, memoryStorage, multiPaxos, restoreNode } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tokenFloorAfterRestore } from '../../packages/coordination/src/fencing-tokens.js';
import { backupOf } from '../support/backup.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { type LockPart, version1, version2 } from './lock-table-versions.js';

const cluster = colocated(['a']);

const started = async (name: string, seed: number, machine: LockPart, storage = new MemoryStorage()) => {
  const locks = group('locks', multiPaxos(), machine);
  const nodes = new VirtualCluster({ topology: cluster, seed, parts: [locks, memoryStorage(storage)] }).autoAdvance();
  const node = await nodes.startAsync('a', { name });
  const client = new LockClient(node.of(locks), name);
  const token = async (): Promise<number> => {
    const grant = (await client.acquire('x', { lease: 600_000 }))!;
    await client.release(grant);
    return grant.token;
  };
  return { nodes, node, token };
};

const versions: readonly [version: number, machine: () => LockPart][] = [
  [1, version1],
  [2, version2],
  [3, lockTable],
];

test.each(versions)('tokens increase across two restores of one backup with version %i of the rules', async (version, machine) => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const old = await started('old', 1, machine());
  await old.token();
  await old.nodes.until(() => (old.node.status().groups.locks?.version ?? 1) === version);
  const backup = await backupOf(old.node);
  const tokens = [await old.token(), await old.token()];
  for (const [i, name] of ['second', 'third'].entries()) {
    vi.setSystemTime(Date.now() + 1000);
    const storage = new MemoryStorage();
    await restoreNode({ self: 'a', name, cluster }, [backup], memoryStorage(storage), group('locks', multiPaxos(), lockTable()));
    const { token } = await started(name, 2 + i, lockTable(), storage);
    tokens.push(await token(), await token());
  }
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  expect(tokens.every(Number.isSafeInteger)).toBe(true);
});

test('tokens increase if the clock is behind that of an earlier restore', () => {
  const earlier = tokenFloorAfterRestore(0) + 1000 * 30 * 86_400_000;
  expect(tokenFloorAfterRestore(earlier)).toBeGreaterThan(earlier + 1e12);
});
