import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyCommand, anyKinds } from '../support/random-programs.js';
import { type Build, base64, driverOf, type History, logOf, observe, type Recording, restored } from './value-histories.js';

// Writes values-RELEASE.json.gz for values.slow.test.ts; see README.md. It loads no current code, which would configure MessagePack globally.

const { RECORD_VALUES_OF: release, RELEASE_CHECKOUT: checkout = '.' } = process.env;

const HISTORIES = 60;

/** The modules of core that the recording needs. Release 0.5 moved those of the log into a folder. */
const MODULES = [
  ...['index.js', 'replication/replica.js', 'replication/batch.js', 'replication/entry.js'],
  ...['replication/log/batch-encoding.js', 'replication/log/entry.js'],
].map((path) => join(resolve(checkout), 'packages/core/dist', path));

/** Format 6 came with versions, `entries()`, and commands that may throw. */
const anyHistory = (format: number): fc.Arbitrary<History> => {
  const command = anyCommand.map(({ steps, throws }) => ({ steps, throws: throws && format >= 6 }));
  return fc.record({
    kinds: anyKinds,
    filler: fc.constantFrom(0, 0, 150),
    isEntries: fc.nat(3).map((n) => n === 0 && format >= 6),
    slots: fc.array(fc.array(command, { minLength: 1, maxLength: 3 }), { minLength: 4, maxLength: 8 }),
    migratesAfter: fc.nat(9).map((n) => (n < 4 && format >= 6 ? n : undefined)),
    snapshotAt: fc.integer({ min: 1, max: 6 }),
  });
};

test.runIf(release !== undefined)('records the results of random programs in a release', async () => {
  const modules = await Promise.all(MODULES.filter(existsSync).map((path) => import(pathToFileURL(path).href)));
  const build: Build & { readonly NEWEST_FORMAT?: number } = Object.assign({}, ...modules);
  const format = build.NEWEST_FORMAT ?? 1;
  const record = (history: History): Recording => {
    const log = logOf(build, history, format);
    const writer = driverOf(build, history);
    for (const entry of log.entries.slice(0, history.snapshotAt)) writer.execute(entry);
    const snapshot = writer.snapshot().map(base64);
    const fromSnapshot = observe(restored(build, history, snapshot), log);
    return { history, format, fromStart: observe(driverOf(build, history), log), snapshot, fromSnapshot };
  };
  const recordings: Recording[] = [];
  for (const history of await fc.sample(fc.noBias(anyHistory(format)), { seed: format, numRuns: 2 * HISTORIES })) {
    try {
      if (recordings.length < HISTORIES) recordings.push(record(history));
    } catch (error) {
      // Before format 7, snapshots could not hold a value that contains itself, or a Map with objects as keys.
      if (format >= 7 || !/Maximum call stack|Invalid property type/.test(String(error))) throw error;
    }
  }
  expect(new Set(recordings.map(({ fromStart }) => fromStart.value)).size).toBe(HISTORIES);
  writeFileSync(new URL(`values-${release}.json.gz`, import.meta.url), gzipSync(JSON.stringify(recordings)));
});
