import {
  type ClientProvider,
  ConfigurationError,
  type Group,
  group,
  type LogClient,
  localReplica,
  type MultiPaxosSettings,
  type Node,
  type ProtocolPart,
  type ReplicatesStateMachine,
} from '@synod/core';
import { productParts, productProtocol, SERVICE } from '@synod/core/internal';
import { unknownOptions } from '@synod/core/internal/text';
import { ContainerModule } from 'inversify';
import { EMPTY } from 'rxjs';
import { DATABASE_ADMIN, DatabaseAdmin } from '../admin/database-admin.js';
import type { Sqlite } from '../legacy/sqlite.js';
import { statementMachine } from '../sqlite-machine.js';
import { machinePart } from '../state-machine-module.js';
import type { SqlClient } from './api.js';
import { type ClientOptions, StatementClient, type StatementLog } from './statement-client.js';

/** Default max size in bytes of one log command. It equals the protocol's default for the `commandBytes` setting. */
const COMMAND_BYTES = 1024 * 1024;
/** The protocol's default for the `queue.bytes` setting. */
const QUEUE_BYTES = 64 * 1024 * 1024;
/** Bytes of a log entry that are reserved for its fields other than the transactions. */
const ENTRY_OVERHEAD_BYTES = 1024;

/**
 * Options of `sqliteDatabase()`. They define either a new database, or one that takes over the consensus group and files of an existing
 * `sqlite({ write, read })` database.
 */
export type SqliteDatabaseOptions =
  | {
      /** Name of the database's group and of the directory that holds its file. Default: `sqlite`. */
      readonly name?: string;
      /** The consensus protocol, such as `fastPaxos()`. Existing data needs its `startedAs`. Default: `multiPaxos(settings)`. */
      readonly protocol?: ProtocolPart<ReplicatesStateMachine>;
      /** The options of the default protocol. */
      readonly settings?: MultiPaxosSettings;
    }
  | {
      /** The newest version of the `sqlite()` database to take over. Its write functions replay the calls that are still in the log. */
      readonly from: Sqlite;
    };

/** A replicated database that runs SQL statements. Add it to a node as a part, and pass it to `node.of` to get its client. */
export class SqliteDatabase extends ContainerModule implements ClientProvider<SqlClient> {
  readonly #clients = new WeakMap<Node, StatementClient>();
  readonly #commandBytes: number;
  readonly #queueBytes: number;
  readonly #hasNamedWrites: boolean;

  constructor(
    /** The consensus group that replicates this database, for group-wide operations such as `upgrade` or `restoreNode`. */
    readonly group: Group<LogClient>,
    { commandBytes = COMMAND_BYTES, queue }: MultiPaxosSettings,
    hasNamedWrites: boolean,
  ) {
    super((options) => {
      options.bind(DATABASE_ADMIN).toConstantValue((node: Node) => this.#adminOn(node));
      options
        .bind(SERVICE)
        .toConstantValue((node) => ({ start: () => EMPTY, pendingCalls: () => this.#pendingCallsOn(node), stop: () => EMPTY }));
      return group.load(options);
    });
    this.#commandBytes = commandBytes;
    this.#queueBytes = queue?.bytes ?? QUEUE_BYTES;
    this.#hasNamedWrites = hasNamedWrites;
  }

  on(node: Node): SqlClient {
    return this.#clientOn(node);
  }

  #pendingCallsOn(node: Node): Record<string, number> {
    const { pendingCalls = 0 } = node.of(this.group) as { readonly pendingCalls?: number };
    return { [this.group.name]: pendingCalls + (this.#clients.get(node)?.localCalls ?? 0) };
  }

  #adminOn(node: Node): DatabaseAdmin {
    return new DatabaseAdmin(this.group.name, this.#optionsOn(node).maxBytes, this.#clientOn(node));
  }

  /** Takes the size limit from the group's client, because it depends on the protocol's settings and on the node's transport. */
  #optionsOn(node: Node): ClientOptions {
    const { commandBytes = this.#commandBytes } = node.of(this.group) as { readonly commandBytes?: number };
    return { maxBytes: commandBytes - ENTRY_OVERHEAD_BYTES, queueBytes: this.#queueBytes, hasNamedWrites: this.#hasNamedWrites };
  }

  #clientOn(node: Node): StatementClient {
    let client = this.#clients.get(node);
    if (client !== undefined) return client;
    client = new StatementClient(node.id, node.of(this.group) as StatementLog, this.#optionsOn(node));
    this.#clients.set(node, client);
    // This completes when the node stops. An in-memory replica is not closed then, and would leave its child processes running.
    node.failure$.subscribe({ complete: () => client.endProcesses() });
    return client;
  }
}

/**
 * Defines a replicated SQLite database that every node keeps on its own disk: `node.of(shop).execute(sql, args)`. A transaction runs once,
 * on the caller's node, and the log stores its statements. Further parts, such as quorums, strategies and replaced roles, are added to the
 * database's group. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const sqliteDatabase = (
  options: SqliteDatabaseOptions = {},
  ...parts: ContainerModule[] | [index: number, ...unknown[]]
): SqliteDatabase => {
  const groupParts = productParts(parts, options);
  for (const unknown of unknownOptions(options, 'from' in options ? ['from'] : ['name', 'protocol', 'settings']))
    throw new ConfigurationError(
      'BAD_OPTION',
      `sqliteDatabase({ … }): ${unknown} is not a valid option here; pass name, protocol and settings, or only from`,
    );
  if ('from' in options) {
    const { from } = options;
    if (from?.versions === undefined)
      throw new ConfigurationError('BAD_OPTION', 'sqliteDatabase({ … }): from is not a database; pass the result of sqlite({ … })');
    if (groupParts.length > 0)
      throw new ConfigurationError(
        'BAD_OPTION',
        'sqliteDatabase({ from }) shares the group of that database, so it takes no parts. Remove them',
      );
    return new SqliteDatabase(from.group, from.settings, true);
  }
  const { name = 'sqlite', protocol, settings } = options;
  return new SqliteDatabase(
    group(
      name,
      productProtocol('sqliteDatabase({ … })', 'against which it validates transactions', {
        protocol,
        settings,
        settingsOption: 'settings',
      }),
      machinePart(name, ({ store, warn, services }) => statementMachine(store, warn, services)),
      localReplica(),
      ...groupParts,
    ) as Group<LogClient>,
    settings ?? {},
    false,
  );
};
