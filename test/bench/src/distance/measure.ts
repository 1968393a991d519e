import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { BenchProtocol } from '../agreements.js';
import type { Measured } from '../closed-loop.js';
import type { BenchOptions } from '../options.js';
import { WorkerProcess } from '../worker-process.js';

const NODES = ['a', 'b', 'c'];

/** The workloads of the client at each node, which sends one command at a time. */
const LOADS = [
  { what: 'writes a key of its own', reads: 0, key: (node: string) => `of ${node}` },
  { what: 'reads it', reads: 1, key: (node: string) => `of ${node}` },
  { what: 'writes the same key', reads: 0, key: () => 'of all' },
] as const;

type Options = Pick<BenchOptions, 'protocols' | 'storages' | 'directory' | 'seconds' | 'warmup' | 'bytes'>;

const COLUMNS = ['protocol', 'each client', 'p50 ms', 'p99 ms'];
const line = ([protocol, what, ...rest]: readonly string[]): string =>
  [protocol!.padEnd(18), what!.padEnd(24), ...rest.map((cell) => cell.padEnd(24))].join(' ').trimEnd();

/**
 * Measures the latency of one client at each of three nodes that are `distance` ms apart, over loopback TCP. The protocols run in turn,
 * and the nodes of each are reported from the fastest to the slowest.
 */
export const measureDistance = async (distance: number, options: Options): Promise<string> => {
  const directory = mkdtempSync(join(options.directory, 'distance-'));
  const stores = new Map<BenchProtocol, readonly WorkerProcess[]>();
  try {
    for (const protocol of options.protocols) stores.set(protocol, await startStore(protocol, distance, directory, options));
    const rows: string[] = [];
    for (const { what, reads, key } of LOADS)
      for (const [protocol, nodes] of stores) {
        const run = (seconds: number): Promise<readonly Measured[]> =>
          Promise.all(nodes.map((node, i) => node.run({ clients: 1, bytes: options.bytes, seconds, reads, key: key(NODES[i]!) })));
        await run(options.warmup);
        const measured = (await run(options.seconds)).toSorted((x, y) => x.p50ms - y.p50ms);
        const column = (of: 'p50ms' | 'p99ms'): string => measured.map((each) => each[of].toFixed(1).padStart(6)).join(' ');
        rows.push(line([protocol, what, column('p50ms'), column('p99ms')]));
      }
    return [`three nodes, ${distance} ms from each to each, over TCP; of their clients the quickest first`, line(COLUMNS), ...rows].join(
      '\n',
    );
  } finally {
    await Promise.all([...stores.values()].flat().map((node) => node.stop()));
    rmSync(directory, { recursive: true, force: true });
  }
};

const startStore = async (
  protocol: BenchProtocol,
  distance: number,
  directory: string,
  { storages, bytes }: Options,
): Promise<readonly WorkerProcess[]> => {
  const ports = await freePorts(NODES.length);
  const peers = Object.fromEntries(NODES.map((node, i) => [node, `127.0.0.1:${ports[i]}`]));
  const common = { peers, distance, protocol, storage: storages[0]!, bytes };
  return Promise.all(
    NODES.map((self) =>
      WorkerProcess.start({ role: 'distant node', options: { ...common, self, directory: join(directory, protocol, self) } }),
    ),
  );
};
