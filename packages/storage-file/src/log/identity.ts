import { StorageError } from '@synod/core';
import { crc32 } from '@synod/core/internal';
import type { Disk, DiskFile, StorageIdentity } from '@synod/core/storage';
import type { SpaceAllocator } from './disk-space-budget.js';
import { checkOwner, corruptIdentityError, pathOf, unknownFormatError } from './errors.js';
import { IDENTITY_FILE, writeAtomically } from './log-files.js';
import { type Steps, wait } from './observable-coroutines.js';

/**
 * The current storage format. It is recorded in the identity file, which names the directory's owner in three human-readable lines:
 *
 *     synod storage, format 2
 *     {"cluster":"shop","node":"a","generation":"5b0e…"}
 *     crc32 0badf00d
 *
 * The file is written last during the first `open`, so its presence implies that the other files exist. Format 1 data has no `CONTENTS`.
 * `open` creates it, and then rewrites the identity file.
 */
const FORMAT = 2;

const LAYOUT = /^(synod storage, format (\d+)\n(.*)\n)crc32 ([0-9a-f]{8})\n$/;
const utf8 = new TextEncoder();
const text = new TextDecoder();

const hex = (checksum: number): string => checksum.toString(16).padStart(8, '0');

export function* writeIdentity(
  disk: Disk,
  { cluster, node }: StorageIdentity,
  generation: string,
  spaceAllocator?: SpaceAllocator,
): Steps<void> {
  const lines = `synod storage, format ${FORMAT}\n${JSON.stringify({ cluster, node, generation })}\n`;
  yield* writeAtomically(disk, IDENTITY_FILE, utf8.encode(`${lines}crc32 ${hex(crc32(utf8.encode(lines)))}\n`), spaceAllocator);
}

interface StoredIdentity {
  readonly generation: string;
  readonly isOldFormat: boolean;
}

/** Reads the identity file and verifies that the data belongs to this node. `label` names the directory in messages. */
export function* readIdentity(file: DiskFile, expected: StorageIdentity, label: string): Steps<StoredIdentity> {
  const bytes = yield* wait(file.read(0, file.size));
  const [, lines, format, body, checksum] = LAYOUT.exec(text.decode(bytes)) ?? [];
  if (hex(crc32(utf8.encode(lines))) !== checksum) {
    throw corruptIdentityError(label, `${pathOf(label, IDENTITY_FILE)} is damaged`);
  }
  if (Number(format) > FORMAT) throw unknownFormatError(label, format, FORMAT);
  const found = JSON.parse(body as string) as { cluster: string; node: string; generation: string };
  checkOwner(label, found, expected);
  return { generation: found.generation, isOldFormat: Number(format) < FORMAT };
}

/** Creates the error for a directory that has data but no identity file. */
export const missingIdentityError = (label: string, what: string): StorageError =>
  corruptIdentityError(label, `there is ${what}, but no ${pathOf(label, IDENTITY_FILE)}`);

export function* lockDirectory(disk: Disk, label: string, identity: StorageIdentity): Steps<void> {
  if (yield* wait(disk.lock((error) => identity.fail?.(error)))) return;
  throw new StorageError(
    'STORAGE_LOCKED',
    `${label} is in use by another process, running or suspended, or by another node in this process. Stop that process or node, or give this node a directory of its own`,
  );
}
