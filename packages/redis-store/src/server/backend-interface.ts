import type { LogClient, Members } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import type { StoreMemory } from '../memory/store-memory.js';
import type { ProtocolName } from '../protocol-name.js';
import type { LocalListeners } from '../store/local-listeners.js';
import type { Reply } from '../store/reply.js';
import type { Requests } from '../store/request-types.js';
import type { PeerChannel } from './peers/peer-channel.js';

export type StoreClient = Pick<LogClient<Requests, readonly Reply[], Requests, readonly Reply[]>, 'submit' | 'query' | 'upgrade'>;

/** The replicated store, as the Redis server of one node sees it. */
export interface Backend {
  readonly client: StoreClient;
  readonly members: Members;
  /** The protocol that replicates the store. Default: Multi-Paxos. */
  readonly protocol?: ProtocolName;
  /** The name of the consensus group that replicates the store, under which the node's status lists it in `groups`. */
  readonly group: string;
  /** The blocked clients and subscribers that the local replica notifies; absent if the replica sends no notifications. */
  readonly listeners?: LocalListeners;
  /**
   * The channel on which the local replica reports messages from other nodes' Redis servers, and log entries skipped by a snapshot. Absent
   * if the store has no log.
   */
  readonly peers?: PeerChannel;
  /** The node's memory budget; absent if the store does not manage it. */
  readonly memory?: Pick<StoreMemory, 'budgetBytes' | 'heapLimitBytes' | 'isFull' | 'replica'>;
  /** Returns the node's status, which may lack the state's current digest. */
  status(): ClosedNodeStatus;
  /** Returns the reason why the other nodes do not let this node vote, if they have reported one. */
  refusal(): string | undefined;
}
