import {
  type ClientProvider,
  type Group,
  group,
  type LogClient,
  localReplica,
  type MultiPaxosSettings,
  multiPaxos,
  type Node,
  type QueryOptions,
  type SubmitOptions,
} from '@synod/core';
import { ContainerModule } from 'inversify';
import type { EncodedReply, Reply } from '../encoded-reply.js';
import { machinePart } from '../state-machine-module.js';
import { TransactionError } from '../transaction-error.js';
import { CallSampleStore } from './call-sample-store.js';
import type { DatabaseDefinition, Db, NamedCall, Read, Write } from './call-types.js';
import { checkOptions } from './check-options.js';
import { NamedWriteMachine } from './named-write-machine.js';

type Writes = Readonly<Record<string, Write>>;
type Reads = Readonly<Record<string, Read>>;

interface Functions<W, R> {
  /**
   * Write transactions, by name. Each runs on every node and must be deterministic: no `await`, and no time or randomness except from SQL
   * and the context.
   */
  readonly write: W & Writes;
  /** Read-only functions, by name. Each runs on one node. */
  readonly read: R & Reads;
}

/** Options of `sqlite()` for the first version of a database. */
export interface SqliteOptions<W, R> extends Functions<W, R> {
  /** Name of the database's group and of the directory that holds its file. Default: `sqlite`. */
  readonly name?: string;
  /** SQL that creates the tables. */
  readonly schema: string;
  readonly settings?: MultiPaxosSettings;
}

/** Options of `sqlite()` for a later version of a database. All nodes switch to it together, once every node supports it. */
export interface NextSqliteOptions<W, R> extends Functions<W, R> {
  /** This schema version's number. It must be higher than that of the previous version, `before`. The first version is 1. */
  readonly version: number;
  readonly before: Sqlite<unknown>;
  /** SQL that migrates the tables from the previous version. */
  readonly migrate: string;
}

/** The client method for a read or write function. It takes the argument, if any, that the function takes after the database. */
type Call<Run, Options> = Run extends (db: Db, ...rest: infer Rest) => infer Result
  ? undefined extends Rest[0]
    ? (argument?: Rest[0], options?: Options) => Promise<Result>
    : (argument: Rest[0], options?: Options) => Promise<Result>
  : never;

/**
 * A database client's methods, one per named function. A write resolves and rejects like a consensus group's `submit`, or rejects with a
 * `TransactionError`. A read behaves like the group's `query`.
 */
export type SqliteCalls<W, R> = { readonly [Name in keyof W]: Call<W[Name], SubmitOptions> } & {
  readonly [Name in keyof R]: Call<R[Name], QueryOptions>;
};

type Log = LogClient<NamedCall, EncodedReply | Reply, NamedCall, unknown>;

/**
 * A replicated database with named reads and writes. Add it to a node as a part, and pass it to `node.of` to get its client.
 *
 * @deprecated Use `sqliteDatabase`.
 */
export class Sqlite<Client, W = unknown, R = unknown> extends ContainerModule implements ClientProvider<Client> {
  readonly #clients = new WeakMap<Node, Client>();

  constructor(
    /** The consensus group that replicates this database, for group-wide operations such as `upgrade` or `changeMembers`. */
    readonly group: Group<Log>,
    /** The definitions of all the database's schema versions, oldest first. */
    readonly versions: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    readonly settings: MultiPaxosSettings,
    /** The write functions of this version, so that the next version can reuse the unchanged ones. */
    readonly write: W,
    readonly read: R,
  ) {
    super((options) => group.load(options));
  }

  on(node: Node): Client {
    let client = this.#clients.get(node);
    if (client === undefined) this.#clients.set(node, (client = this.#clientOf(node.of(this.group))));
    return client;
  }

  #clientOf(log: Log): Client {
    const { write, read } = this.versions.at(-1) as DatabaseDefinition;
    const calls = [
      ...Object.keys(write).map((name) => [
        name,
        async (argument?: unknown, options?: SubmitOptions) => resultOf((await log.submit(named(name, argument), options)) as Reply),
      ]),
      ...Object.keys(read).map((name) => [name, (argument?: unknown, options?: QueryOptions) => log.query(named(name, argument), options)]),
    ];
    // Put the log `position` getter on the client's prototype, so that an application function with that name takes precedence.
    const members = Object.defineProperty({}, 'position', { get: () => log.position });
    return Object.freeze(Object.create(members, Object.getOwnPropertyDescriptors(Object.fromEntries(calls)))) as Client;
  }
}

const named = (name: string, argument: unknown): NamedCall => (argument === undefined ? [name] : [name, argument]);

const resultOf = (reply: Reply): unknown => {
  if ('value' in reply) return reply.value;
  throw new TransactionError(reply.code, reply.refused);
};

/**
 * Defines a replicated SQLite database, or a later version of one. Every node keeps it on its own disk, and transactions are called by
 * name, as in `node.of(shop).book({ seat, who })`. Throws `ConfigurationError` (`BAD_OPTION`, `BAD_VERSION`).
 *
 * @deprecated Use `sqliteDatabase`, which can take over this database with its option `from`.
 */
export const sqlite = <W, R>(
  options: SqliteOptions<W, R> | NextSqliteOptions<W, R>,
): Sqlite<SqliteCalls<W, R> & Omit<Pick<LogClient, 'position'>, keyof W | keyof R>, W, R> => {
  checkOptions(options);
  const { write, read } = options;
  const { name, settings, versions } =
    'before' in options
      ? {
          name: options.before.group.name,
          settings: options.before.settings,
          versions: [...options.before.versions, { version: options.version, migrate: options.migrate, write, read }] as const,
        }
      : {
          name: options.name ?? 'sqlite',
          settings: options.settings ?? {},
          versions: [{ version: 1, migrate: options.schema, write, read }] as const,
        };
  const rules = versions as unknown as readonly [DatabaseDefinition, ...DatabaseDefinition[]];
  const machine = machinePart<NamedCall, NamedCall>(name, ({ store, warn, services, directory }) => {
    // Store sample calls only if the database has a directory. An encrypted database has none, so their plaintext arguments never reach
    // the disk.
    const samples = directory
      ? new CallSampleStore(`${directory}/samples.msgpack`, settings.changedReplay === 'accept' ? [] : rules)
      : undefined;
    return new NamedWriteMachine(rules, store, warn, services, samples);
  });
  // `sqliteDatabase({ from })` shares this group, and runs its statements on the local replica.
  return new Sqlite(group(name, multiPaxos(settings), machine, localReplica()), rules, settings, write, read);
};
