import { readdir } from 'node:fs/promises';
import { StorageError } from '@synod/core';
import { MalformedError } from '@synod/core/consensus';
import { type AcceptorLogDump, readAcceptorLog } from '@synod/core/internal';
import type { RecoveredRole } from '@synod/core/storage';
import type { TracedEvent } from '@synod/core/tracing';
import { fileCopy } from '@synod/storage-file';
import { levelCopy } from '@synod/storage-level';
import { from, lastValueFrom } from 'rxjs';
import { failure, usageError } from '../../view/cli-error.js';

export interface RoleDataSummary {
  readonly group: string;
  readonly role: string;
  /** Size of the checkpoint in bytes, or undefined if there is none. */
  readonly checkpointBytes?: number;
  readonly records: number;
  readonly recordBytes: number;
  /** A summary of the stored Paxos log. Undefined unless this role is an acceptor in a log-based protocol. */
  readonly log?: Omit<AcceptorLogDump, 'events'>;
}

export interface NodeDataSummary {
  readonly directory: string;
  readonly cluster: string;
  readonly node: string;
  readonly generation: string;
  /** Total number of records ever written to the directory. */
  readonly position: number;
  readonly roles: readonly RoleDataSummary[];
  /** The records of the acceptors' stored Paxos logs, decoded as trace events, oldest first within each consensus group. */
  readonly events: readonly TracedEvent[];
}

/**
 * Reads a stopped node's data directory, in file or LevelDB storage, without modifying it. Throws `CliError`, which gives the file and
 * offset of any corruption.
 */
export const readNode = async (directory: string): Promise<NodeDataSummary> => {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR')
      throw usageError(`${directory} cannot be read: there is no such folder`, 'NO_DATA');
    throw failure(`${directory} cannot be read: ${error.message}`, 'NO_DATA');
  });
  const copy = names.includes('CURRENT') ? levelCopy({ directory }) : fileCopy({ directory });
  const data = await lastValueFrom(from(copy.read())).catch((error) => {
    throw error instanceof StorageError ? failure(error.message, error.code) : error;
  });
  const { cluster, node, generation, position } = data;
  const read = [...data.roles].map(([key, recovered]) => summarizeRole(key, node, recovered));
  return {
    directory: copy.label,
    cluster,
    node,
    generation,
    position,
    roles: read.map(({ role }) => role),
    events: read.flatMap(({ events }) => events),
  };
};

const summarizeRole = (
  key: string,
  node: string,
  recovered: RecoveredRole,
): { readonly role: RoleDataSummary; readonly events: readonly TracedEvent[] } => {
  const [group = '', role = ''] = key.split('/');
  const checkpoint = recovered.checkpoint && [...recovered.checkpoint];
  const records = [...recovered.records];
  const { events, ...log } = (role === 'acceptor' && logOf({ ...recovered, ...(checkpoint && { checkpoint }), records })) || {};
  return {
    role: {
      group,
      role,
      ...(checkpoint && { checkpointBytes: sizeOf(checkpoint) }),
      records: records.length,
      recordBytes: sizeOf(records),
      ...('promised' in log && { log: log as Omit<AcceptorLogDump, 'events'> }),
    },
    events: events === undefined ? [] : Array.from(events(), (event) => ({ ...event, at: 0, node, group, role })),
  };
};

/** Decodes an acceptor's log. Returns undefined if another protocol wrote the data. */
const logOf = (recovered: RecoveredRole): AcceptorLogDump | undefined => {
  try {
    return readAcceptorLog(recovered);
  } catch (error) {
    if (error instanceof MalformedError || error instanceof StorageError) return undefined;
    throw error;
  }
};

const sizeOf = (chunks: readonly Uint8Array[]): number => chunks.reduce((sum, { length }) => sum + length, 0);
