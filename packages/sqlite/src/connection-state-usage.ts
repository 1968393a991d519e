import { memoized, type Schema } from './schema-catalog.js';

/*
 * Besides the rows, a connection has two kinds of state that one transaction could pass to the next: the counters `last_insert_rowid()`
 * and `changes()`, and the write buffers of virtual tables. Resetting them costs as much as a small statement, so it is skipped where
 * nothing can observe them. These checks may report a use that does not exist, but never miss one.
 */

const COUNTERS = /\b(?:last_insert_rowid|changes)\b/i;
const COUNTERS_OR_DEFINITION = /\b(?:last_insert_rowid|changes|create|alter)\b/i;

const usesCounters = (sql: string): boolean => COUNTERS.test(sql);

/** True if the statement may read `last_insert_rowid()` or `changes()`, or may define something through which a later statement does. */
export const mayExposeCounters = (sql: string): boolean => COUNTERS_OR_DEFINITION.test(sql);

const isStateless = memoized(({ sql }) => !sql.startsWith('CREATE VIRTUAL ') && !usesCounters(sql));

/** True if the schema has no virtual table, and no trigger, view or default that reads `last_insert_rowid()` or `changes()`. */
export const isSchemaStateless = (schema: Schema): boolean => schema.every(isStateless);
