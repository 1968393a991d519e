import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants, cpus, type } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { VERSION } from '../../../../packages/core/dist/version.js';
import { UsageError } from '../../../../packages/redis-store/dist/cli-helpers.js';
import type { BenchOptions } from '../options.js';
import { writePages } from './pages.js';
import { mediansOf, type Point, type Results, type SectionName } from './results.js';
import type { Run } from './run.js';
import { SECTIONS } from './sections.js';

/** The results so far, which let `--only` repeat some sections and keep the others. */
const SAVED_RESULTS = '.synod/benchmarks.json';

/** The version without its build stamp. */
const RELEASE = VERSION.replace(/\+.*/, '');

const savedResults = (): Partial<Results> => {
  const saved: Partial<Results> = existsSync(SAVED_RESULTS) ? JSON.parse(readFileSync(SAVED_RESULTS, 'utf8')) : {};
  return saved.version === RELEASE ? saved : {};
};

const PLATFORM = `Measured for Synod ${RELEASE} on Node.js ${process.versions.node} and ${type()}, with ${availableParallelism()} cores (${cpus()[0]?.model}).`;

const methodOf = ({ bytes, seconds, warmup, pairs }: BenchOptions): string =>
  `${PLATFORM}\n` +
  `Values have ${bytes} bytes. A cluster warms up for up to ${warmup} s, and the loads then take turns of ${seconds} s.\n` +
  `A cell is the median of ${pairs} rounds. Transports take three times as many of half the length, and network delays one longer round.`;

/** Measures sections of the benchmarks page, and rewrites the pages after each. Returns false if a measurement failed. */
export const publish = async (sections: readonly SectionName[], options: BenchOptions): Promise<boolean> => {
  if (!existsSync('docs/design/benchmarks.md'))
    throw new UsageError('--publish: docs/design/benchmarks.md is missing. Run it in the root of a checkout');
  for (const folder of [options.directory, dirname(SAVED_RESULTS)]) mkdirSync(folder, { recursive: true });
  const data = mkdtempSync(join(resolve(options.directory), 'bench-'));
  process.once('exit', () => rmSync(data, { recursive: true, force: true, maxRetries: 5 }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(128 + constants.signals[signal]));

  let results: Results = { ...savedResults(), version: RELEASE };
  let isComplete = true;
  for (const section of sections) {
    const points: Point[] = [];
    const run: Run = {
      ...options,
      newDirectory: () => mkdtempSync(join(data, 'data-')),
      record: (point) => {
        points.push(point);
        console.log(JSON.stringify({ section, ...point }, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)));
      },
      attempt: async (name, work) => {
        await work().catch((error: Error) => {
          isComplete = false;
          console.error(`${name} failed: ${error.message}. Repeat it with --publish --only ${section}`);
        });
      },
    };
    await SECTIONS[section](run);
    const hasFixedRates = section === 'pauses' || section === 'overload';
    const method = hasFixedRates ? { [`${section}Method`]: PLATFORM } : { method: methodOf(options) };
    results = { ...results, ...method, [section]: section === 'failover' || hasFixedRates ? points : mediansOf(points) };
    writeFileSync(SAVED_RESULTS, JSON.stringify(results));
    writePages('.', results);
  }
  return isComplete;
};
