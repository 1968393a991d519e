import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { nodeExecutable } from '../packaging/artifacts.js';

/** Resolves with the path of a Node whose own SQLite is a complete driver: this one, or Node 24. Only `e2e` files can call this. */
export const nodeWithSqlite = async (): Promise<string> => (nodeSqlite() === undefined ? nodeExecutable('24') : process.execPath);
