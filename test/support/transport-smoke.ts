import { memoryStorage, type Part, startNode } from '@synod/core';
import { expect, onTestFinished } from 'vitest';
import { cluster, counters } from './counters.js';
import { LONG_DEADLINE } from './single-node.js';

/** Starts nodes a, b and c and a client over a transport, and checks that commands of a node and of the client are replicated. */
export const expectReplication = async (nodeTransport: (self: 'a' | 'b' | 'c') => Part, clientTransport: Part): Promise<void> => {
  const start = async (self: string, ...parts: readonly Part[]) => {
    const node = await startNode({ self, cluster }, ...parts, counters);
    onTestFinished(() => node.stop());
    return node.of(counters);
  };
  const member = (self: 'a' | 'b' | 'c') => start(self, nodeTransport(self), memoryStorage());
  const [a, b, c, client] = await Promise.all([member('a'), member('b'), member('c'), start('shop', clientTransport)]);
  expect(await b.submit({ add: 2 }, LONG_DEADLINE)).toBe(2);
  expect(await client.submit({ add: 3 }, LONG_DEADLINE)).toBe(5);
  for (const caller of [a, b, c, client]) expect(await caller.query('total', LONG_DEADLINE)).toBe(5);
};
