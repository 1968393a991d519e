import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SeededRandom } from '@synod/core/simulation';
import { byTier, FIRST_SEED } from '../support/tier.js';
import { type DiskImage, FileSystemModel, type Guarantees, type Survives } from './file-system-model.js';
import { type Moment, replay } from './replay.js';
import type { TraceEvent } from './strace.js';
import type { Workload } from './workload.js';

/** A broken promise of the product, as opposed to an error in the test. */
export class DurabilityViolation extends Error {}

const RANDOM_FAILURES_PER_MOMENT = byTier(1, 8);
/** The fraction of syncs during which the power fails in a sampled workload. */
const SAMPLED_SYNCS_PER_MILLE = byTier(150, 1000);
/** Recovery syncs many files, which costs nothing in memory. A container's `/dev/shm` may be too small for the storages' reserves. */
const IMAGE_PARENT =
  existsSync('/dev/shm') && statfsSync('/dev/shm').bavail * statfsSync('/dev/shm').bsize > 2 ** 30 ? '/dev/shm' : tmpdir();

type Failure = readonly [description: string, survives: Survives];

/** The recovered state for each workload and disk image. Many power failures leave the same image. */
const recoveries = new Map<Workload, Map<string, Promise<unknown>>>();

/**
 * Replays the trace of a workload that ran in `root`. At each sync and each acknowledgment, rebuilds the disks that a power failure could
 * leave, and recovers from them. Rejects with `DurabilityViolation`, or resolves to the number of distinct disks.
 */
export const checkTrace = async (
  workload: Workload,
  trace: readonly TraceEvent[],
  root: string,
  guarantees: Guarantees,
): Promise<number> => {
  checkModelMatchesDisk(trace, root, guarantees);
  const model = new FileSystemModel(guarantees);
  const random = new SeededRandom(FIRST_SEED);
  const acknowledged: unknown[] = [];
  const digests = new Set<string>();
  const recovered = recoveries.get(workload) ?? new Map<string, Promise<unknown>>();
  recoveries.set(workload, recovered);
  for (const moment of replay(trace, root, model)) {
    const acknowledgment = 'acknowledgment' in moment ? moment.acknowledgment : undefined;
    if (acknowledgment !== undefined) acknowledged.push(acknowledgment);
    let context = 'the order of system calls is wrong';
    try {
      workload.checkOrder?.(model, acknowledgment);
      for (const [description, survives] of failuresAt(moment, model, random, workload.isSampled === true)) {
        context = `the power fails and ${description}`;
        const image = model.afterPowerFailure(survives);
        const digest = digestOf(image);
        digests.add(digest);
        if (!recovered.has(digest)) recovered.set(digest, recover(workload, image));
        workload.check(await recovered.get(digest), acknowledged);
      }
    } catch (cause) {
      const details = [`Last acknowledgment: ${JSON.stringify(acknowledged.at(-1))}`, `Unsynced: ${model.unsynced.join(', ')}`];
      throw new DurabilityViolation([`${moment.kind}, ${context}: ${(cause as Error).message}`, ...details].join('\n'), { cause });
    }
  }
  if (acknowledged.length === 0) throw new Error('the trace contains no acknowledgment');
  return digests.size;
};

function* failuresAt({ kind }: Moment, model: FileSystemModel, random: SeededRandom, isSampled: boolean): Generator<Failure> {
  if (kind === 'after a change') return;
  const nothing: Failure = ['nothing unsynced survives', () => false];
  const someParts: Failure = ['random parts survive', () => random.chance(500)];
  if (isSampled) {
    if (kind !== 'before a sync completes') yield nothing;
    else if (random.chance(SAMPLED_SYNCS_PER_MILLE)) yield someParts;
    return;
  }
  yield nothing;
  for (const item of model.unsynced) {
    yield [`only "${item}" survives`, (other) => other === item];
    yield [`only "${item}" is lost`, (other) => other !== item];
  }
  for (let i = 0; i < RANDOM_FAILURES_PER_MOMENT; i++) yield someParts;
}

const digestOf = (image: DiskImage): string => {
  const hash = createHash('sha1');
  for (const [path, bytes] of image) hash.update(`${path} ${bytes?.length}\n`).update(bytes ?? '');
  return hash.digest('base64');
};

const recover = async (workload: Workload, image: DiskImage): Promise<unknown> => {
  const directory = mkdtempSync(join(IMAGE_PARENT, 'synod-disk-'));
  try {
    for (const [path, bytes] of image) {
      if (bytes === undefined) mkdirSync(join(directory, path));
      else writeFileSync(join(directory, path), bytes);
    }
    return await workload.recover(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};

/** Throws unless the replayed trace yields the files that the program left. This detects writes through calls that are not modelled. */
const checkModelMatchesDisk = (trace: readonly TraceEvent[], root: string, guarantees: Guarantees): void => {
  const model = new FileSystemModel(guarantees);
  for (const _ of replay(trace, root, model));
  const { files } = model;
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) => statSync(join(root, path)).isFile());
  for (const path of new Set([...paths, ...files.keys()])) {
    // SQLite's WAL index and LMDB's table of readers are written through memory maps, and rebuilt after a restart.
    if (path.endsWith('-shm') || path.endsWith('.lmdb-lock')) continue;
    const file = files.get(path);
    if (!file || !readFileSync(join(root, path)).equals(file.read(0, file.size)))
      throw new Error(`the model of ${path} differs from the file`);
  }
};
