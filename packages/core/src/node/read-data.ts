import { ConfigurationError } from '../errors.js';
import type { DataCopy, LeftData } from '../storage/data-copy.js';
import type { Group } from '../wiring/group.js';
import { type GroupLike, groupOf } from '../wiring/group-like.js';
import { parentAmong } from '../wiring/parent-container.js';
import type { Part } from '../wiring/part.js';
import type { Extract } from '../wiring/salvage.js';
import { Scope } from '../wiring/scope.js';
import { colocated } from '../wiring/topology.js';
import { gather, type Origin } from './gather.js';
import type { CallsIn, FollowedValue, NamedQueryOf } from './replicated-log.js';
import { namedCall } from './value-client.js';

/** The function that queries a group's state, with the types of the group's client. */
export type QueryOf<Client> = Client extends { query(query: infer Asked, ...rest: never): Promise<infer Answer> }
  ? (query: Asked) => Answer
  : never;

/** The state of groups, as far as one node knew it. */
export interface ReadData extends Origin {
  /** How far the group's state goes, and what is known to be missing. */
  extractOf(group: GroupLike<unknown>): Extract;
  /** Queries the state. Throws what the state machine throws. */
  queryOf<Client>(group: Group<Client>): QueryOf<Client>;
  /** The same for `replicated({ … })`: the function takes the name of a read and its argument. */
  queryOf<Client>(value: FollowedValue<Client>): NamedQueryOf<CallsIn<Client>>;
  /** Deactivates the injected services of the state machines, and deletes their temporary directories. Needed only if there are any. */
  close(): Promise<void>;
}

/**
 * Reads the data of one node, without starting it or changing anything: the state of each group, as far as this node had it. Use it when
 * the other nodes are lost for good. The last commands may never have been acknowledged: see `unproven`. Rejects with `StorageError` or
 * `ConfigurationError`.
 *
 *     const data = await readData(fileCopy({ directory: './data/c' }), counters);
 *     data.queryOf(counters)('total');
 */
export const readData = async (copy: DataCopy, ...parts: readonly Part[]): Promise<ReadData> => {
  // Which other nodes there were makes no difference to reading one node's votes.
  const identityOf = ({ cluster, node }: LeftData) => ({ self: node, cluster, topology: colocated([node]) });
  const scope = new Scope(parentAmong(parts));
  const gathered = await gather(scope, [copy], identityOf, parts, 'read', () => {}).catch(async (error) => {
    await scope.abort();
    throw error;
  });
  const salvagedOf = (part: GroupLike<unknown>) => {
    const { name } = groupOf(part);
    const salvaged = gathered.groups.get(name);
    if (salvaged === undefined) throw new ConfigurationError('UNKNOWN_GROUP', `group ${name} was not given when the data were read`);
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
