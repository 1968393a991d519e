import { memoryStorage, startNode } from '@synod/core';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, test } from 'vitest';
import { cluster, counters } from '../support/counters.js';
import { expectReplication } from '../support/transport-smoke.js';
import { freePeers } from './support.js';

test('three nodes and a client replicate commands over ZeroMQ', async () => {
  const [peers, doors] = [await freePeers(), await freePeers()];
  await expectReplication((self) => zmqTransport({ bind: peers[self], peers, clientBind: doors[self] }), zmqTransport({ servers: doors }));
});

test('a node with an invalid endpoint fails to start with BAD_ENDPOINT', async () => {
  const peers = await freePeers();
  const start = startNode({ self: 'a', cluster }, zmqTransport({ bind: 'http://0.0.0.0:7101', peers }), memoryStorage(), counters);
  await expect(start).rejects.toMatchObject({ name: 'ConfigurationError', code: 'BAD_ENDPOINT' });
});
