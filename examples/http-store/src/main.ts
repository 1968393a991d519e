import { colocated, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { httpStore, values } from './store.js';

/** The peer address and the HTTP port of each node. */
const NODES = {
  a: { peer: 'tcp://127.0.0.1:7401', http: 8001 },
  b: { peer: 'tcp://127.0.0.1:7402', http: 8002 },
  c: { peer: 'tcp://127.0.0.1:7403', http: 8003 },
};

const self = process.argv[2] as keyof typeof NODES;
if (process.argv.includes('--help') || !Object.hasOwn(NODES, self)) {
  console.log(`One node of a replicated store over HTTP. Specify the node: ${Object.keys(NODES).join(', ')}`);
  process.exit(process.argv.includes('--help') ? 0 : 2);
}

const peers = Object.fromEntries(Object.entries(NODES).map(([id, { peer }]) => [id, peer]));
const node = await startNode(
  { self, name: 'http-store', cluster: colocated(Object.keys(NODES)) },
  tcpTransport({ listen: NODES[self].peer, peers }),
  fileStorage({ directory: `.synod/http-store/${self}` }),
  values,
);
// A failed node, for example after a disk error, no longer serves. Exit, so that a supervisor can restart it.
node.failure$.subscribe((error) => {
  console.error(error);
  process.exit(1);
});

const server = httpStore(node).listen(NODES[self].http, '127.0.0.1');
console.log(`node ${self} serves http://127.0.0.1:${NODES[self].http}`);
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => {
    server.close();
    server.closeAllConnections();
    void node.stop().then(() => process.exit());
  });
