import { statfsSync } from 'node:fs';
import { blockBytes } from '@synod/core/internal';
import type { Database } from '../database.js';
import { sqliteError } from '../result-codes.js';

/** Runs VACUUM. This commits first, so call it before the first command of a slot. It may run again after a crash, which is harmless. */
export const vacuum = (db: Database): void => {
  db.endTransaction();
  db.connection.exec('VACUUM');
};

/** Throws if VACUUM would lack space. It builds the same temporary copy but discards it, because VACUUM itself may renumber rows. */
export const checkSpaceForVacuum = (db: Database): void => {
  db.endTransaction();
  db.connection.exec("VACUUM INTO ''");
  if (db.path === undefined) return;
  const stats = statfsSync(db.path);
  const freeBytes = stats.bavail * blockBytes(stats);
  const walBytes = db.bytes - (db.connection.pragma('freelist_count', { simple: true }) as number) * db.pageBytes;
  if (walBytes > freeBytes)
    throw sqliteError('FULL', `VACUUM needs ${walBytes} bytes next to the database, and the disk has ${freeBytes}. Free up space`);
};
