import type { CommandContext } from '@synod/core';
import type { Statement } from '../driver-types.js';

/** The database handle that a named write receives. */
export interface Db {
  prepare<Parameters extends unknown[] = unknown[], Row = unknown>(sql: string): Statement<Parameters, Row>;
}

export type Write = (db: Db, argument: never, context: CommandContext) => unknown;

/** One version of a database: its schema, and its named write functions. */
export interface DatabaseDefinition {
  readonly version: number;
  /** SQL that creates the tables, or migrates the tables of the previous version. */
  readonly migrate: string;
  readonly write: Readonly<Record<string, Write>>;
}

export type NamedCall = readonly [name: string, argument?: unknown];
