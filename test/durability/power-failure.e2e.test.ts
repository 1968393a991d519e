// Durability at the system-call boundary. `kill -9` cannot reveal a missing sync, because the page cache survives it. These tests run the
// product under strace, model the page cache from the trace, and recover from the disks that a power failure would leave.
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { bundleProgram } from './bundle-program.js';
import { checkTrace, DurabilityViolation } from './check-trace.js';
import { GUARANTEES } from './file-system-model.js';
import { traceNode } from './strace.js';
import { SYNC_SITES } from './sync-sites.js';
import { WORKLOADS, type WorkloadName } from './workloads/index.js';

type System = keyof typeof GUARANTEES;

const ALL: readonly System[] = ['POSIX', 'macOS', 'Windows'];

/** Each workload runs on every system for which the product has a different code path. */
const SYSTEMS: Readonly<Partial<Record<WorkloadName, readonly System[]>>> = {
  'the file storage': ALL,
  'the file storage after killed processes': ALL,
  'a disk without its lock': ALL,
  'the LevelDB storage': ['ext4'],
  'a damaged log of LevelDB': ['ext4'],
  'an SQLite database that a snapshot replaces': ['POSIX', 'Windows'],
  'a node on LevelDB': ['ext4'],
  'a node with SQLite': ALL,
  'a node whose state machine has a directory': ['POSIX', 'Windows'],
};

// strace exists only on Linux.
describe.runIf(process.platform === 'linux')('a power failure', () => {
  let scratch: string;
  let program: string;

  beforeAll(async () => {
    scratch = realpathSync(mkdtempSync(join(tmpdir(), 'synod-durability-')));
    program = await bundleProgram(scratch);
  });

  afterAll(() => rmSync(scratch, { recursive: true, force: true }));

  const runAndCheck = async (name: WorkloadName, system: System, omittedSync = ''): Promise<number> => {
    const run = mkdtempSync(join(scratch, 'run-'));
    const root = join(run, 'disk');
    mkdirSync(root);
    const env = { FORCED_PLATFORM: GUARANTEES[system].platform, OMITTED_SYNC: omittedSync };
    return checkTrace(WORKLOADS[name], await traceNode([program, name, root], env, join(run, 'trace')), root, GUARANTEES[system]);
  };

  const cases = (Object.keys(WORKLOADS) as WorkloadName[]).flatMap((name) =>
    (SYSTEMS[name] ?? (['POSIX'] as const)).map((system) => [name, system] as const),
  );

  test.each(cases)('loses nothing that was acknowledged in %s (%s)', async (name, system) => {
    expect(await runAndCheck(name, system), 'the number of distinct disks').toBeGreaterThan(1);
  });

  test.each(Object.entries(SYNC_SITES))('breaks a check without %s', async (name, { workload, system }) => {
    await expect(runAndCheck(workload, system, name)).rejects.toBeInstanceOf(DurabilityViolation);
  });
});
