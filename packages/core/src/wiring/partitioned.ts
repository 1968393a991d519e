import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { defer, type Observable } from 'rxjs';
import { hash32 } from '../encoding/hash32.js';
import { ConfigurationError, RefusedError } from '../errors.js';
import { knowCopies } from '../package-copies.js';
import type { LogClient, QueryOptions, SubmitOptions } from '../replication/client.js';
import { GROUP, type Group, group, type ProtocolPart, type ReplicatesStateMachine, type StateMachinePart } from './group.js';

/**
 * The client that `node.of(partitioned(…))` returns. It has the calls of a group's client, each routed by a key. A key always maps to the
 * same group.
 */
export interface PartitionedClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** Calls `ReplicatedClient.submit` on the group that owns `key`. */
  submit(key: string, command: Command, options?: SubmitOptions): Promise<Result>;
  /** Calls `ReplicatedClient.query` on the group that owns `key`. */
  query(key: string, query: Query, options?: QueryOptions): Promise<Answer>;
  submit$(key: string, command: Command, options?: SubmitOptions): Observable<Result>;
  query$(key: string, query: Query, options?: QueryOptions): Observable<Answer>;
  /** Returns the client of the group that owns `key`. */
  at(key: string): LogClient<Command, Result, Query, Answer>;
  /** The clients of all groups, for operations that span all keys. */
  readonly all: readonly LogClient<Command, Result, Query, Answer>[];
}

declare const CLIENT: unique symbol;

/** A key space sharded across several groups. It is both a part of a deployment and the typed handle to its client. */
export class Partitioned<Client> extends ContainerModule {
  static {
    knowCopies(Partitioned, 'Partitioned');
  }

  declare readonly [CLIENT]: Client;

  constructor(
    readonly name: string,
    readonly groups: readonly Group<LogClient>[],
  ) {
    super(({ bind }) => {
      bind(PARTITIONED).toConstantValue(this);
      for (const each of groups) bind(GROUP).toConstantValue(each);
    });
  }

  /**
   * Throws `ConfigurationError` (`CHANGED_PARTITIONS`) if the node's data has a different number of groups under this name. `kept` lists
   * the group names in the data.
   */
  check(kept: Iterable<string>): void {
    const { length } = this.groups;
    for (const other of kept) {
      const [, count] = other.startsWith(`${this.name}-`) ? (/^-(\d+)-\d+$/.exec(other.slice(this.name.length)) ?? []) : [];
      if (count === undefined || Number(count) === length) continue;
      throw new ConfigurationError(
        'CHANGED_PARTITIONS',
        `the stored data has ${this.name} in ${count} groups, but ${length} are now configured, so keys would be looked up in the wrong groups. Configure ${count} again, or use another name`,
      );
    }
  }
}

/** Token for the partitioned state machines of a deployment. */
export const PARTITIONED = Symbol.for('@synod/core/partitioned') as ServiceIdentifier<Partitioned<unknown>>;

/**
 * Shards one state machine across several groups, each of which owns a subset of the keys. The groups run in parallel, with leaders spread
 * over all nodes. A command must modify only state that belongs to its key. `groups` is the number of groups, and can never change.
 * Additional parts apply to every group, as in `group`. Throws `ConfigurationError` (`BAD_OPTION`, `BAD_GROUP_NAME`).
 */
export const partitioned = <Command, Result, Query, Answer>(
  name: string,
  groups: number,
  protocol: ProtocolPart<ReplicatesStateMachine>,
  machine: StateMachinePart<Command, Result, Query, Answer>,
  ...parts: ContainerModule[]
): Partitioned<PartitionedClient<Command, Result, Query, Answer>> => {
  if (!Number.isInteger(groups) || groups < 1 || groups > MAX_GROUPS)
    throw new ConfigurationError('BAD_OPTION', `partitioned(${JSON.stringify(name)}, ${groups}, …): give 1 to ${MAX_GROUPS} groups`);
  return new Partitioned(
    name,
    Array.from({ length: groups }, (_, i) => group(`${name}-${groups}-${i}`, protocol, machine, ...parts) as Group<LogClient>),
  );
};

const MAX_GROUPS = 10_000;

/** Creates a client that routes each call by the hash of its key. `clients` holds the clients of the groups, in order. */
export const partitionedClient = (clients: readonly LogClient[]): PartitionedClient => {
  const at = (key: string): LogClient => {
    if (typeof key === 'string') return clients[hash32(key) % clients.length] as LogClient;
    throw new RefusedError(
      'BAD_KEY',
      `the key is ${describeValue(key)}; the first argument must be the partition key, a string. Nothing was sent`,
    );
  };
  return {
    submit: async (key, command, options) => at(key).submit(command, options),
    query: async (key, query, options) => at(key).query(query, options),
    submit$: (key, command, options) => defer(() => at(key).submit$(command, options)),
    query$: (key, query, options) => defer(() => at(key).query$(query, options)),
    at,
    all: clients,
  };
};

const describeValue = (value: unknown): string =>
  value === null ? 'null' : typeof value === 'object' ? 'an object' : typeof value === 'undefined' ? 'missing' : `a ${typeof value}`;
