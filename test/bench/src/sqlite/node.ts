import { colocated, type Node, startNode } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { sqlite, sqliteDatabase } from '../../../../packages/sqlite/dist/index.js';
import { fileStorage } from '../../../../packages/storage-file/dist/index.js';
import type { Target } from '../closed-loop.js';
import { Pauses } from './pauses.js';

/** `statements` is `sqliteDatabase()`, and `named` is `sqlite({ write, read })`. */
export type Api = 'statements' | 'named';

export interface SqliteNodeOptions {
  readonly api: Api;
  readonly self: string;
  /** The address of each node, by id. */
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
  /** The size of a row. */
  readonly bytes: number;
}

/** Requests to a node other than load runs. Each returns a number. */
export type SqliteTask =
  /** Returns the row count afterwards. Requires the `named` API. */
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

const items = sqlite({
  schema: SCHEMA,
  write: {
    add: (db, what: string) => db.prepare(INSERT).run(what).changes,
    addMany: (db, { rows, what }: { rows: number; what: string }) => {
      const insert = db.prepare(INSERT);
      for (let i = 0; i < rows; i++) insert.run(what);
    },
  },
  read: {
    count: (db) => db.prepare<[], number>('SELECT max(id) FROM items').pluck().get() as number,
    last: (db) => db.prepare(LAST).get(),
  },
});

const statements = sqliteDatabase();

export const databaseOf = (api: Api) => (api === 'named' ? items : statements);

/** Returns the calls that insert a row of the given size, and that read the last row. */
export const targetOf = (node: Node, api: Api, bytes: number): Target => {
  const value = 'x'.repeat(bytes);
  if (api === 'named') {
    const { add, last } = node.of(items);
    return { put: () => add(value), get: () => last() };
  }
  const db = node.of(statements);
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

export const startSqliteNode = async ({ api, self, peers, directory, bytes }: SqliteNodeOptions): Promise<SqliteNode> => {
  const node = await startNode(
    { self, cluster: colocated(Object.keys(peers)) },
    tcpTransport({ listen: peers[self]!, peers }),
    fileStorage({ directory }),
    databaseOf(api),
  );
  node.failure$.subscribe((error) => {
    throw error;
  });
  const pauses = new Pauses();
  const fill = async (megabytes: number): Promise<number> => {
    const database = node.of(items);
    const what = 'x'.repeat(FILLED.bytes);
    let left = Math.ceil((megabytes * 1e6) / FILLED.rows / FILLED.bytes);
    const caller = async (): Promise<void> => {
      while (left-- > 0) await database.addMany({ rows: FILLED.rows, what });
    };
    await Promise.all(Array.from({ length: FILLED.calls }, caller));
    return database.count();
  };
  return {
    target: targetOf(node, api, bytes),
    do: async (task) => {
      switch (task.task) {
        case 'fill':
          return fill(task.megabytes);
        case 'replace':
          await node.members.change({ replace: [task.node] });
          return 0;
        case 'leads':
          return node.status().groups[items.group.name]?.leader === self ? 1 : 0;
        case 'pause':
          return pauses.takeLongest();
      }
    },
  };
};
