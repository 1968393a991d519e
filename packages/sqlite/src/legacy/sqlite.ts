import { ConfigurationError, type Group, group, type LogClient, localReplica, type MultiPaxosSettings, multiPaxos } from '@synod/core';
import { ContainerModule } from 'inversify';
import { machinePart } from '../state-machine-module.js';
import type { DatabaseDefinition, Db, Write } from './call-types.js';
import { NamedWriteMachine, UPGRADE_STEP } from './named-write-machine.js';

type Versions = readonly [DatabaseDefinition, ...DatabaseDefinition[]];
type Writes = Readonly<Record<string, Write>>;
type Reads = Readonly<Record<string, (db: Db, argument: never) => unknown>>;

/** The options with which the database ran before. `read` is ignored. */
type SqliteOptions<W> = { readonly write: W & Writes; readonly read?: Reads } & (
  | { readonly name?: string; readonly schema: string; readonly settings?: MultiPaxosSettings }
  | { readonly version: number; readonly before: Sqlite; readonly migrate: string }
);

const refuseNamedCalls = (): never => {
  throw new ConfigurationError('BAD_OPTION', `sqlite({ … }) no longer accepts named reads and writes. ${UPGRADE_STEP}`);
};

/** A database that was created with named writes. Only `sqliteDatabase({ from })` accepts it. */
export class Sqlite<W = unknown> extends ContainerModule {
  /** Lets a later version pass on its reads, like its writes. */
  readonly read: Reads = {};
  readonly group: Group<LogClient>;

  constructor(
    name: string,
    /** The definitions of all the database's schema versions, oldest first. */
    readonly versions: Versions,
    readonly settings: MultiPaxosSettings,
    readonly write: W,
  ) {
    super(refuseNamedCalls);
    const machine = machinePart(name, ({ store, warn, services }) => new NamedWriteMachine(versions, store, warn, services));
    this.group = group(name, multiPaxos(settings), machine, localReplica()) as Group<LogClient>;
  }

  on(): never {
    return refuseNamedCalls();
  }
}

/**
 * Describes a database that was created with named writes, or a later version of one, so that `sqliteDatabase({ from })` can replay the
 * calls in its log. Leave the options as they were. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const sqlite = <W>(options: SqliteOptions<W>): Sqlite<W> => {
  const { write } = options;
  const [version, migrate] = 'before' in options ? [options.version, options.migrate] : [1, options.schema];
  const before = 'before' in options ? options.before : undefined;
  if (typeof migrate !== 'string' || typeof write !== 'object' || !(version > (before?.versions?.at(-1)?.version ?? 0)))
    throw new ConfigurationError(
      'BAD_OPTION',
      'sqlite({ … }) only replays the log of an existing database. Pass the options with which it ran, or use sqliteDatabase() for a new one',
    );
  const definition = { version, migrate, write };
  if (!('before' in options)) return new Sqlite(options.name ?? 'sqlite', [definition], options.settings ?? {}, write);
  return new Sqlite(options.before.group.name, [...options.before.versions, definition], options.before.settings, write);
};
