import { inspect } from 'node:util';
import { replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const [item, date, long] = [{ count: 1 }, new Date(5), 'x'.repeat(100)];

/** Describes data with its types, holes and signs, and whether its first two parts are one object. */
const describeData = (data: unknown): string => {
  const [first, second] = typeof data === 'object' ? Object.values(structuredClone(data) ?? {}) : [];
  return `${inspect(data, { depth: 5 })} ${first === second}`;
};

const echo = replicated({
  initial: { last: 0 as unknown },
  commands: {
    describe: (_, data: unknown) => describeData(data),
    store: (value, data: unknown) => (value.last = data),
  },
  reads: { describeRead: (_, data: unknown) => describeData(data), last: ({ last }) => last },
});

test.each<[string, unknown]>([
  ['-0', -0],
  ['-0 in an array', [1, -0]],
  ['-0 in a large object', { long, zero: -0 }],
  ['holes', Object.assign(new Array(4), { 1: 'one' })],
  ['a shared object', [item, item]],
  ['a shared object in a large one', { first: item, second: item, long }],
  ['a shared date', { created: date, updated: date }],
  ['equal objects', [{ ...item }, { ...item }]],
  ['a Uint8Array', Uint8Array.of(1, 2)],
  ['a Buffer', Buffer.of(1, 2)],
  ['an ArrayBuffer', Uint8Array.of(1, 2).buffer],
  ['a Buffer beside a Uint8Array', [Buffer.of(1), Uint8Array.of(2)]],
])('an argument and a result keep %s', async (_, data) => {
  const cluster = new VirtualCluster({ parts: [echo] }).startAll();
  const client = cluster.node('b').of(echo);
  const described = await cluster.settle(Promise.all([client.describe(data), client.describe(0), client.describeRead(data)]));
  expect(described).toEqual([describeData(data), describeData(0), describeData(data)]);
  for (const call of [() => client.store(data), () => client.last()])
    expect(describeData(await cluster.settle(call()))).toBe(describeData(data));
});
