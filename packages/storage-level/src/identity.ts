import type { StorageIdentity } from '@synod/core/storage';
import { checkOwner, unknownFormatError } from '@synod/storage-file/internal';
import { corruptIdentityError } from './errors.js';
import { type Database, DURABLE, FORMAT, IDENTITY, POSITION, type Put, put, sealJson, unsealJson } from './key-layout.js';

/** The identity record as stored in the database. */
export interface IdentityRecord {
  readonly format: number;
  readonly cluster: string;
  readonly node: string;
  readonly generation: string;
}

export interface VerifiedIdentity {
  readonly generation: string;
  /** True if the data is in storage format 1, which lacks the separate file that records how far the log was acknowledged. */
  readonly isOldFormat: boolean;
}

const write = async (db: Database, identityRecord: IdentityRecord, ...others: readonly Put[]): Promise<void> => {
  await db.batch([put(IDENTITY, sealJson(IDENTITY, identityRecord)), ...others], DURABLE);
  // Flush the identity record from LevelDB's log into a table file, because corruption at the end of that log would drop it silently.
  await db.compactRange(IDENTITY, POSITION);
};

/** Marks the data as being in the newest storage format. */
export const upgrade = (db: Database, { cluster, node }: StorageIdentity, generation: string): Promise<void> =>
  write(db, { format: FORMAT, cluster, node, generation });

/**
 * Verifies that the database belongs to this node, and returns the unique id of its data (the generation). A new database is claimed for
 * this node, initially in storage format 1.
 */
export const identify = async (
  db: Database,
  { cluster, node, newGeneration }: StorageIdentity,
  directory: string,
): Promise<VerifiedIdentity> => {
  const bytes = await db.get(IDENTITY);
  if (bytes === undefined) {
    const [first] = await db.keys({ limit: 1 }).all();
    if (first !== undefined) throw corruptIdentityError(directory, `there is ${first}, but no ${IDENTITY}`);
    await write(db, { format: 1, cluster, node, generation: newGeneration }, put(POSITION, sealJson(POSITION, 0)));
    return { generation: newGeneration, isOldFormat: true };
  }
  const found = unsealJson<IdentityRecord>(IDENTITY, bytes);
  if (found === undefined) throw corruptIdentityError(directory, `${IDENTITY} is damaged`);
  if (found.format > FORMAT) throw unknownFormatError(directory, found.format, FORMAT);
  checkOwner(directory, found, { cluster, node });
  return { generation: found.generation, isOldFormat: found.format < FORMAT };
};
