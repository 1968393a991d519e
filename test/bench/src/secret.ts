/** Measures what the cluster's secret costs: two clusters, with and without it, take turns under the same load. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Deployment, LibraryCluster } from './publish/library-cluster.js';
import { median } from './report.js';

const HELP = `Measures the write throughput with SYNOD_SECRET over that without: node test/bench/dist/secret.js

Each cluster has three nodes on loopback, with files. The callers run in the leader's process. The first two pairs of turns are a warm-up.

  --seconds N   the duration of each turn. Default: 1
  --pairs N     Default: 5`;

const LOADS = [
  { clients: 1, bytes: 64 },
  { clients: 256, bytes: 64 },
  { clients: 32, bytes: 16_384 },
];
const WARMUP_PAIRS = 2;

const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '1' }, pairs: { type: 'string', default: '5' }, help: { type: 'boolean' } },
});
const [seconds, pairs] = [Number(values.seconds), Number(values.pairs)];
if (values.help || !(seconds > 0 && pairs > 0)) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}

const folder = mkdtempSync(join(tmpdir(), 'synod-bench-secret-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

/** The nodes inherit the variables of this process. An empty secret is none. */
const withCluster = (
  transport: Deployment['transport'],
  bytes: number,
  secret: string,
  measure: (cluster: LibraryCluster) => Promise<void>,
) => {
  process.env.SYNOD_SECRET = secret;
  return LibraryCluster.use({ application: 'multiPaxos', transport, bytes, directory: mkdtempSync(join(folder, 'data-')) }, measure);
};

const writesPerSecond = async (cluster: LibraryCluster, load: (typeof LOADS)[number]): Promise<number> => {
  const measured = await cluster.node((await cluster.roles()).leader).run({ ...load, seconds, reads: 0 });
  return measured.operations / measured.seconds;
};

for (const transport of ['tcp', 'zmq'] as const)
  for (const load of LOADS)
    await withCluster(transport, load.bytes, '', (open) =>
      withCluster(transport, load.bytes, randomBytes(32).toString('hex'), async (closed) => {
        const rounds: { readonly without: number; readonly withSecret: number }[] = [];
        for (let pair = 0; pair < WARMUP_PAIRS + pairs; pair++)
          rounds.push({ without: await writesPerSecond(open, load), withSecret: await writesPerSecond(closed, load) });
        rounds.splice(0, WARMUP_PAIRS);
        const ratios = rounds.map(({ without, withSecret }) => withSecret / without);
        const [without, withSecret] = (['without', 'withSecret'] as const).map((key) =>
          median(rounds.map((round) => round[key])).toFixed(0),
        );
        console.log(
          `${transport}, ${load.clients} callers, ${load.bytes} bytes: ${withSecret} writes/s with the secret, ${without} without; ` +
            `ratio ${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
        );
      }),
    );
