import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { backupCopy, colocated, MemoryNetwork, memoryTransport, type RunningNode, restoreNode, startNode } from '@synod/core';
import type { Workload } from '../workload.js';
import { files, listInSqlite } from './nodes.js';
import { rowsIn } from './sqlite-store.js';

const ITEMS = [1, 2, 3];
const RESTORED = { self: 'a', name: 'restored', cluster: colocated(['a']) };

const withNode = async <T>(name: string, directory: string, use: (node: RunningNode) => Promise<T>): Promise<T> => {
  const node = await startNode({ ...RESTORED, name }, memoryTransport(new MemoryNetwork()), files(directory), listInSqlite.part);
  try {
    return await use(node);
  } finally {
    await node.stop();
  }
};

/** Returns the backup of a database that was a file. SQLite would convert an in-memory one, and sync it in doing so. */
const createBackup = async (): Promise<readonly Uint8Array[]> => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-original-'));
  try {
    return await withNode('original', directory, async (node) => {
      for (const item of ITEMS) await listInSqlite.add(node, item);
      return Readable.from(node.backup()).toArray();
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
};

/** Restores a node, which builds its database in a staging directory and moves it into place. */
export const sqliteRestoreWorkload: Workload<'restored', readonly number[] | string> = {
  isSampled: true,
  async run(directory, acknowledge) {
    const chunks = await createBackup();
    const backup = backupCopy('backup', () => Readable.from(chunks));
    await restoreNode(RESTORED, [backup], files(join(directory, 'a')), listInSqlite.part);
    acknowledge('restored');
  },
  async recover(directory) {
    // Check the file first, because a node without its database would wait for a copy from another.
    const file = join(directory, 'a/state/sqlite/1.sqlite');
    const rows = existsSync(file) ? rowsIn(file) : 'it is missing';
    if (rows !== ITEMS.length) return `the database is incomplete: ${rows}`;
    return withNode(RESTORED.name, join(directory, 'a'), listInSqlite.read).catch((error) =>
      error.code === 'HALF_RESTORED' ? 'the restore is incomplete' : Promise.reject(error),
    );
  },
  check(items, acknowledged) {
    if (acknowledged.length > 0 || typeof items !== 'string') assert.deepEqual(items, ITEMS);
  },
};
