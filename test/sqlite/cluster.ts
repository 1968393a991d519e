import { join } from 'node:path';
import { colocated, logger, MemoryNetwork, memoryTransport, type RunningNode, silentLogger, startNode } from '@synod/core';
import type { SqlClient, Sqlite, SqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { onTestFinished } from 'vitest';
import { directory } from '../support/machine.js';

/** Nodes a, b and so on in one process, each with its database on disk and its own program, and what they told operators. */
export const nodesWith = async (
  ...programs: readonly (Sqlite<unknown> | SqliteDatabase)[]
): Promise<{ readonly nodes: readonly RunningNode[]; readonly said: readonly string[] }> => {
  const network = new MemoryNetwork();
  const place = await directory();
  const said: string[] = [];
  const say = (message: string): void => void said.push(message);
  const ids = programs.map((_, i) => 'abcde'[i] as string);
  const nodes = await Promise.all(
    programs.map((program, i) => {
      const self = ids[i] as string;
      const storage = fileStorage({ directory: join(place, self) });
      return startNode(
        { self, cluster: colocated(ids) },
        memoryTransport(network),
        storage,
        program,
        logger({ ...silentLogger, warn: say, error: say }),
      );
    }),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  return { nodes, said };
};

export type Three<T> = readonly [T, T, T];

/** Three nodes with this database, and their clients. */
export const clientsOf = async (
  database: SqliteDatabase,
): Promise<{ readonly nodes: Three<RunningNode>; readonly clients: Three<SqlClient> }> => {
  const nodes = (await nodesWith(database, database, database)).nodes as Three<RunningNode>;
  return { nodes, clients: [nodes[0].of(database), nodes[1].of(database), nodes[2].of(database)] };
};

/** Tests must pass on a machine that stalls for seconds. */
export const LONG_DEADLINE = { deadline: 240_000, timeout: 240_000 } as const;
