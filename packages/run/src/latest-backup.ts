import { createReadStream } from 'node:fs';
import { StorageError } from '@synod/core';
import { backupChunks } from '@synod/core/internal';
import { ConfigError } from './settings/config-error.js';

interface Candidate {
  readonly file: string;
  readonly cluster: string;
  readonly time: number;
  /** Empty if the file is damaged, or its cluster had no id. */
  readonly clusterIds: readonly string[];
  readonly nextSlots: ReadonlyMap<string, number>;
}

/**
 * Returns the latest backup by the files' contents, since copying changes their names and modification times. It may return a damaged file,
 * so that the restore fails instead of silently using older data. Throws `ConfigError` if the choice is ambiguous.
 */
export const latestBackup = async (files: readonly [string, ...string[]]): Promise<string> => {
  if (files.length === 1) return files[0];
  const headers = (await readAll(files, 'header')).sort((a, b) => b.time - a.time || b.file.localeCompare(a.file));
  const namesakes = headers.filter(({ cluster }) => cluster === headers[0]?.cluster).map(({ file }) => file);
  // The cluster's id is at the end of a file.
  const candidates = await readAll(namesakes, 'whole');
  const identified = candidates.filter(({ clusterIds }) => clusterIds.length > 0);
  const perCluster = identified.filter((one, i) => !identified.slice(0, i).some((other) => isSameCluster(one, other)));
  if (perCluster.length > 1) {
    const choices = perCluster.map(({ file, time }) => `${file} (${new Date(time).toISOString()})`).join(', ');
    throw new ConfigError(
      `SYNOD_RESTORE: found backups of ${perCluster.length} different clusters named "${perCluster[0]?.cluster}", as after a loss of all data. Name the file to restore. The newest of each cluster are ${choices}`,
    );
  }
  // Within a cluster, the position in the log outweighs the time, because a node's clock may be wrong.
  return (candidates.find((one) => !candidates.some((other) => isAhead(other, one))) ?? candidates[0])?.file ?? files[0];
};

const isSameCluster = (one: Candidate, other: Candidate): boolean => one.clusterIds.some((id) => other.clusterIds.includes(id));

const isAhead = (one: Candidate, other: Candidate): boolean => {
  const leads = [...one.nextSlots].map(([group, next]) => next - (other.nextSlots.get(group) ?? next));
  return isSameCluster(one, other) && leads.some((lead) => lead > 0) && leads.every((lead) => lead >= 0);
};

const readAll = async (files: readonly string[], extent: 'header' | 'whole'): Promise<Candidate[]> => {
  const candidates: Candidate[] = [];
  for (const file of files) candidates.push(await read(file, extent));
  return candidates;
};

/** Throws `ConfigError` if not even the header is readable, since the file may be the latest backup. */
const read = async (file: string, extent: 'header' | 'whole'): Promise<Candidate> => {
  let header: Candidate | undefined;
  const stream = createReadStream(file);
  const pieces = backupChunks(file, stream, ({ cluster, time }) => {
    header ??= { file, cluster, time, clusterIds: [], nextSlots: new Map() };
  });
  try {
    for (;;) {
      const { done, value } = await pieces.next();
      if (done) return { ...header!, ...value };
      if (extent === 'header' && header !== undefined) return header;
    }
  } catch (error) {
    if (!(error instanceof StorageError) || error.code === 'BACKUP_VERSION') throw error;
    if (header !== undefined) return header;
    throw new ConfigError(
      `SYNOD_RESTORE: ${error.message}. It may be the latest backup, so name the file to restore, or move this one away`,
    );
  } finally {
    stream.destroy();
  }
};
