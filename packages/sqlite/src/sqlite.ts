import {
  type Group,
  group,
  type LogClient,
  type MultiPaxosSettings,
  multiPaxos,
  type Node,
  type OffersClient,
  type QueryOptions,
  type SubmitOptions,
} from '@synod/core';
import { ContainerModule } from 'inversify';
import { type Db, type EncodedReply, type NamedCall, type Read, type Reply, type Rules, TransactionError, type Write } from './calls.js';
import { checkOptions } from './given.js';
import { machinePart } from './machine-part.js';

type Writes = Readonly<Record<string, Write>>;
type Reads = Readonly<Record<string, Read>>;

interface Functions<W, R> {
  /** By name, transactions. Each runs at every node, and must write the same there: no clock and no chance but those of SQL and the context, no `await`. */
  readonly write: W & Writes;
  /** By name, what reads, at one node. */
  readonly read: R & Reads;
}

export interface SqliteOptions<W, R> extends Functions<W, R> {
  /** Of its group, and of the directory with its file; by default `sqlite`. */
  readonly name?: string;
  /** SQL that makes the tables. */
  readonly schema: string;
  readonly settings?: MultiPaxosSettings;
}

/** A later version: all nodes go to it together, once each knows it. */
export interface NextSqliteOptions<W, R> extends Functions<W, R> {
  /** Above that of the version before, which is 1 unless it says another. */
  readonly version: number;
  readonly before: Sqlite<unknown>;
  /** SQL that changes the tables of the version before. */
  readonly migrate: string;
}

/** A call takes the argument that its function takes after the database, if there is one. */
type Call<Run, Options> = Run extends (db: Db, ...rest: infer Rest) => infer Result
  ? undefined extends Rest[0]
    ? (argument?: Rest[0], options?: Options) => Promise<Result>
    : (argument: Rest[0], options?: Options) => Promise<Result>
  : never;

/** The calls of a database, by their names. Writes end as `submit` of a group does, or with a `TransactionError`; reads as `query` does. */
export type SqliteCalls<W, R> = { readonly [Name in keyof W]: Call<W[Name], SubmitOptions> } & {
  readonly [Name in keyof R]: Call<R[Name], QueryOptions>;
};

type Log = LogClient<NamedCall, EncodedReply | Reply, NamedCall, unknown>;

/** A replicated database: a part, and what `node.of` takes. */
export class Sqlite<Client, W = unknown, R = unknown> extends ContainerModule implements OffersClient<Client> {
  readonly #clients = new WeakMap<Node, Client>();

  constructor(
    /** For what concerns the group as a whole, such as `upgrade` or `changeMembers`. */
    readonly group: Group<Log>,
    /** All versions, the first one first. */
    readonly versions: readonly [Rules, ...Rules[]],
    readonly settings: MultiPaxosSettings,
    /** The functions of this version, from which the next one can take over what stays. */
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
    const { write, read } = this.versions.at(-1) as Rules;
    const calls = [
      ...Object.keys(write).map((name) => [
        name,
        async (argument?: unknown, options?: SubmitOptions) => resultOf((await log.submit(named(name, argument), options)) as Reply),
      ]),
      ...Object.keys(read).map((name) => [name, (argument?: unknown, options?: QueryOptions) => log.query(named(name, argument), options)]),
    ];
    // A function of the same name hides `position`.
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
 * An SQLite database that every node keeps on its own disk, and whose transactions are called by their names: `node.of(shop).book({ seat, who })`. Or a later version
 * of one. Throws `ConfigurationError` (`BAD_OPTION`, `BAD_VERSION`).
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
  const rules = versions as unknown as readonly [Rules, ...Rules[]];
  return new Sqlite(group(name, multiPaxos(settings), machinePart(name, rules, settings)), rules, settings, write, read);
};
