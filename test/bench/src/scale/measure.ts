import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Layout, type StoreServer, startStore, THREE_NODES } from '../connections/store.js';
import type { BenchOptions } from '../options.js';
import { WorkerProcess } from '../worker-process.js';

type Options = Pick<BenchOptions, 'protocols' | 'transports' | 'storages' | 'directory' | 'seconds' | 'warmup' | 'bytes'> & {
  /** The total over all nodes that serve clients. */
  readonly connections: number;
};

/** A layout of roles, and the nodes to which clients connect. */
interface Place {
  readonly said: string;
  readonly layout: Layout;
  isDoor(node: StoreServer, leader: number): boolean;
}

const AT_LEADER: Place = { said: 'at the leader', layout: THREE_NODES, isDoor: ({ port }, leader) => port === leader };
const AT_OTHERS: Place = { said: 'at the two others', layout: THREE_NODES, isDoor: ({ port }, leader) => port !== leader };

/** The layouts of the nodes that serve no clients. */
const BEHIND_DOORS: Readonly<Record<string, Layout>> = {
  '3 play all roles': THREE_NODES,
  '2 lead, 3 vote and keep a copy': {
    ...{ a: ['leader'], b: ['leader'] },
    ...{ c: ['acceptor', 'learner'], d: ['acceptor', 'learner'], e: ['acceptor', 'learner'] },
  },
  '2 lead, 3 vote': { a: ['leader'], b: ['leader'], c: ['acceptor'], d: ['acceptor'], e: ['acceptor'] },
};

/** Returns the layouts with this many nodes that only serve clients and keep a replica. */
const atOwn = (doors: number): readonly Place[] =>
  Object.entries(BEHIND_DOORS).map(([said, others]) => ({
    said: `at ${doors} ${doors === 1 ? 'node' : 'nodes'} of their own, ${said}`,
    layout: { ...others, ...Object.fromEntries(Array.from({ length: doors }, (_, i) => [`door-${i + 1}`, ['learner']])) },
    isDoor: ({ id }) => id.startsWith('door'),
  }));

const LOADS = [
  { command: 'SET', reads: 0 },
  { command: 'GET', reads: 1 },
] as const;

/** µs of CPU time for each command, by the role of the process. */
interface Cost {
  readonly leader: number;
  readonly voter: number;
  readonly door: number;
}

/**
 * Measures the CPU time per command of each process of a store. With one machine per process, the busiest bounds the throughput. On
 * one machine they share its cores, so more processes are only slower.
 */
export const measureScale = async (doors: readonly number[], options: Options, print: (line: string) => void): Promise<void> => {
  print(line(['', '', 'µs a command: leader', 'another voter', 'a door', 'bound, commands/s']));
  for (const place of [AT_LEADER, AT_OTHERS, ...doors.flatMap(atOwn)]) {
    for (const [command, { leader, voter, door }] of await measureAt(place, options)) {
      const bound = 1e6 / Math.max(...[leader, voter, door].filter((each) => !Number.isNaN(each)));
      print(line([`clients ${place.said}`, command, ...[leader, voter, door].map(figure), `${Math.round(bound)}`]));
    }
  }
};

const figure = (microseconds: number): string => (Number.isNaN(microseconds) ? '' : microseconds.toFixed(1));

const line = ([place, command, ...cells]: readonly string[]): string =>
  [place!.padEnd(64), command!.padEnd(4), ...cells.map((cell) => cell.padStart(20))].join(' ').trimEnd();

const measureAt = async (
  { layout, isDoor }: Place,
  { protocols, transports, storages, directory, seconds, warmup, bytes, connections }: Options,
): Promise<readonly (readonly [string, Cost])[]> => {
  const within = mkdtempSync(join(directory, 'scale-'));
  const parts = { protocol: protocols[0]!, transport: transports[0]!, storage: storages[0]! };
  const { servers, nodes, port: leader } = await startStore(parts, within, layout);
  const doors = nodes.filter((node) => isDoor(node, leader));
  const clients: WorkerProcess[] = [];
  try {
    for (const { port } of doors) clients.push(await WorkerProcess.start({ role: 'connections', language: 'redis', port, bytes }));
    const run = async (reads: number, seconds: number): Promise<number> => {
      const load = { clients: Math.ceil(connections / doors.length), seconds, bytes, reads };
      const measured = await Promise.all(clients.map((each) => each.run(load)));
      return measured.reduce((sum, { operations }) => sum + operations, 0);
    };
    const costs: (readonly [string, Cost])[] = [];
    for (const { command, reads } of LOADS) {
      await run(reads, warmup);
      const before = await Promise.all(nodes.map((node) => node.cpu()));
      const operations = await run(reads, seconds);
      const after = await Promise.all(nodes.map((node) => node.cpu()));
      const most = (which: (node: StoreServer) => boolean): number => {
        const each = nodes.flatMap((node, i) => (which(node) ? [(after[i]! - before[i]!) / operations] : []));
        return each.length === 0 ? Number.NaN : Math.max(...each);
      };
      costs.push([
        command,
        {
          leader: most(({ port }) => port === leader),
          voter: most(({ id, port }) => port !== leader && !id.startsWith('door')),
          door: most(({ id }) => id.startsWith('door')),
        },
      ]);
    }
    return costs;
  } finally {
    await Promise.all([...clients, ...servers].map((each) => each.stop()));
    rmSync(within, { recursive: true, force: true });
  }
};
