import type { Disk } from '@synod/core/storage';
import { allocateOrFail, type DiskSpaceBudget, type SpaceAllocator } from './disk-space-budget.js';
import { type Steps, wait } from './observable-coroutines.js';

/** Name of the file that identifies the cluster and node that own the storage. */
export const IDENTITY_FILE = 'IDENTITY';
/** Name of the manifest file, which lists the other data that the storage must contain. */
export const MANIFEST_FILE = 'CONTENTS';
/** Name suffix of a file that is being written. Finding one on startup means that the write was interrupted. */
export const TEMPORARY_SUFFIX = '.tmp';

interface NumberedFiles {
  readonly name: (number: number) => string;
  /** Returns the numbers of the matching files among `names`, in ascending order. */
  readonly numbers: (names: readonly string[]) => number[];
}

const numbered = (kind: string): NumberedFiles => {
  const pattern = new RegExp(`^${kind}-(\\d{10})$`);
  return {
    name: (number) => `${kind}-${String(number).padStart(10, '0')}`,
    numbers: (names) =>
      names
        .map((name) => Number(pattern.exec(name)?.[1]))
        .filter((number) => number > 0)
        .sort((a, b) => a - b),
  };
};

export const segmentFiles = numbered('segment');
export const checkpointFiles = numbered('checkpoint');

/** Removes the temporary files that a stopped process left. Files that do not belong to this storage are kept. */
export function* removeTemporary(disk: Disk, names: readonly string[], take: SpaceAllocator = allocateOrFail): Steps<void> {
  for (const name of names) {
    if (!name.endsWith(TEMPORARY_SUFFIX)) continue;
    const finalName = name.slice(0, -TEMPORARY_SUFFIX.length);
    const ours =
      finalName === IDENTITY_FILE ||
      finalName === MANIFEST_FILE ||
      [segmentFiles, checkpointFiles].some(({ numbers }) => numbers([finalName]).length > 0);
    if (ours) yield* take(() => disk.remove(name));
  }
}

/** Atomically replaces the file `name` with `bytes`: after a crash, either the old or the new file exists. */
export function* writeAtomically(disk: Disk, name: string, bytes: Uint8Array, take: SpaceAllocator = allocateOrFail): Steps<void> {
  const draft = yield* take(() => disk.open(name + TEMPORARY_SUFFIX, 'create'));
  try {
    yield* take(() => draft.writeDurably(0, bytes));
  } finally {
    yield* wait(draft.close());
  }
  yield* take(() => disk.rename(name + TEMPORARY_SUFFIX, name));
  yield* take(() => disk.syncDirectory());
}

/** Removes the temporary file for `name`, if there is one, to free its space. */
export function* removeTemporaryFor({ disk, take }: Pick<DiskSpaceBudget, 'disk' | 'take'>, name: string): Steps<void> {
  if ((yield* take(() => disk.list())).includes(name + TEMPORARY_SUFFIX)) yield* take(() => disk.remove(name + TEMPORARY_SUFFIX));
}

export function* readWholeFile(disk: Disk, name: string): Steps<Uint8Array> {
  const file = yield* wait(disk.open(name, 'existing'));
  try {
    return yield* wait(file.read(0, file.size));
  } finally {
    yield* wait(file.close());
  }
}
