import type { CommandContext } from '@synod/core';
import type { Statement } from '../driver-types.js';

/** The database handle that `write` and `read` functions receive. Prepared statements are cached, so prepare them where they are used. */
export interface Db {
  prepare<Parameters extends unknown[] = unknown[], Row = unknown>(sql: string): Statement<Parameters, Row>;
}

export type Write = (db: Db, argument: never, context: CommandContext) => unknown;
export type Read = (db: Db, argument: never) => unknown;

/** One version of a database: its schema, and its named write and read functions. */
export interface DatabaseDefinition {
  readonly version: number;
  /** SQL that creates the tables, or migrates the tables of the previous version. */
  readonly migrate: string;
  readonly write: Readonly<Record<string, Write>>;
  readonly read: Readonly<Record<string, Read>>;
}

export type NamedCall = readonly [name: string, argument?: unknown];
