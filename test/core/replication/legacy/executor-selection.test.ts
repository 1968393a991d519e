import { readdirSync, readFileSync } from 'node:fs';
import { entries, multiPaxos, replicated } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { InitialCopier } from '../../../../packages/core/src/replication/legacy/initial-copier.js';
import { LegacyExecutor } from '../../../../packages/core/src/replication/legacy/legacy-executor.js';
import { settingsFor } from '../../../support/legacy-format.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** Runs a group through its creation, a throw, a restart and a migration. Returns the legacy methods that were called. */
const legacyCallsOf = async (format: number): Promise<readonly string[]> => {
  onTestFinished(() => void vi.restoreAllMocks());
  // Only `stateOf` creates the states that use the recursive copier.
  const spies = {
    stateOf: vi.spyOn(InitialCopier.prototype, 'stateOf'),
    prepare: vi.spyOn(LegacyExecutor.prototype, 'prepare'),
    execute: vi.spyOn(LegacyExecutor.prototype, 'execute'),
  };
  const v1 = replicated({
    protocol: multiPaxos(settingsFor(format)),
    initial: entries<Set<number>>(),
    commands: { put: (all, tags: Set<number>) => all.set('tags', tags), fail: () => expect.unreachable() },
    reads: {},
  });
  const v2 = v1.next({ migrate: (all) => all });
  const cluster = new VirtualCluster().autoAdvance();
  const start = (part: typeof v1 | typeof v2) => Promise.all(['a', 'b', 'c'].map((id) => cluster.startAsync(id, { parts: [part] })));
  const nodes = await start(v1);
  expect(await nodes[0]?.of(v1).put(new Set([1]))).toEqual(new Set([1]));
  await expect(nodes[0]?.of(v1).fail()).rejects.toMatchObject({ code: 'COMMAND_THREW' });
  await Promise.all(nodes.map((node) => node.stop()));
  const [a] = await start(v2);
  await cluster.sleep(10_000);
  expect(a?.status().groups.replicated?.version).toBe(2);
  return Object.entries(spies).flatMap(([name, spy]) => (spy.mock.calls.length > 0 ? [name] : []));
};

test('a new group runs neither the legacy executor nor the recursive copier, even in a migration', async () => {
  expect(await legacyCallsOf(12)).toEqual([]);
});

test('a group in format 9 runs both', async () => {
  expect(await legacyCallsOf(9)).toEqual(['stateOf', 'prepare', 'execute']);
});

test('only the format rules and legacy code name the formats that changed the rules of execution', () => {
  const root = new URL('../../../../packages/core/src/', import.meta.url);
  const isExempt = (file: string): boolean => /legacy|simulation|(entry|format-rules|index|internal)\.ts$/.test(file);
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts') && !isExempt(file));
  expect(files.filter((file) => /\b(EXACT|TRACKED|THROWN_RESULT)_FORMAT\b/.test(readFileSync(new URL(file, root), 'utf8')))).toEqual([]);
});
