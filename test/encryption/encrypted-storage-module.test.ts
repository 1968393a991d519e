import { randomBytes } from 'node:crypto';
import { colocated, MemoryStorage, memoryStorage } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { expect, test } from 'vitest';
import { counters } from '../support/counters.js';
import { done, IDENTITY } from '../support/storage.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test('a node with an encrypted storage part executes commands, and stores only ciphertext', async () => {
  const plain = new MemoryStorage();
  const storage = encrypted(memoryStorage(plain), { current: 'one', keys: { one: randomBytes(32) } });
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters, storage] }).startAll();
  expect(await cluster.settle(cluster.node('a').of(counters).submit({ add: 2 }))).toBe(2);
  cluster.crash('a');
  const { roles } = await done(plain.open({ ...IDENTITY, cluster: 'synod' }));
  const stored = [...roles.values()].flatMap(({ checkpoint = [], records }) => [...checkpoint, ...records]);
  expect(new Set(stored.map((bytes) => Buffer.from(bytes).toString('latin1', 0, 5)))).toEqual(new Set(['\xe1\x03one']));
});
