import type { LogClient, Members, NodeStatus } from '@synod/core';
import type { ProtocolName } from '../config.js';
import type { Audience } from '../store/audience.js';
import type { Reply } from '../store/reply.js';
import type { Requests } from '../store/request.js';
import type { PeerChannel } from './peers/peer-channel.js';

export type StoreClient = Pick<LogClient<Requests, readonly Reply[], Requests, readonly Reply[]>, 'submit' | 'query' | 'upgrade'>;

/** What stands behind the door: the replicated store, as one node sees it. */
export interface Backend {
  readonly client: StoreClient;
  readonly members: Members;
  /** By which it is replicated: Multi-Paxos unless given. */
  readonly protocol?: ProtocolName;
  /** The group that the store is, in `status().groups`. */
  readonly group: string;
  /** Those at this node who are told what is done; absent if nobody would be. */
  readonly audience?: Audience;
  /** Reports of the local replica; absent if the store has no log. */
  readonly peers?: PeerChannel;
  status(): NodeStatus;
  /** Why the other nodes do not let this one vote, if they have said so. */
  refusal(): string | undefined;
}
