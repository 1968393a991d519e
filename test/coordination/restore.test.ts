import { LockClient, LockTable, lockTable } from '@synod/coordination';
import {
  backupCopy,
  colocated,
  group,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  restoreNode,
  startNode,
  stateMachine,
} from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { tokenFloorAfterRestore } from '../../packages/coordination/src/fencing-tokens.js';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';
import type { LockPart } from './virtual-cluster.js';

const cluster = colocated(['a']);

const first = (): LockPart => stateMachine(() => new LockTable()) as LockPart;
const second = (): LockPart =>
  stateMachine(() => new LockTableV2(), { version: 2, before: first(), migrate: (before, now) => now.migrate(before as LockTable) });

const started = async (name: string, machine: LockPart, storage = new MemoryStorage()) => {
  const locks = group('locks', multiPaxos(), machine);
  const node = await startNode({ self: 'a', name, cluster }, memoryTransport(new MemoryNetwork()), memoryStorage(storage), locks);
  onTestFinished(() => node.stop());
  const client = new LockClient(node.of(locks), name);
  const token = async (): Promise<number> => {
    const grant = (await client.acquire('x', { lease: 600_000 }))!;
    await client.release(grant);
    return grant.token;
  };
  return { node, token };
};

const versions: readonly [version: number, machine: () => LockPart][] = [
  [1, first],
  [2, second],
  [3, lockTable],
];

test.each(versions)('tokens increase across two restores of one backup with version %i of the rules', async (version, machine) => {
  const old = await started('old', machine());
  await old.token();
  await vi.waitFor(() => expect(old.node.status().groups.locks?.version ?? 1).toBe(version), { timeout: 60_000 });
  const pieces: Uint8Array[] = [];
  for await (const piece of old.node.backup()) pieces.push(piece);
  const backup = backupCopy('backup', async function* () {
    yield* pieces;
  });
  const tokens = [await old.token(), await old.token()];
  for (const name of ['second', 'third']) {
    const storage = new MemoryStorage();
    await restoreNode({ self: 'a', name, cluster }, [backup], memoryStorage(storage), group('locks', multiPaxos(), lockTable()));
    const { token } = await started(name, lockTable(), storage);
    tokens.push(await token(), await token());
  }
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  expect(tokens.every(Number.isSafeInteger)).toBe(true);
});

test('tokens increase if the clock is behind that of an earlier restore', () => {
  const earlier = tokenFloorAfterRestore(0) + 1000 * 30 * 86_400_000;
  expect(tokenFloorAfterRestore(earlier)).toBeGreaterThan(earlier + 1e12);
});
