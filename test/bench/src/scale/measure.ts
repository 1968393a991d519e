import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Layout, type StoreServer, startStore, THREE_NODES } from '../connections/store.js';
import type { BenchOptions } from '../options.js';
import { WorkerProcess } from '../worker-process.js';

type Options = Pick<BenchOptions, 'protocols' | 'transports' | 'storages' | 'directory' | 'seconds' | 'warmup' | 'bytes'> & {
  /** The total over all nodes that serve clients. */
  readonly connections: number;
};

/** Selects the nodes to which clients connect. `leader` is the leader's client port. */
type ServesClients = (node: StoreServer, leader: number) => boolean;

/** A layout of roles, and the client placements to measure on it, by label. */
interface Deployment {
  readonly layout: Layout;
  readonly placements: Readonly<Record<string, ServesClients>>;
}

const COLOCATED: Deployment = {
  layout: THREE_NODES,
  placements: { 'the leader': ({ port }, leader) => port === leader, 'the two followers': ({ port }, leader) => port !== leader },
};

/** The layouts of the nodes that serve no clients. */
const BACK_ENDS: Readonly<Record<string, Layout>> = {
  '3 with all roles': THREE_NODES,
  '2 leaders, 3 voters with replicas': {
    ...{ a: ['leader'], b: ['leader'] },
    ...{ c: ['acceptor', 'learner'], d: ['acceptor', 'learner'], e: ['acceptor', 'learner'] },
  },
  '2 leaders, 3 voters': { a: ['leader'], b: ['leader'], c: ['acceptor'], d: ['acceptor'], e: ['acceptor'] },
};

const isDedicated = ({ id }: StoreServer): boolean => id.startsWith('front');

/** Returns the deployments with this many nodes that only serve clients and keep a replica. */
const withDedicated = (count: number): readonly Deployment[] =>
  Object.entries(BACK_ENDS).map(([label, others]) => ({
    layout: { ...others, ...Object.fromEntries(Array.from({ length: count }, (_, i) => [`front-${i + 1}`, ['learner']])) },
    placements: { [`${count} dedicated ${count === 1 ? 'node' : 'nodes'}, ${label}`]: isDedicated },
  }));

const LOADS = [
  { command: 'SET', reads: 0 },
  { command: 'GET', reads: 1 },
] as const;

const line = ([placement, command, ...cells]: readonly string[]): string =>
  [placement!.padEnd(64), command!.padEnd(4), ...cells.map((cell) => cell.padStart(20))].join(' ').trimEnd();

/**
 * Measures the CPU time per command of each process of a store. With one machine per process, the busiest bounds the throughput. On
 * one machine they share its cores, so more processes are only slower.
 */
export const measureScale = async (counts: readonly number[], options: Options, print: (line: string) => void): Promise<void> => {
  const parts = { protocol: options.protocols[0]!, transport: options.transports[0]!, storage: options.storages[0]! };
  print(line(['', '', 'µs/command: leader', 'other voter', 'dedicated node', 'limit, commands/s']));
  for (const { layout, placements } of [COLOCATED, ...counts.flatMap(withDedicated)]) {
    const directory = mkdtempSync(join(options.directory, 'scale-'));
    const { servers, nodes, port: leader } = await startStore(parts, directory, layout);
    try {
      for (const [label, servesClients] of Object.entries(placements))
        for (const [command, costs] of await measureCosts(nodes, leader, servesClients, options)) {
          const limit = Math.round(1e6 / Math.max(...costs.map((cost) => cost ?? 0)));
          print(line([`clients at ${label}`, command, ...costs.map((cost) => cost?.toFixed(1) ?? ''), `${limit}`]));
        }
    } finally {
      await Promise.all(servers.map((server) => server.stop()));
      rmSync(directory, { recursive: true, force: true });
    }
  }
};

/** Returns, for each command, the µs of CPU time at the leader, at the busiest other voter, and at the busiest dedicated node if any. */
const measureCosts = async (
  nodes: readonly StoreServer[],
  leader: number,
  servesClients: ServesClients,
  { seconds, warmup, bytes, connections }: Options,
): Promise<ReadonlyMap<string, readonly (number | undefined)[]>> => {
  const clients: WorkerProcess[] = [];
  try {
    for (const { port } of nodes.filter((node) => servesClients(node, leader)))
      clients.push(await WorkerProcess.start({ role: 'connections', language: 'redis', port, bytes }));
    const run = async (reads: number, seconds: number): Promise<number> => {
      const load = { clients: Math.ceil(connections / clients.length), seconds, bytes, reads };
      const measured = await Promise.all(clients.map((each) => each.run(load)));
      return measured.reduce((sum, { operations }) => sum + operations, 0);
    };
    const costs = new Map<string, readonly (number | undefined)[]>();
    for (const { command, reads } of LOADS) {
      await run(reads, warmup);
      const before = await Promise.all(nodes.map((node) => node.cpu()));
      const operations = await run(reads, seconds);
      const after = await Promise.all(nodes.map((node) => node.cpu()));
      const maxCostOf = (isIncluded: (node: StoreServer) => boolean): number | undefined => {
        const each = nodes.flatMap((node, i) => (isIncluded(node) ? [(after[i]! - before[i]!) / operations] : []));
        return each.length === 0 ? undefined : Math.max(...each);
      };
      costs.set(command, [
        maxCostOf(({ port }) => port === leader),
        maxCostOf((node) => node.port !== leader && !isDedicated(node)),
        maxCostOf(isDedicated),
      ]);
    }
    return costs;
  } finally {
    await Promise.all(clients.map((each) => each.stop()));
  }
};
