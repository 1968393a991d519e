import { hostname } from 'node:os';
import type { Node } from '@synod/core';
import { expect, test } from 'vitest';
import { peerPortsOf, publishedAddress } from '../../../packages/operator/src/status/peer-ports.js';

test.each([
  ['http://10.0.0.2:7302', 'tcp://kv-b:7101', '10.0.0.2:7302'],
  ['http://0.0.0.0:7302', 'tcp://kv-b:7101', 'kv-b:7302'],
  ['http://[::]:7302', 'tcp://[fd00::2]:7101 door tcp://[fd00::2]:7201', '[fd00::2]:7302'],
  ['http://0.0.0.0:7302', 'b', `${hostname()}:7302`],
])('the port at %s of a member at %s is reached at %s, after a configured address', async (url, at, expected) => {
  const node = {
    id: 'a',
    adminAddresses: async () => new Map([['b', publishedAddress(url)]]),
    members: { list: () => [{ node: 'a' }, { node: 'b', at }, { node: 'constructor' }] },
  } as unknown as Node;
  expect(await peerPortsOf(node, { b: 'tunnel:9000' })).toEqual({ b: ['tunnel:9000', expected], constructor: [] });
});
