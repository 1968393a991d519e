import { replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

test.each([
  ['added', { value: 2 }],
  ['kept', { enumerable: false }],
])('a command that would leave the property "%s" non-enumerable fails without effect', async (key, descriptor) => {
  const value = replicated({
    initial: { record: { kept: 1 } },
    commands: { define: ({ record }) => void Object.defineProperty(record, key, descriptor) },
    reads: { record: ({ record }) => record },
  });
  const cluster = new VirtualCluster({ parts: [value] }).startAll();
  const client = cluster.node('a').of(value);
  await expect(cluster.settle(client.define())).rejects.toThrow(`not enumerable, ${key}`);
  expect(await cluster.settle(client.record())).toEqual({ kept: 1 });
});
