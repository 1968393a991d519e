import { colocated, MemoryStorage, memoryStorage, readData, replicated, restoreNode } from '@synod/core';
import { multiPaxosInvariants, simulate } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { firstValueFrom } from 'rxjs';
import { expect, expectTypeOf, test } from 'vitest';
import { logOf } from '../../../packages/core/src/replicated/value-client-types.js';
import { backupOf } from '../../support/backup.js';
import { ALONE } from '../../support/single-node.js';
import { startSingleNode } from '../../support/virtual-cluster.js';

const counters = replicated({
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total, exceeds: (value, limit: number) => value.total > limit },
});

test('the client of a replicated value has the members of the client of a group', async () => {
  const node = await startSingleNode(counters);
  const counter = node.of(counters);
  expect(await counter.add(1)).toBe(1);
  const { position } = counter;
  const sum = await counter.submit({ add: 2 });
  expectTypeOf(sum).toEqualTypeOf<number>();
  expect(sum).toBe(3);
  expect(await firstValueFrom(counter.submit$(['add', 3]))).toBe(6);
  expect(counter.position).toBeGreaterThan(position);
  expect(counter.position).toBe(node.of(logOf(counters)).position);
  const total = await counter.query('total', { consistency: 'sequential', atLeast: position });
  const exceeds = await counter.query(['exceeds', 5]);
  expectTypeOf(total).toEqualTypeOf<number>();
  expectTypeOf(exceeds).toEqualTypeOf<boolean>();
  expect([total, exceeds]).toEqual([6, true]);
  // @ts-expect-error There is no such command.
  await expect(counter.submit({ subtract: 1 })).rejects.toThrow('there is no command "subtract"');

  expect((await firstValueFrom(counter.changes$({ begin: 'state' }))).state?.query('total')).toBe(6);
  for await (const { command } of counter.changes()) {
    expect(command).toEqual(['add', 1]);
    break;
  }
  expect(Object.keys(counter)).toEqual(['add', 'total', 'exceeds']);
});

test('a command or a read hides the member of the same name', async () => {
  const robot = replicated({
    initial: { at: 0 },
    commands: { submit: (value, to: number) => (value.at = to) },
    reads: { position: (value) => value.at },
  });
  const client = (await startSingleNode(robot)).of(robot);
  expect([await client.submit(7), await client.position()]).toEqual([7, 7]);
});

test('backup, readData and restoreNode accept a replicated value', async () => {
  const node = await startSingleNode(counters);
  await node.of(counters).add(2);
  const backup = await backupOf(node, counters);
  const data = await readData(backup, counters);
  expect([data.queryOf(counters)('total'), data.queryOf(counters)('exceeds', 1)]).toEqual([2, true]);
  expect(data.queryOf(counters.group)(['total'])).toBe(2);
  const { groups } = await restoreNode({ ...ALONE, name: 'second' }, [backup], memoryStorage(new MemoryStorage()), counters);
  expect(groups.get('replicated')?.next).toBe(data.extractOf(counters).next);
});

test('simulate accepts a replicated value', () => {
  const topology = colocated(['a', 'b', 'c']);
  const { verdict, operations } = simulate({
    seed: 1,
    duration: 500,
    topology,
    group: () => counters,
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload: {
      next: () => ({ op: 'add' }),
      ask: (client, _operation, deadline) => client.submit$(['add', 1], { deadline }),
      probe: () => ({ op: 'add' }),
    },
    invariants: multiPaxosInvariants({ topology }),
  });
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(operations).not.toEqual([]);
});
