import type { Reply } from '../index.js';

/** Executes a read-only command in one database, and returns its reply. */
export type DatabaseQuery = (name: string, ...args: readonly string[]) => Reply;
