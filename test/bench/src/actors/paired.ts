/** Compares the CPU time per write of durable actors with that of another checkout, such as an earlier release. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Load } from '../closed-loop.js';
import { type Deployment, LibraryCluster } from '../publish/library-cluster.js';
import { median } from '../report.js';

const HELP = `Compares durable actors with another built checkout: node test/bench/dist/actors/paired.js CHECKOUT

Both run three nodes over TCP and with files, and take turns. The callers run in the leader's process, and write to 1,000 actors.

  --bytes N     the size of the value that each call stores. Default: 64
  --callers N   Default: 256
  --seconds N   the duration of each turn. Default: 2
  --warmup N    the writes before the first turn. V8 needs many to optimize the code. Default: 200,000
  --pairs N     Default: 5
  --async       call an async method. The other checkout must be newer than release 0.6`;

const MAX_WARMUP_SECONDS = 300;
const NODES = ['a', 'b', 'c'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    bytes: { type: 'string', default: '64' },
    callers: { type: 'string', default: '256' },
    seconds: { type: 'string', default: '2' },
    warmup: { type: 'string', default: '200000' },
    pairs: { type: 'string', default: '5' },
    async: { type: 'boolean' },
    help: { type: 'boolean' },
  },
});
const [checkout] = positionals;
const [bytes, clients, pairs] = [Number(values.bytes), Number(values.callers), Number(values.pairs)];
const [seconds, warmup] = [Number(values.seconds), Number(values.warmup)];
if (checkout === undefined || values.help || !(bytes >= 0 && clients > 0 && pairs > 0 && seconds > 0 && warmup > 0)) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}

const cpuMicrosecondsOf = async (cluster: LibraryCluster): Promise<number> =>
  (await Promise.all(NODES.map((id) => cluster.node(id).usage()))).reduce((sum, usage) => sum + usage.cpuMicroseconds, 0);

/** Returns the CPU time of all nodes per write, in µs. */
const measure = async (cluster: LibraryCluster, limit: Pick<Load, 'seconds' | 'commands'>): Promise<number> => {
  const leader = cluster.node((await cluster.roles()).leader);
  const before = await cpuMicrosecondsOf(cluster);
  const { operations } = await leader.run({ clients, bytes, reads: 0, ...limit });
  return ((await cpuMicrosecondsOf(cluster)) - before) / operations;
};

const compare = async (ours: LibraryCluster, theirs: LibraryCluster): Promise<void> => {
  for (const cluster of [ours, theirs]) await measure(cluster, { seconds: MAX_WARMUP_SECONDS, commands: warmup });
  const rounds: (readonly [ours: number, theirs: number, ratio: number])[] = [];
  const print = (label: string, [own = 0, other = 0, ratio = 0]: readonly number[]): void =>
    console.log(`${label}: ${own.toFixed(0)} µs of CPU per write, against ${other.toFixed(0)} µs; ratio ${ratio.toFixed(2)}`);
  for (let pair = 0; pair < pairs; pair++) {
    const [own, other] = [await measure(ours, { seconds }), await measure(theirs, { seconds })];
    rounds.push([own, other, own / other]);
    print(`pair ${pair + 1}`, rounds[pair] ?? []);
  }
  const medians = ([0, 1, 2] as const).map((column) => median(rounds.map((round) => round[column])));
  print('median', medians);
};

const other: { readonly LibraryCluster: typeof LibraryCluster } = await import(
  pathToFileURL(join(checkout, 'test/bench/dist/publish/library-cluster.js')).href
);
const folder = mkdtempSync(join(tmpdir(), 'synod-bench-actors-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
const deployment: Deployment = { application: values.async ? 'asyncActors' : 'actors', transport: 'tcp' };
await LibraryCluster.use({ ...deployment, bytes, directory: join(folder, 'ours') }, (ours) =>
  other.LibraryCluster.use({ ...deployment, bytes, directory: join(folder, 'theirs') }, (theirs) => compare(ours, theirs)),
);
