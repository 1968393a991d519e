import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { nodeExecutable } from '../packaging/artifacts.js';

/** Returns the path of a Node whose own SQLite is a complete driver: this one, or Node 24. */
export const nodeWithSqlite = (): string => (nodeSqlite() === undefined ? nodeExecutable('24') : process.execPath);
