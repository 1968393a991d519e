import type { Checkpointed } from '../../consensus/eager-checkpointer.js';
import { message } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that persists the cluster id. It is in the same group as the directory. */
export const ANNOUNCER = 'introducer';

/**
 * An empty message that causes a frame, and so an introduction, to be sent to a node that may not know the cluster id, or which nodes this
 * one has met.
 */
export interface Announcement {
  readonly kind: 'introduced';
}

/** Local: there is an update of the cluster id to persist or to announce. */
export interface ClusterIdUpdate {
  readonly kind: 'identityNews';
}

/** Local timer: other nodes have had time to answer. */
export interface ReplyTimer {
  readonly kind: 'patienceTimer';
}

export type AnnouncerMessage = Announcement | ClusterIdUpdate | ReplyTimer | Checkpointed;

export const announcerWire: Readonly<Record<'introduced', MessageCodec>> = {
  introduced: { ...message<Announcement>('introduced', {}), forStrangers: true },
};
