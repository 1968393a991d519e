import { message, text } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that publishes this node's metadata (`remark`) to other nodes. It is in the same group as the directory. */
export const REMARKS = 'remarks';

/** Requests another node's remark. */
export interface AskRemark {
  readonly kind: 'askRemark';
}

/** The reply to `AskRemark`. */
export interface Remark {
  readonly kind: 'remark';
  readonly text: string;
}

/** Local: request the remarks of these nodes. */
export interface AskNodes {
  readonly kind: 'askNodes';
  readonly nodes: readonly string[];
}

export type RemarksMessage = AskRemark | Remark | AskNodes;

/** Codecs of the remark messages. Older nodes that do not know these messages drop them. */
export const remarksWire: Readonly<Record<'askRemark' | 'remark', MessageCodec>> = {
  askRemark: { ...message<AskRemark>('askRemark', {}), since: 2 },
  remark: { ...message<Remark>('remark', { text }), since: 2 },
};
