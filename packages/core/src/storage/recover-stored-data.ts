import { ChecksumFormat, hasMark } from './checksum-format.js';
import type { Recovered } from './storage.js';
import type { StoredData, StoredRecord } from './storage-driver.js';
import { badLoadResult, checkedBytes, damagedStore, type LoadedCheckpoint, PLAIN_FORMAT, type StoreFormat } from './store-format.js';

/** The content of a driver's store. */
export interface RecoveredStore extends Omit<Recovered, 'generation'> {
  /** Undefined if the store is empty. */
  readonly format: StoreFormat | undefined;
}

/**
 * Detects the format of a driver's data, and verifies all of it, including the records that a checkpoint covers: a damaged position or
 * role could make a record look covered. Throws `StorageError`, whose message calls the store `label`.
 */
export const recoverStoredData = (data: StoredData, label: string): RecoveredStore => {
  // The driver's iterables may be readable only once.
  const checkpoints = Array.from(data.checkpoints, ({ role, covers, chunks }) => ({
    role,
    covers,
    chunks: Array.from(chunks, checkedBytes),
  }));
  const records = [...data.records];
  if (checkpoints.length === 0 && records.length === 0) return { format: undefined, position: 0, roles: new Map() };
  const isMarked = records.some(({ bytes }) => hasMark(bytes)) || checkpoints.some(({ chunks }) => hasMark(chunks[0]));
  const format = isMarked ? new ChecksumFormat() : PLAIN_FORMAT;
  for (const { position } of records) if (typeof position !== 'number') throw badPosition('position', position);
  return {
    format,
    ...groupByRole(
      checkpoints.map((checkpoint) => format.decodeCheckpoint(checkpoint, label)),
      records.map((record) => format.decodeRecord(record, label)),
      label,
    ),
  };
};

/**
 * Groups the data by role, and derives the next position from it. A record is deleted only under a checkpoint that covers it, so the log
 * ends at the highest `covers`, or at the last of the consecutive records from there on. Throws `StorageError` if those have a gap.
 */
const groupByRole = (checkpoints: readonly LoadedCheckpoint[], records: StoredRecord[], label: string): Omit<Recovered, 'generation'> => {
  const roles = new Map<string, { readonly checkpoint?: readonly Uint8Array[]; readonly records: Uint8Array[] }>();
  const covered = new Map<string, number>();
  let next = 0;
  for (const { role, covers, chunks } of checkpoints) {
    checkPosition('covers', covers);
    if (roles.has(role)) throw badLoadResult(`two checkpoints of ${role}. Return only the newest`);
    roles.set(role, { checkpoint: chunks, records: [] });
    covered.set(role, covers);
    next = Math.max(next, covers);
  }
  let previous = -1;
  for (const { position, role, bytes } of records.sort((a, b) => a.position - b.position)) {
    checkPosition('position', position);
    if (position === previous) throw damagedStore(label, `two records at position ${position}`);
    if (position > next) throw damagedStore(label, `a record at position ${position}, but none at ${next}`);
    previous = position;
    if (position === next) next++;
    if (position < (covered.get(role) ?? 0)) continue;
    if (!roles.has(role)) roles.set(role, { records: [] });
    roles.get(role)?.records.push(checkedBytes(bytes));
  }
  return { position: next, roles };
};

const checkPosition = (name: string, value: number): void => {
  if (!Number.isSafeInteger(value) || value < 0) throw badPosition(name, value);
};

const badPosition = (name: string, value: unknown): Error =>
  badLoadResult(`the ${typeof value} ${String(value)} as "${name}". Return the number that was stored`);
