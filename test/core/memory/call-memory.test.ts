import { group, MEMORY, multiPaxos, OverloadedError, register, state, synod } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { type Observable, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { ClusterWait } from '../../../packages/core/src/api/cluster-wait.js';
import type { HeapMeter } from '../../../packages/core/src/memory/heap-meter.js';
import { MemoryBudget } from '../../../packages/core/src/memory/memory-budget.js';
import { constantPart } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const MIB = 1024 * 1024;
const LARGE = new Uint8Array(MIB / 2);
const EMPTY_HEAP = { heap: 0, external: 0 };
const METER: HeapMeter = {
  systemBytes: 1e10,
  heapLimitBytes: 1e10,
  live: EMPTY_HEAP,
  sample: () => EMPTY_HEAP,
  collect: () => {},
  now: () => 0,
};

const sizes = state({
  initial: { bytes: 0 },
  apply: (value, bytes: Uint8Array) => (value.bytes += bytes.length),
  read: (_, __: Uint8Array) => 0,
});
const log = group('log', multiPaxos(), sizes);
const other = group('other', multiPaxos(), sizes);
const leaderless = group('leaderless', epaxos({ command: () => 'bytes', query: () => 'bytes' }, { confirm: false }), sizes);
const registers = group('registers', register({ valueBytes: MIB }));
const decree = group('decree', synod<Uint8Array>({ valueBytes: MIB }));

type Call = (node: ReturnType<VirtualCluster['node']>, bytes: Uint8Array, i: number) => Observable<unknown>;

test.each<[string, Call]>([
  ['commands of two groups', (node, bytes, i) => node.of(i % 2 === 0 ? log : other).submit$(bytes)],
  ['queries', (node, bytes) => node.of(log).query$(bytes)],
  ['commands of EPaxos', (node, bytes) => node.of(leaderless).submit$(bytes)],
  ['changes of registers', (node, bytes, i) => node.of(registers).setOnce$(`key ${i}`, bytes)],
  ['proposals of a decree', (node, bytes) => node.of(decree).propose$(bytes)],
])('pending %s stay within a quarter of the memory budget', (_, call) => {
  const budget = new MemoryBudget(64 * MIB, METER);
  const cluster = new VirtualCluster({ parts: [log, other, leaderless, registers, decree, constantPart(MEMORY, budget)] }).startAll(['a']);
  const errors: unknown[] = [];
  const start = (bytes: Uint8Array, i: number) => call(cluster.node('a'), bytes, i).subscribe({ error: (error) => errors.push(error) });
  for (let i = 0; i < 40; i++) start(LARGE, i);
  expect(errors).toEqual(Array(12).fill(expect.any(OverloadedError)));
  expect(budget.reclaimable.bytes.queues / MIB).toBeCloseTo(14);
  start(new Uint8Array(10), 40);
  expect(errors).toHaveLength(12);
  // Without a quorum, all end at their deadline.
  cluster.runUntil(() => errors.length === 41, 60_000);
  expect(budget.reclaimable.bytes.queues).toBe(0);
});

test('the calls that wait for a cluster are limited in size', async () => {
  const wait = new ClusterWait('synod', new VirtualTimeScheduler());
  const submit = wait.defer({ returns: 'promise' }, () => 'sent');
  const command = { put: new Map([['key', ['x'.repeat(MIB)]]]) };
  const outcomes = Promise.allSettled(Array.from({ length: 70 }, () => submit(command)));
  wait.end();
  expect((await outcomes).filter(({ status }) => status === 'rejected')).toEqual(
    Array(6).fill({ status: 'rejected', reason: expect.any(OverloadedError) }),
  );
});
