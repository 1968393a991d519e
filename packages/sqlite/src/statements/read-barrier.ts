import type { LogClient, QueryOptions } from '@synod/core';
import { BARRIER, type SqlLogEntry } from './entry.js';
import { LocalReplica } from './local-replica.js';

/** Resolves with this node's replica once it is as up to date as `consistency` requires. Undefined if the node has none in this thread. */
export const awaitLocalReplica = async (
  log: Pick<LogClient<SqlLogEntry, unknown, typeof BARRIER, unknown>, 'query'>,
  node: string,
  options: QueryOptions,
): Promise<LocalReplica | undefined> => {
  const ask = async (queryOptions: QueryOptions): Promise<LocalReplica | undefined> => {
    const replica = LocalReplica.find(await log.query(BARRIER, queryOptions));
    return replica?.services.node === node ? replica : undefined;
  };
  // If another node answered the query, as happens for linearizable reads while the leader does not respond to this node, repeat it as a
  // sequential read. That always goes to the local replica, and waits until it has reached the first answer's log position.
  return (await ask(options)) ?? ask({ ...options, consistency: 'sequential' });
};
