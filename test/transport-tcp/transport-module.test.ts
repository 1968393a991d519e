import { tcpTransport } from '@synod/transport-tcp';
import { test } from 'vitest';
import { freePeers } from '../support/sockets.js';
import { expectReplication } from '../support/transport-smoke.js';

test('three nodes and a client replicate commands over TCP', async () => {
  const peers = await freePeers();
  await expectReplication((self) => tcpTransport({ listen: peers[self], peers }), tcpTransport({ peers }));
});
