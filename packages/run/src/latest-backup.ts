import { createReadStream } from 'node:fs';
import { StorageError } from '@synod/core';
import { areOfSameCluster, type BackupExtent, backupExtentOf } from '@synod/core/internal';
import { ConfigError } from './settings/config-error.js';

interface Candidate extends BackupExtent {
  readonly file: string;
}

/**
 * Returns the latest backup by the files' contents, since copying changes their names and modification times. It may return a damaged file,
 * so that the restore fails instead of silently using older data. Throws `ConfigError` if the files come from several clusters.
 */
export const latestBackup = async (files: readonly [string, ...string[]]): Promise<string> => {
  if (files.length === 1) return files[0];
  const candidates = (await Array.fromAsync(files, read)).sort((a, b) => b.time - a.time || b.file.localeCompare(a.file));
  // The cluster's id is at the end of a file, so a damaged one is judged by the name.
  const mayShareCluster = (one: Candidate, other: Candidate): boolean =>
    (one.damage ?? other.damage) ? one.cluster === other.cluster : areOfSameCluster(one, other);
  const perCluster: Candidate[] = [];
  for (const one of candidates.toSorted((a, b) => Number(a.damage !== undefined) - Number(b.damage !== undefined)))
    if (!perCluster.some((other) => mayShareCluster(one, other))) perCluster.push(one);
  if (perCluster.length > 1) {
    const choices = perCluster.map(({ file, cluster, time }) => `${file} (cluster "${cluster}", ${new Date(time).toISOString()})`);
    throw new ConfigError(
      `SYNOD_RESTORE: found backups of ${perCluster.length} different clusters. Name the file to restore. The newest of each cluster are ${choices.join(', ')}`,
    );
  }
  // Within a cluster, the position in the log outweighs the time, because a node's clock may be wrong.
  return (candidates.find((one) => !candidates.some((other) => isAhead(other, one))) ?? candidates[0])?.file ?? files[0];
};

const isAhead = (one: Candidate, other: Candidate): boolean => {
  const leads = [...one.nextSlots].map(([group, next]) => next - (other.nextSlots.get(group) ?? next));
  return (one.damage ?? other.damage) === undefined && leads.some((lead) => lead > 0) && leads.every((lead) => lead >= 0);
};

/** Throws `ConfigError` if not even the header is readable, since the file may be the latest backup. */
const read = async (file: string): Promise<Candidate> => {
  try {
    return { file, ...(await backupExtentOf(file, createReadStream(file))) };
  } catch (error) {
    if (!(error instanceof StorageError) || error.code === 'BACKUP_VERSION') throw error;
    throw new ConfigError(
      `SYNOD_RESTORE: ${error.message}. It may be the latest backup, so name the file to restore, or move this one away`,
    );
  }
};
