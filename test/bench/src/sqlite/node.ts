import { colocated, type Node, startNode } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { sqliteDatabase } from '../../../../packages/sqlite/dist/index.js';
import { fileStorage } from '../../../../packages/storage-file/dist/index.js';
import type { Target } from '../closed-loop.js';
import { Pauses } from './pauses.js';

export interface SqliteNodeOptions {
  readonly self: string;
  /** The address of each node, by id. */
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
  /** The size of a row. */
  readonly bytes: number;
}

/** Requests to a node other than load runs. Each returns a number. */
export type SqliteTask =
  /** Returns the row count afterwards. */
  | { readonly task: 'fill'; readonly megabytes: number }
  /** Returns once the node that lost its disk has caught up. */
  | { readonly task: 'replace'; readonly node: string }
  /** Returns 1 on the leader, and 0 on other nodes. */
  | { readonly task: 'leads' }
  /** Returns the longest event loop pause in ms since the previous such request. */
  | { readonly task: 'pause' };

export interface SqliteNode {
  readonly target: Target;
  do(task: SqliteTask): Promise<number>;
}

export const SCHEMA = 'CREATE TABLE IF NOT EXISTS items (id INTEGER PRIMARY KEY, what TEXT NOT NULL)';
export const INSERT = 'INSERT INTO items (what) VALUES (?)';

const LAST = 'SELECT * FROM items ORDER BY id DESC LIMIT 1';
const FILLED = { rows: 32, bytes: 8_000, calls: 16 };

export const database = sqliteDatabase();

/** Returns the calls that insert a row of the given size, and that read the last row. */
export const targetOf = (node: Node, bytes: number): Target => {
  const value = 'x'.repeat(bytes);
  const db = node.of(database);
  let hasTable = false;
  let creating: Promise<void> | undefined;
  const execute = (sql: string, args: readonly string[]): Promise<unknown> => {
    if (hasTable) return db.execute(sql, args);
    creating ??= db.execute(SCHEMA).then(() => {
      hasTable = true;
    });
    return creating.then(() => db.execute(sql, args));
  };
  return { put: () => execute(INSERT, [value]), get: () => execute(LAST, []) };
};

export const startSqliteNode = async ({ self, peers, directory, bytes }: SqliteNodeOptions): Promise<SqliteNode> => {
  const node = await startNode(
    { self, cluster: colocated(Object.keys(peers)) },
    tcpTransport({ listen: peers[self]!, peers }),
    fileStorage({ directory }),
    database,
  );
  node.failure$.subscribe((error) => {
    throw error;
  });
  const pauses = new Pauses();
  const fill = async (megabytes: number): Promise<number> => {
    const db = node.of(database);
    const rows = Array.from({ length: FILLED.rows }, () => ({ sql: INSERT, args: ['x'.repeat(FILLED.bytes)] }));
    await db.execute(SCHEMA);
    let left = Math.ceil((megabytes * 1e6) / FILLED.rows / FILLED.bytes);
    const caller = async (): Promise<void> => {
      while (left-- > 0) await db.batch(rows);
    };
    await Promise.all(Array.from({ length: FILLED.calls }, caller));
    return (await db.execute<{ id: number }>(LAST)).rows[0]!.id;
  };
  return {
    target: targetOf(node, bytes),
    do: async (task) => {
      switch (task.task) {
        case 'fill':
          return fill(task.megabytes);
        case 'replace':
          await node.members.change({ replace: [task.node] });
          return 0;
        case 'leads':
          return node.status().groups[database.group.name]?.leader === self ? 1 : 0;
        case 'pause':
          return pauses.takeLongest();
      }
    },
  };
};
