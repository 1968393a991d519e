import { ConfigurationError } from '../../errors.js';
import { namedCall } from '../../replicated/value-client.js';
import type { CallsIn, FollowedValue, NamedQueryOf } from '../../replicated/value-client-types.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';
import type { SalvageReport } from '../../storage/salvage-interfaces.js';
import { ContainerScope } from '../../wiring/container-scope.js';
import type { Group } from '../../wiring/group.js';
import { type GroupLike, groupOf } from '../../wiring/group-like.js';
import type { Part } from '../../wiring/node-module.js';
import { parentAmong } from '../../wiring/parent-container.js';
import { colocated } from '../../wiring/topology.js';
import { recoverFromCopies, type SourceCluster } from './recover-from-copies.js';

/** The function that queries a group's state, with the types of the group's client. */
export type QueryOf<Client> = Client extends { query(query: infer Asked, ...rest: never): Promise<infer Answer> }
  ? (query: Asked) => Answer
  : never;

/** The state of groups as recovered from one node's data. */
export interface ReadData extends SourceCluster, AsyncDisposable {
  /** Returns a report of how many of the group's log slots were recovered from the node's data, and how many are known to be missing. */
  extractOf(group: GroupLike<unknown>): SalvageReport;
  /** Returns a function that queries the group's state. That function rethrows the state machine's errors. */
  queryOf<Client>(group: Group<Client>): QueryOf<Client>;
  /**
   * Returns a function that queries the recovered state of a `replicated({ … })` value. That function takes the name of one of the value's
   * `reads`, and its argument.
   */
  queryOf<Client>(value: FollowedValue<Client>): NamedQueryOf<CallsIn<Client>>;
  /** Deactivates the injected services of the state machines, and deletes their temporary directories. Needed only if there are any. */
  close(): Promise<void>;
}

/**
 * Reads one node's data offline, without starting the node or changing anything, and returns the state of each group as far as that node
 * had it. Use this when the other nodes are permanently lost. The last commands may never have been acknowledged;
 * `SalvageReport.unproven` counts such slots. Rejects with `StorageError` or `ConfigurationError`.
 *
 *     const data = await readData(fileCopy({ directory: './data/c' }), counters);
 *     data.queryOf(counters)('total');
 */
export const readData = async (copy: DataCopy, ...parts: readonly Part[]): Promise<ReadData> => {
  // Use a one-node topology: only one node's votes are read, so the cluster's real nodes and quorums do not matter.
  const identityOf = ({ cluster, node }: PersistedData) => ({ self: node, cluster, topology: colocated([node]) });
  const scope = new ContainerScope(parentAmong(parts));
  const recovered = await recoverFromCopies(scope, [copy], parts, { purpose: 'read', identityOf }).catch(scope.abortWith);
  const salvagedOf = (part: GroupLike<unknown>) => {
    const { name } = groupOf(part);
    const salvaged = recovered.groups.get(name)?.salvaged;
    if (salvaged === undefined) throw new ConfigurationError('UNKNOWN_GROUP', `group ${name} was not given when the data was read`);
    return salvaged;
  };
  const { groups: _, ...origin } = recovered;
  return {
    ...origin,
    extractOf: salvagedOf,
    queryOf: ((part: GroupLike<unknown>) => (query: unknown, argument?: unknown) =>
      salvagedOf(part).query('group' in part ? namedCall(query, argument) : query)) as ReadData['queryOf'],
    close: () => scope.close(),
    [Symbol.asyncDispose]: () => scope.close(),
  };
};
