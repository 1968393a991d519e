import type { Checkpointed } from '../../consensus/small-state.js';
import { message } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that persists the cluster id. It is in the same group as the directory. */
export const INTRODUCER = 'introducer';

/**
 * An empty message that causes a frame, and so an introduction, to be sent to a node that may not know the cluster id, or which nodes this
 * one has met.
 */
export interface Introduced {
  readonly kind: 'introduced';
}

/** Local: there is an update of the cluster id to persist or to announce. */
export interface IdentityNews {
  readonly kind: 'identityNews';
}

/** Local timer: other nodes have had time to answer. */
export interface PatienceTimer {
  readonly kind: 'patienceTimer';
}

export type IntroducerMessage = Introduced | IdentityNews | PatienceTimer | Checkpointed;

export const introducerWire: Readonly<Record<'introduced', MessageCodec>> = {
  introduced: { ...message<Introduced>('introduced', {}), forStrangers: true },
};
