import { createReadStream, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { backupCopy } from '@synod/core';
import type { SalvageReport } from '@synod/core/consensus';
import type { DataCopy } from '@synod/core/storage';
import { fileCopy } from '@synod/storage-file';
import { levelCopy } from '@synod/storage-level';

/** True if the path is a backup file, not a node's data directory. */
export const isBackup = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Opens a backup or a node's data directory, detecting which storage wrote it. */
export const openDataCopy = (path: string): DataCopy => {
  if (isBackup(path)) return backupCopy(path, () => createReadStream(path));
  return existsSync(join(path, 'CURRENT')) ? levelCopy({ directory: path }) : fileCopy({ directory: path });
};

/**
 * Describes for the operator how complete the data recovered from a backup or data directory is, one fact per line. `source` names where
 * the data came from.
 */
export const completenessText = ({ next, time, unproven, missing, leftOut }: SalvageReport, source: string): readonly string[] => [
  next === 0
    ? `nothing is in ${source}`
    : `the state after ${next} entries of the log; the last was written at ${new Date(time).toISOString()}, ${ageText(Date.now() - time)} ago`,
  ...(unproven > 0
    ? [
        `${unproven === 1 ? 'the last entry is' : `the last ${unproven} entries are`} in it, but ${source} do not show that a majority had ${unproven === 1 ? 'it' : 'them'}: the client that sent ${unproven === 1 ? 'it' : 'them'} may not have received OK`,
      ]
    : []),
  ...(missing > 0 ? [`MISSING: the next ${missing} entries were acknowledged, and are not in ${source}`] : []),
  ...(leftOut > 0
    ? [`left out: ${leftOut} later entries, because ${source} cannot show whether, or in which order, they were executed`]
    : []),
];

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
] as const;

const ageText = (age: number): string => {
  const [unit, length] = UNITS.find(([, length]) => age >= length) ?? UNITS[3];
  const count = Math.max(0, Math.floor(age / length));
  return `${count} ${unit}${count === 1 ? '' : 's'}`;
};
