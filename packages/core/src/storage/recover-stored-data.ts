import { StorageError } from '../errors.js';
import type { Recovered } from './storage.js';
import type { StoredData } from './storage-driver.js';

/**
 * Groups a driver's data by role, and derives the next position from it. A record is deleted only under a checkpoint that covers it, so the
 * log ends at the highest `covers`, or at the last of the consecutive records from there on. Throws `StorageError` if those have a gap.
 */
export const recoverStoredData = ({ checkpoints, records }: StoredData): Omit<Recovered, 'generation'> => {
  const roles = new Map<string, { readonly checkpoint?: Uint8Array[]; readonly records: Uint8Array[] }>();
  const covered = new Map<string, number>();
  let next = 0;
  for (const { role, covers, chunks } of checkpoints) {
    checkPosition('covers', covers);
    if (roles.has(role)) throw badResult(`two checkpoints of ${role}. Return only the newest`);
    roles.set(role, { checkpoint: Array.from(chunks, checkedBytes), records: [] });
    covered.set(role, covers);
    next = Math.max(next, covers);
  }
  let previous = -1;
  for (const { position, role, bytes } of [...records].sort((a, b) => Number(a.position) - Number(b.position))) {
    checkPosition('position', position);
    if (position === previous) throw damaged(`two records at position ${position}`);
    if (position > next) throw damaged(`a record at position ${position}, but none at ${next}`);
    previous = position;
    if (position === next) next++;
    if (position < (covered.get(role) ?? 0)) continue;
    if (!roles.has(role)) roles.set(role, { records: [] });
    roles.get(role)?.records.push(checkedBytes(bytes));
  }
  return { position: next, roles };
};

const checkPosition = (name: string, value: number): void => {
  if (!Number.isSafeInteger(value) || value < 0)
    throw badResult(`the ${typeof value} ${String(value)} as "${name}". Return the number that was stored`);
};

const checkedBytes = (bytes: Uint8Array): Uint8Array => {
  if (!ArrayBuffer.isView(bytes)) throw badResult(`bytes of type ${typeof bytes}. Return a Uint8Array or a Buffer`);
  return bytes;
};

const badResult = (problem: string): StorageError => new StorageError('STORAGE_FAILED', `the storage driver's load returned ${problem}`);

const damaged = (problem: string): StorageError =>
  new StorageError('DAMAGED_LOG', `the storage has ${problem}. Restore it to exactly its last state, or replace the node`);
