import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { defer, type Observable } from 'rxjs';
import { brandClass } from '../duplicate-package-support.js';
import { hash32 } from '../encoding/hash32.js';
import { ConfigurationError, RefusedError } from '../errors.js';
import type { LogClient, QueryOptions, SubmitOptions } from '../replication/client-types-and-errors.js';
import { PartitionClient, type SharedLogClient } from '../replication/partitions/partition-client.js';
import { GROUP, type Group, group, type ProtocolPart, type ReplicatesStateMachine, type StateMachinePart } from './group.js';
import { PARTITION } from './injection-tokens.js';
import { sharedLogPart } from './partitions-sharing-log.js';

/**
 * The client that `node.of(partitioned(…))` returns. It has the calls of a group's client, each routed by a key. A key always maps to the
 * same partition.
 */
export interface PartitionedClient<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** Calls `ReplicatedClient.submit` on the partition that owns `key`. */
  submit(key: string, command: Command, options?: SubmitOptions): Promise<Result>;
  /** Calls `ReplicatedClient.query` on the partition that owns `key`. */
  query(key: string, query: Query, options?: QueryOptions): Promise<Answer>;
  submit$(key: string, command: Command, options?: SubmitOptions): Observable<Result>;
  query$(key: string, query: Query, options?: QueryOptions): Observable<Answer>;
  /** Returns the client of the partition that owns `key`. */
  at(key: string): LogClient<Command, Result, Query, Answer>;
  /** The clients of all partitions, for operations that span all keys. */
  readonly all: readonly LogClient<Command, Result, Query, Answer>[];
}

declare const CLIENT: unique symbol;

/** A key space sharded across several groups. It is both a part of a deployment and the typed handle to its client. */
export class Partitioned<Client> extends ContainerModule {
  static {
    brandClass(Partitioned, 'Partitioned');
  }

  declare readonly [CLIENT]: Client;

  /** `groups` holds one replication group for each log. By default, each partition has a log of its own. */
  constructor(
    readonly name: string,
    readonly groups: readonly Group<LogClient>[],
    readonly partitions = groups.length,
  ) {
    super(({ bind }) => {
      bind(PARTITIONED).toConstantValue(this);
      for (const each of groups) bind(GROUP).toConstantValue(each);
    });
  }

  /** Returns the partition of a key, counted from 0. It is the index in `PartitionedClient.all`. Throws `RefusedError` (`BAD_KEY`). */
  partitionOf(key: string): number {
    return partitionOf(key, this.partitions);
  }

  /**
   * Throws `ConfigurationError` (`CHANGED_PARTITIONS`) if the node's data has a different number of partitions or logs under this name.
   * `storedGroups` lists the group names in the data.
   */
  check(storedGroups: Iterable<string>): void {
    const given = formatLayout(this.partitions, this.groups.length);
    for (const other of storedGroups) {
      const [, partitions, logs = partitions] = other.startsWith(this.name) ? (GROUP_SUFFIX.exec(other.slice(this.name.length)) ?? []) : [];
      if (partitions === undefined) continue;
      const stored = formatLayout(Number(partitions), Number(logs));
      if (stored === given) continue;
      throw new ConfigurationError(
        'CHANGED_PARTITIONS',
        `partitioned(${JSON.stringify(this.name)}, …): the data on this node was written with ${stored}, but the program specifies ${given}, so existing keys would not be found. Specify ${stored} again, or use another name`,
      );
    }
  }
}

/**
 * Matches the suffix of a partitioned group's name, which records the numbers of partitions and logs and the group's own log:
 * `NAME-PARTITIONS-LOG`, or `NAME-PARTITIONSonLOGS-LOG` if partitions share logs.
 */
const GROUP_SUFFIX = /^-(\d+)(?:on(\d+))?-\d+$/;

const formatLayout = (partitions: number, logs: number): string =>
  partitions === logs ? String(partitions) : `{ partitions: ${partitions}, logs: ${logs} }`;

/** The number of partitions, and of the logs that they share. Neither can change once there is data. */
export interface PartitionLayout {
  readonly partitions: number;
  /** Number of replicated logs that the partitions share. Partition `p` is in log `p % logs`. Default: one log for each partition. */
  readonly logs?: number;
}

/** Injection token under which each `partitioned(…)` key space of a node is registered. */
export const PARTITIONED = Symbol.for('@synod/core/partitioned') as ServiceIdentifier<Partitioned<unknown>>;

/**
 * Shards a key space across partitions, each of which has its own instance of the state machine. A command must modify only state that
 * belongs to its key. `layout` is the number of partitions, each with its own group; or `{ partitions, logs }`, to place many partitions in
 * fewer groups. It can never change. The groups run in parallel, with leaders spread over all nodes.
 *
 * `machine` may be a function of the partition's number. Additional parts apply to every group, as in `group`. Throws `ConfigurationError`
 * (`BAD_OPTION`, `BAD_GROUP_NAME`, `BAD_STATE_MACHINE`, `BAD_VERSION`).
 */
export const partitioned = <Command, Result, Query, Answer>(
  name: string,
  layout: number | PartitionLayout,
  protocol: ProtocolPart<ReplicatesStateMachine>,
  machine: StateMachinePart<Command, Result, Query, Answer> | ((partition: number) => StateMachinePart<Command, Result, Query, Answer>),
  ...parts: ContainerModule[]
): Partitioned<PartitionedClient<Command, Result, Query, Answer>> => {
  const owner = `partitioned(${JSON.stringify(name)}, …)`;
  const { partitions, logs } = checkedLayout(owner, layout);
  const machineOf = (partition: number): ContainerModule => (typeof machine === 'function' ? machine(partition) : machine);
  const groupOf = (log: number): Group<unknown> => {
    if (logs === partitions) return group(`${name}-${partitions}-${log}`, protocol, machineOf(log), partitionPart(log), ...parts);
    const machines = Array.from({ length: Math.ceil((partitions - log) / logs) }, (_, index) => machineOf(log + index * logs));
    return group(`${name}-${partitions}on${logs}-${log}`, protocol, sharedLogPart(owner, machines, log, logs), ...parts);
  };
  return new Partitioned(
    name,
    Array.from({ length: logs }, (_, log) => groupOf(log) as Group<LogClient>),
    partitions,
  );
};

const MAX_LOGS = 10_000;
const MAX_PARTITIONS = 16_384;

const checkedLayout = (owner: string, layout: number | PartitionLayout): Required<PartitionLayout> => {
  const { partitions, logs = partitions, ...unknown } = typeof layout === 'object' && layout !== null ? layout : { partitions: layout };
  const refuse = (problem: string): never => {
    throw new ConfigurationError('BAD_OPTION', `${owner}: ${problem}`);
  };
  const check = (what: string, count: number, max: number): void => {
    if (!Number.isInteger(count) || count < 1 || count > max)
      refuse(`the number of ${what} is ${typeof count === 'number' ? count : describeValue(count)}; use an integer from 1 to ${max}`);
  };
  for (const key of Object.keys(unknown)) refuse(`unknown option ${JSON.stringify(key)}; the options are "partitions" and "logs"`);
  check('partitions', partitions, logs === partitions ? MAX_LOGS : MAX_PARTITIONS);
  check('logs', logs, Math.min(partitions, MAX_LOGS));
  return { partitions, logs };
};

const partitionPart = (partition: number): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(PARTITION).toConstantValue(partition);
  });

const partitionOf = (key: string, partitions: number): number => {
  if (typeof key === 'string') return hash32(key) % partitions;
  throw new RefusedError('BAD_KEY', `the key is ${describeValue(key)}; pass a string as the first argument. Nothing was sent`);
};

/** Creates a client that routes each call by the hash of its key. `logs` holds the clients of the groups, in order. */
export const partitionedClient = (logs: readonly LogClient[], partitions = logs.length): PartitionedClient => {
  const clientOf = (partition: number): LogClient => new PartitionClient(logs[partition % logs.length] as SharedLogClient, partition);
  const clients = partitions === logs.length ? logs : Array.from({ length: partitions }, (_, partition) => clientOf(partition));
  const at = (key: string): LogClient => clients[partitionOf(key, partitions)] as LogClient;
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
