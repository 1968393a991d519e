import type { LogClient, QueryOptions } from '@synod/core';
import { BARRIER, type Entry } from './entry.js';
import { LocalReplica } from './local-replica.js';

/** Resolves with this node's replica once it is as up to date as `consistency` requires. Undefined if the node has none in this thread. */
export const awaitLocalReplica = async (
  log: Pick<LogClient<Entry, unknown, typeof BARRIER, unknown>, 'query'>,
  node: string,
  options: QueryOptions,
): Promise<LocalReplica | undefined> => {
  const ask = async (given: QueryOptions): Promise<LocalReplica | undefined> => {
    const replica = LocalReplica.find(await log.query(BARRIER, given));
    return replica?.services.node === node ? replica : undefined;
  };
  // While the leader does not respond to this node, another node answers its linearizable reads. A sequential read always goes to the local
  // replica, and waits until that has reached the position of the first answer.
  return (await ask(options)) ?? ask({ ...options, consistency: 'sequential' });
};
