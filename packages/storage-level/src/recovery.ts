import type { RecoveredRole } from '@synod/core/storage';
import { type Progress, progressOf } from './ack-watermark.js';
import { corruptCheckpointError, corruptLogError } from './errors.js';
import {
  type CheckpointHead,
  chunkKey,
  type Database,
  numberOf,
  POSITION,
  prefixRange,
  recordsBelow,
  roleOf,
  unseal,
  unsealJson,
  unsealRecord,
} from './key-layout.js';

export interface RecoveredState {
  readonly roles: ReadonlyMap<string, RecoveredRole>;
  /** Size in bytes of each role's checkpoint. */
  readonly sizes: ReadonlyMap<string, number>;
  position: number;
  /** Total number of records that each role has ever appended. */
  readonly counts: Map<string, number>;
  /** The active checkpoint of each role. */
  readonly heads: Map<string, CheckpointHead>;
  /** The next checkpoint number. No stored chunk has this number or a higher one. */
  nextNumber: number;
}

const UNCACHED = { fillCache: false } as const;

/**
 * Reads and verifies the whole database, because LevelDB does not report all corruption. On a bad checksum in its log, it silently drops
 * the remainder of the block or of the log, and it does not verify the checksums of its tables. So each record stores how many records its
 * role appended before it, and `position` is the total for all roles. If these do not add up, acknowledged data is missing.
 *
 * `check` throws if the storage has been closed in the meantime, since recovery may take a long time.
 */
export const recover = async (db: Database, directory: string, acknowledged: Progress, check: () => void): Promise<RecoveredState> => {
  const position = unsealJson<number>(POSITION, await db.get(POSITION, UNCACHED));
  if (position === undefined) throw corruptLogError(directory, `${POSITION} is missing or wrong`);
  if (position < acknowledged.position)
    throw corruptLogError(directory, `${acknowledged.position} records were acknowledged, and it ends after ${position}`);
  const roles = new Map<string, { checkpoint?: Uint8Array[]; records: Uint8Array[] }>();
  const sizes = new Map<string, number>();
  const heads = new Map<string, CheckpointHead>();
  const counts = new Map<string, number>();
  for await (const [key, value] of db.iterator({ ...prefixRange('checkpoint'), ...UNCACHED })) {
    check();
    const head = unsealJson<CheckpointHead>(key, value);
    if (head === undefined) throw corruptCheckpointError(directory, key);
    const role = roleOf(key);
    heads.set(role, head);
    counts.set(role, head.records);
    const checkpoint = await readChunks(db, head, directory);
    sizes.set(
      role,
      checkpoint.reduce((sum, { length }) => sum + length, 0),
    );
    roles.set(role, { checkpoint, records: [] });
  }
  for await (const [key, value] of db.iterator({ ...prefixRange('record'), ...UNCACHED })) {
    check();
    const role = roleOf(key);
    // Skip records that a checkpoint covers but a crash left undeleted.
    if (numberOf(key) < (heads.get(role)?.covers ?? 0)) continue;
    const found = unsealRecord(key, value);
    if (found === undefined) throw corruptLogError(directory, `${key} is not what was written`);
    const count = counts.get(role) ?? 0;
    if (found.count !== count)
      throw corruptLogError(directory, `before ${key} there were ${found.count} records of its role, and ${count} are left`);
    counts.set(role, count + 1);
    const recovered = roles.get(role);
    if (recovered) recovered.records.push(found.record);
    else roles.set(role, { records: [found.record] });
  }
  const all = [...counts.values()].reduce((sum, count) => sum + count, 0);
  if (all !== position) throw corruptLogError(directory, `there were ${position} records, and ${all} are left`);
  if (progressOf({ position, heads }).checkpoints < (acknowledged.checkpoints ?? 0))
    throw corruptLogError(directory, 'an acknowledged checkpoint is missing');
  return { position, roles, sizes, counts, heads, nextNumber: await deleteLeftovers(db, heads) };
};

const readChunks = async (db: Database, { number, pieces: length }: CheckpointHead, directory: string): Promise<Uint8Array[]> => {
  const pieces: Uint8Array[] = [];
  for await (const [key, value] of db.iterator({ gte: chunkKey(number, 0), lt: chunkKey(number, length), ...UNCACHED })) {
    const chunk = unseal(key, value);
    if (chunk === undefined || key !== chunkKey(number, pieces.length)) throw corruptCheckpointError(directory, key);
    pieces.push(chunk);
  }
  if (pieces.length !== length) throw corruptCheckpointError(directory, chunkKey(number, pieces.length));
  return pieces;
};

/**
 * Deletes leftovers of a crash: records covered by a checkpoint, and chunks of superseded or never activated checkpoints. Returns the next
 * checkpoint number.
 */
const deleteLeftovers = async (db: Database, heads: ReadonlyMap<string, CheckpointHead>): Promise<number> => {
  for (const [role, { covers }] of heads) await db.clear(recordsBelow(role, covers));
  const [last] = await db.keys({ ...prefixRange('piece'), reverse: true, limit: 1 }).all();
  const nextNumber = last === undefined ? 0 : numberOf(last, 1) + 1;
  let from = 0;
  for (const number of [...heads.values()].map(({ number }) => number).sort((a, b) => a - b)) {
    await db.clear({ gte: chunkKey(from, 0), lt: chunkKey(number, 0) });
    from = number + 1;
  }
  await db.clear({ gte: chunkKey(from, 0), lt: chunkKey(nextNumber, 0) });
  return Math.max(nextNumber, from);
};
