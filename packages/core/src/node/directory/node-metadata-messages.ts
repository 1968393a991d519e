import { message, text } from '../../encoding/fields.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/** Name of the role that publishes this node's metadata (`remark`) to other nodes. It is in the same group as the directory. */
export const NODE_METADATA = 'remarks';

/** Requests another node's remark. */
export interface MetadataRequest {
  readonly kind: 'askRemark';
}

/** The reply to `MetadataRequest`. */
export interface MetadataResponse {
  readonly kind: 'remark';
  readonly text: string;
}

/** Local: request the remarks of these nodes. */
export interface RefreshMetadata {
  readonly kind: 'askNodes';
  readonly nodes: readonly string[];
}

export type MetadataMessage = MetadataRequest | MetadataResponse | RefreshMetadata;

/** Codecs of the remark messages. Older nodes that do not know these messages drop them. */
export const metadataWire: Readonly<Record<'askRemark' | 'remark', MessageCodec>> = {
  askRemark: { ...message<MetadataRequest>('askRemark', {}), since: 2 },
  remark: { ...message<MetadataResponse>('remark', { text }), since: 2 },
};
