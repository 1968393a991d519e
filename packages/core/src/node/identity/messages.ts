import type { Checkpointed } from '../../consensus/eager-checkpointer.js';
import { message } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that persists the cluster id. It belongs to the built-in group `@nodes`, like the peer-discovery role (`Directory`). */
export const ANNOUNCER = 'introducer';

/**
 * An empty message whose only purpose is to make this node send a frame, and with it the cluster-id header. Sent to a node that may not
 * know the cluster id, or which nodes this one has met.
 */
export interface Announcement {
  readonly kind: 'introduced';
}

/**
 * A node-local message to `ClusterIdAnnouncer`: this node's knowledge of the cluster id has changed, and must be persisted or sent to
 * peers.
 */
export interface ClusterIdUpdate {
  readonly kind: 'identityNews';
}

/** Timer message of a node that has no cluster id yet: the other nodes have had time to report theirs. */
export interface ReplyTimer {
  readonly kind: 'patienceTimer';
}

export type AnnouncerMessage = Announcement | ClusterIdUpdate | ReplyTimer | Checkpointed;

export const announcerWire: Readonly<Record<'introduced', MessageCodec>> = {
  introduced: { ...message<Announcement>('introduced', {}), forStrangers: true },
};
