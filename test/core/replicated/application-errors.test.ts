import { group, multiPaxos, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const THROWN: readonly (() => unknown)[] = [
  () => new RangeError('seat allocation failed: out of memory'),
  () => new Error('too much recursion in the incompatible receiver'),
  () => new Error('\0\ud800'),
  () => new Error('x'.repeat(20_000_000)),
  () => Object.assign(new Error(), { code: 'ENOSPC' }),
  () => Object.assign(new RangeError(), { message: Symbol('no text') }),
  () => Object.assign(new Error(), { message: Object.create(null) }),
  () => Object.create(null),
  () => null,
];

/** A command or query with an index throws that value. */
const machine = () =>
  state({
    initial: { count: 0 },
    apply(value, index: number | null): number {
      if (index === null) return ++value.count;
      throw THROWN[index]?.();
    },
    read(_, index: number): number {
      throw THROWN[index]?.();
    },
  });

test.each([
  ['Multi-Paxos', () => group('counter', multiPaxos(), machine())],
  ['EPaxos', () => group('counter', epaxos(machine(), undefined, { confirm: false }))],
  ['Speculative Paxos', () => group('counter', speculativePaxos(machine(), { confirm: false }))],
])('under %s, no value that a command or a read throws stops a node', async (_, createGroup) => {
  const counter = createGroup();
  const cluster = new VirtualCluster({ parts: () => [counter] }).startAll().autoAdvance();
  const client = cluster.node('b').of(counter);
  for (const index of THROWN.keys()) {
    await expect(client.submit(index), `command ${index}`).rejects.toMatchObject({ code: 'COMMAND_THREW' });
    await expect(client.query(index), `read ${index}`).rejects.toHaveProperty('code');
    expect(await client.submit(null)).toBe(index + 1);
  }
});
