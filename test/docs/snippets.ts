import { textOf } from './blocks.js';
import type { Composed } from './program.js';

// Code that the programs of several pages share.

export const COUNTER = `
const counter = state({
  initial: { total: 0 },
  apply: (value, command: { add: number }) => {
    value.total += command.add;
    return value.total;
  },
  read: (value, _query: 'total') => value.total,
});`;

export const COUNTERS = `${COUNTER}
const counters = group('counters', multiPaxos(), counter);`;

export const TEST_PLACES = `import { places } from '../../docs/addresses.js';
const place = await places();
const peers = place.peers;`;

/** Starts nodes b and c, for a block that starts node a. */
export const OTHERS = `const others = await Promise.all((['b', 'c'] as const).map((self) =>
  startNode({ self, cluster: colocated(['a', 'b', 'c']) }, zmqTransport({ bind: peers[self], peers, clientBind: place.clientEndpoints[self] }), memoryStorage(), counters)));`;

export const TCP_OTHERS = OTHERS.replace(
  'zmqTransport({ bind: peers[self], peers, clientBind: place.clientEndpoints[self] })',
  'tcpTransport({ listen: addresses[self], peers: addresses })',
);

export const STOP = 'await Promise.all([node, ...others].map((one) => one.stop()));\nawait place.remove();';

export const NODE_A = { "'tcp://0.0.0.0:7101'": 'peers.a', "'./data/a'": 'place.directory' };

/** Starts nodes b and c over NATS. */
export const NATS_OTHERS = `const others = await Promise.all((['b', 'c'] as const).map((self) =>
  startNode({ self, cluster }, natsTransport({ servers }), memoryStorage(), counters)));`;

export const NATS_PLACES = `import { places } from '../../docs/addresses.js';
import { runningNatsServer } from '../../support/nats-server.js';
const place = await places();
const servers = (await runningNatsServer()).url;
const cluster = colocated(['a', 'b', 'c']);`;

export const CORE = "import { colocated, group, memoryStorage, multiPaxos, startNode, state } from '@synod/core';";
export const FILE = "import { fileStorage } from '@synod/storage-file';";
export const NATS = "import { natsTransport } from '@synod/transport-nats';";

export const ADDRESSES = `const addressOf = (endpoint: string) => endpoint.replace('tcp://', '');
const addresses = { a: addressOf(place.peers.a), b: addressOf(place.peers.b), c: addressOf(place.peers.c) };`;
export const TCP = `import { tcpTransport } from '@synod/transport-tcp';\n${ADDRESSES}`;
export const REGISTER = "import { atomicRegister } from '../../../examples/custom-protocol/src/index.js';";
export const ZMQ = "import { zmqTransport } from '@synod/transport-zmq';";

export const DECORATING = `import { colocated, decorate, type Envelope, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';`;

/** The definitions for a cluster of one node. */
export const ALONE = `const cluster = colocated(['a']);
const network = new MemoryNetwork();
const lines: string[] = [];`;

/** Runs one command on a single node that has these additional parts. */
export const commandWith = (
  parts: string,
): string => `const node = await startNode({ self: 'a', cluster }, memoryTransport(network), memoryStorage(), counters, ${parts});
const total = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await node.stop();`;

/** Runs a block with `startNode` in place of `runNode`, which would take over the test's process. Observes the arguments of `console.log`. */
export const withoutRunNode = (expected: unknown): Composed => ({
  before: `import { colocated, MemoryNetwork, memoryTransport, type Part, startNode } from '@synod/core';
const runNode = (parts: Part[]) => startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), ...parts);
export const observed: unknown[] = [];`,
  replace: { "import { runNode } from '@synod/run';": '', 'console.log(': 'observed.push(' },
  after: 'await node.stop();',
  expected,
});

/** Imports every name in a section's table, so that the type check fails unless `module` exports it. */
export const namesIn = (page: string, section: string, module: string): string => {
  const [, text] = textOf(page).split(`## ${section}\n`);
  if (text === undefined) throw new Error(`${page} has no section "${section}"`);
  const rows = (text.split('\n##')[0] as string).split('\n').filter((line) => line.startsWith('|'));
  const names = new Set(rows.flatMap((row) => [...row.matchAll(/`(\w+)`/g)].map(([, name]) => name as string)));
  return `import type { ${[...names].map((name) => `${name} as Named${name}`).join(', ')} } from '${module}';`;
};
