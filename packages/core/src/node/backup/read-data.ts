import { ConfigurationError } from '../../errors.js';
import type { DataCopy, PersistedData } from '../../storage/data-copy.js';
import type { Group } from '../../wiring/group.js';
import { type GroupLike, groupOf } from '../../wiring/group-like.js';
import { parentAmong } from '../../wiring/parent-container.js';
import type { Part } from '../../wiring/part.js';
import type { SalvageReport } from '../../wiring/salvage.js';
import { Scope } from '../../wiring/scope.js';
import { colocated } from '../../wiring/topology.js';
import type { CallsIn, FollowedValue, NamedQueryOf } from '../replicated-log.js';
import { namedCall } from '../value-client.js';
import { recoverFromCopies, type SourceCluster } from './recover-from-copies.js';

/** The function that queries a group's state, with the types of the group's client. */
export type QueryOf<Client> = Client extends { query(query: infer Asked, ...rest: never): Promise<infer Answer> }
  ? (query: Asked) => Answer
  : never;

/** The state of groups as recovered from one node's data. */
export interface ReadData extends SourceCluster {
  /** Returns a report of how far the group's state reaches, and which data is known to be missing. */
  extractOf(group: GroupLike<unknown>): SalvageReport;
  /** Returns a function that queries the group's state. That function rethrows the state machine's errors. */
  queryOf<Client>(group: Group<Client>): QueryOf<Client>;
  /** Returns a query function for a `replicated({ … })` value. It takes the name of a read and its argument. */
  queryOf<Client>(value: FollowedValue<Client>): NamedQueryOf<CallsIn<Client>>;
  /** Deactivates the injected services of the state machines, and deletes their temporary directories. Needed only if there are any. */
  close(): Promise<void>;
}

/**
 * Reads one node's data offline, without starting the node or changing anything, and returns the state of each group as far as that node
 * had it. Use this when the other nodes are permanently lost. The last commands may never have been acknowledged; see `unproven`. Rejects
 * with `StorageError` or `ConfigurationError`.
 *
 *     const data = await readData(fileCopy({ directory: './data/c' }), counters);
 *     data.queryOf(counters)('total');
 */
export const readData = async (copy: DataCopy, ...parts: readonly Part[]): Promise<ReadData> => {
  // The original topology is irrelevant for reading a single node's votes.
  const identityOf = ({ cluster, node }: PersistedData) => ({ self: node, cluster, topology: colocated([node]) });
  const scope = new Scope(parentAmong(parts));
  const gathered = await recoverFromCopies(scope, [copy], identityOf, parts, 'read', () => {}).catch(async (error) => {
    await scope.abort();
    throw error;
  });
  const salvagedOf = (part: GroupLike<unknown>) => {
    const { name } = groupOf(part);
    const salvaged = gathered.groups.get(name);
    if (salvaged === undefined) throw new ConfigurationError('UNKNOWN_GROUP', `group ${name} was not given when the data was read`);
    return salvaged;
  };
  const { groups: _, ...origin } = gathered;
  return {
    ...origin,
    extractOf: salvagedOf,
    queryOf: ((part: GroupLike<unknown>) => (query: unknown, argument?: unknown) =>
      salvagedOf(part).query('group' in part ? namedCall(query, argument) : query)) as ReadData['queryOf'],
    close: () => scope.close(),
  };
};
