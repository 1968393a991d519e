import { blocksOf, withPackagesOfClone } from '../blocks.js';
import type { Program } from '../program.js';

/** Returns the TypeScript files of a tutorial, so that the program of one file can include the files that it imports. */
const filesOf = (page: string): readonly string[] =>
  blocksOf(page)
    .filter(({ language }) => language === 'ts')
    .map(({ code }) => withPackagesOfClone(code));

const PLACE = "import { places } from '../../docs/addresses.js';\nconst place = await places();";

/** These are only type-checked here. `first-day.e2e.test.ts` runs them as processes. */
const GETTING_STARTED: readonly Program[] = [
  { replace: { 'await runNode(': 'export const run = () => runNode(' } },
  { replace: { 'const book =': 'export const parts = async () => {\nconst book =', 'export const guestBook =': 'return' }, after: '};' },
  { replace: { 'while (true)': 'export const run = async () => {\nwhile (true)' }, after: '};' },
];

const [DEPLOYMENT = '', NATS_TRANSPORT = ''] = filesOf('docs/guide/swap-the-transport.md');
const DEPLOYMENT_IMPORTS = {
  "import { cluster, counters } from './deployment.mts';": '',
  "import { transportFor } from './transport.mts';": '',
};
const IN_MEMORY = `import { MemoryNetwork, memoryTransport } from '@synod/core';
${DEPLOYMENT}
const network = new MemoryNetwork();
const transportFor = (_self: string) => memoryTransport(network);`;

const DEPLOYMENT_TUTORIAL: readonly Program[] = [
  { after: "export const observed = cluster.playing('learner');", expected: ['a', 'b'] },
  // The last program runs a cluster over this transport.
  {},
  {
    before: `${IN_MEMORY}\n${PLACE}`,
    replace: {
      ...DEPLOYMENT_IMPORTS,
      'process.argv[2]': "'c'",
      'directory: `./data/': 'directory: place.directory + `/',
      'console.log(': 'export const observed = (',
      "process.on('SIGINT', () => node.stop().then(() => process.exit(0)));": 'await node.stop();',
    },
    after: 'await place.remove();',
    expected: 'node c started: acceptor',
  },
  {
    before: `import { memoryStorage } from '@synod/core';
${IN_MEMORY}
const nodes = await Promise.all(cluster.nodes.map((self) => startNode({ self, cluster }, transportFor(self), memoryStorage(), counters)));`,
    replace: { ...DEPLOYMENT_IMPORTS, "console.log('total:', ": 'export const observed = (' },
    after: 'await Promise.all(nodes.map((node) => node.stop()));',
    expected: 1,
  },
  {
    before: `import { startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { runningNatsServer } from '../../support/nats-server.js';
${PLACE}
const nats = await runningNatsServer();
${DEPLOYMENT}
let step = 0;
${NATS_TRANSPORT.replace(/^import .*/, '')
  .replace('transportFor', 'overNats')
  .replace("'nats://127.0.0.1:4222'", 'nats.url')}`,
    replace: {
      "{ a: 'tcp://127.0.0.1:7121', b: 'tcp://127.0.0.1:7122', c: 'tcp://127.0.0.1:7123' }": 'place.peers',
      "{ a: 'tcp://127.0.0.1:7221', b: 'tcp://127.0.0.1:7222', c: 'tcp://127.0.0.1:7223' }": 'place.clientEndpoints',
      "'nats://127.0.0.1:4222'": 'nats.url',
      'process.env.STEP ?? 0': 'step',
    },
    after: `const add = async (transport: typeof overNats) => {
  const client = await startNode({ self: 'shop', cluster }, transport('shop'), counters);
  return client.of(counters).add(1, { deadline: 60_000 }).finally(() => client.stop());
};
const start = (self: string, transport: typeof overNats) =>
  startNode({ self, cluster }, transport(self), fileStorage({ directory: place.directory + '/' + self }), counters);
const nodes = await Promise.all(cluster.nodes.map((self) => start(self, overNats)));
export const observed = [await add(overNats)];
for (step of [1, 2, 3]) {
  for (const [i, node] of nodes.entries()) {
    await node.stop();
    if (i === 0) observed.push(await add(transportFor));
    nodes[i] = await start(node.id, transportFor);
  }
  if (step === 3) await nats.kill();
  observed.push(await add(step === 3 ? overZmq : overNats));
}
await Promise.all(nodes.map((node) => node.stop()));
await place.remove();`,
    expected: [1, 2, 3, 4, 5, 6, 7],
  },
];

const [CONNECTION = '', , PRODUCER = ''] = filesOf('packages/redis-store/tutorial.md');
const CONNECTION_IMPORT = "import { connection } from './connection.mts';";

/** The worker's program runs all three files against a store of one node. Failover is tested with `examples/job-queue`. */
const BULLMQ_TUTORIAL: readonly Program[] = [
  {},
  {
    before: `import { ProcessCluster } from '../../support/process-cluster.js';
const store = await ProcessCluster.start({ ids: ['a'] });
const redisPort = store.clientPort('a');
${CONNECTION.replace('[7001, 7002, 7003]', '[redisPort]')}
${PRODUCER.replace(CONNECTION_IMPORT, '').replace('<= 300', '<= 1').replace('sleep(200)', 'sleep(0)').replace('console.log(', 'String(')}
const lines: string[] = [];`,
    replace: { [CONNECTION_IMPORT]: '', 'console.log(': 'void lines.push(' },
    after: `await new Promise((resolve) => worker.once('completed', resolve));
await worker.close();
export const observed = [...lines, await store.call('a', 'ZCARD', 'bull:invoices:completed')];`,
    expected: ['wrote the invoice for order 1', 1],
  },
  { before: CONNECTION, replace: { [CONNECTION_IMPORT]: 'export const produce = async () => {' }, after: '};' },
];

export const TUTORIALS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/guide/production.md': [{ file: 'test/docs/run/room.mjs' }, { file: 'test/docs/run/server.mjs' }],
  'README.md': [
    // `first-day.e2e.test.ts` and `packaging/installing.e2e.test.ts` run it as processes.
    { replace: { 'const node =': 'export const run = async () => {\nconst node =' }, after: '};' },
    {
      before: "import { testActors } from '@synod/durable-actors/testing';",
      after: `const { actors, advance } = await testActors(shop);
const count = await actors.Cart('ada').add('lamp');
await advance(3_600_000);
export const observed = [count, await actors.Cart.state('ada')];`,
      expected: [1, { items: [] }],
    },
  ],
  'docs/guide/getting-started.md': GETTING_STARTED,
  'docs/guide/swap-the-transport.md': DEPLOYMENT_TUTORIAL,
  'packages/redis-store/tutorial.md': BULLMQ_TUTORIAL,
  'docs/guide/write-a-fast-paxos-plugin.md': [
    { file: 'examples/fast-paxos-plugin/src/index.ts' },
    { file: 'examples/fast-paxos-plugin/src/lag-reports.ts' },
  ],
  // `examples/protocol-switch.e2e.test.ts` runs this deployment as processes.
  'docs/guide/roll-out-a-plugin.md': [{ excerptOf: 'examples/fast-paxos-plugin/src/trial/deployment.ts' }],
};
