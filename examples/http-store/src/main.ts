import { runNode } from 'synod/run';
import { httpStore, values } from './store.ts';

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

// Defaults for three nodes on this machine. The environment overrides them.
const env = {
  SYNOD_CLUSTER: 'http-store',
  SYNOD_NODE: self,
  SYNOD_PEERS: Object.entries(NODES)
    .map(([id, { peer }]) => `${id}=${peer}`)
    .join(),
  SYNOD_DATA: '.synod/http-store',
  SYNOD_OPERATOR: '127.0.0.1:0',
  ...process.env,
};
// Only the trial on this machine founds its cluster by itself. Any other deployment waits for "synod init".
const init = process.env.SYNOD_PEERS === undefined;
await runNode([values], (node) => httpStore(node).listen(NODES[self].http, '127.0.0.1'), { env, init });
console.log(`node ${self} serves http://127.0.0.1:${NODES[self].http}`);
