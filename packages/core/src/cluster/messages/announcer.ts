import type { CheckpointDurable } from '../../consensus/eager-checkpointer.js';
import { message } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that persists the cluster id. It belongs to the built-in group `@nodes`, like the peer-discovery role (`Directory`). */
export const ANNOUNCER = 'introducer';

/**
 * An empty message whose only purpose is to make this node send a frame, and with it the cluster-id header. Sent to a node that may not
 * know the cluster id, or which nodes this one has met.
 */
export interface ClusterIdAnnouncement {
  readonly kind: 'clusterIdAnnouncement';
}

/**
 * A node-local message to `ClusterIdAnnouncer`: this node's knowledge of the cluster id has changed, and must be persisted or sent to
 * peers.
 */
export interface ClusterIdUpdate {
  readonly kind: 'clusterIdUpdate';
}

/** Timer message of a node that has no cluster id yet: the other nodes have had time to report theirs. */
export interface ClusterIdWaitTimer {
  readonly kind: 'clusterIdWaitTimer';
}

export type AnnouncerMessage = ClusterIdAnnouncement | ClusterIdUpdate | ClusterIdWaitTimer | CheckpointDurable;

export const announcerWire: Readonly<Record<'clusterIdAnnouncement', MessageCodec>> = {
  clusterIdAnnouncement: { ...message<ClusterIdAnnouncement>('clusterIdAnnouncement', {}), isAcceptedFromAnyCluster: true },
};
