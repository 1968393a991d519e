import { findProgram } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { versionOf } from '../connections/server-process.js';
import { REPLICATED, STORE } from '../publish/results.js';
import type { Run } from '../publish/run.js';
import { openLoop } from './open-loop.js';
import { etcd, replicatedValue, type Subject, store } from './subjects.js';

const SMALL_ENTRIES = 1000;
const MAX_LONG_RUNS = 3;
/** Writes per second. On two cores, etcd and its client cannot sustain the rate of the replicated value. */
const RATES = { value: 5000, servers: 1000 };

/** Measures the latency of writes at a fixed rate, and counts elections, with a small and a large state. Each run has a new cluster. */
export const measurePauses = async (run: Run): Promise<void> => {
  const { entries: maxEntries, duration, longDuration, warmup, pairs, bytes } = run;
  const measure = (system: string, subject: Subject, perSecond: number, entries: number, seconds: number): Promise<void> =>
    run.attempt(`${system} with ${entries} entries`, () =>
      subject({ directory: run.newDirectory(), entries, maxEntries, bytes }, async (write, counts) => {
        await openLoop({ keys: entries, perSecond, seconds: warmup }, write);
        const before = await counts();
        const latencies = await openLoop({ keys: entries, perSecond, seconds }, write);
        const { round, forcedCollections } = await counts();
        const forced = forcedCollections !== undefined && { forcedCollections: forcedCollections - before.forcedCollections! };
        run.record({ system, callers: 1, entries, seconds, perSecond, ...latencies, elections: round - before.round, ...forced });
      }),
    );
  for (let i = 0; i < Math.min(pairs, MAX_LONG_RUNS); i++)
    await measure(REPLICATED, replicatedValue, RATES.value, maxEntries, longDuration);
  await measure(REPLICATED, replicatedValue, RATES.value, SMALL_ENTRIES, longDuration);
  const servers = { [STORE]: store, [findProgram('etcd') === undefined ? 'etcd' : `etcd ${versionOf('etcd')}`]: etcd };
  for (const [system, subject] of Object.entries(servers))
    for (const entries of [maxEntries, SMALL_ENTRIES]) await measure(system, subject, RATES.servers, entries, duration);
};
