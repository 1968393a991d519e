import { message, text } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';

/**
 * Name of the role that publishes this node's metadata (the `remark` option) to other nodes. It belongs to the built-in group `@nodes`,
 * like the peer-discovery role (`Directory`).
 */
export const NODE_METADATA = 'remarks';

/** Requests another node's metadata: the string in its `remark` option. */
export interface MetadataRequest {
  readonly kind: 'metadataRequest';
}

/** The reply to `MetadataRequest`. */
export interface MetadataResponse {
  readonly kind: 'metadataResponse';
  readonly text: string;
}

/** A node-local message that makes the metadata role ask these nodes for their metadata (`remark`) again. */
export interface RefreshMetadata {
  readonly kind: 'refreshMetadata';
  readonly nodes: readonly string[];
}

export type MetadataMessage = MetadataRequest | MetadataResponse | RefreshMetadata;

/**
 * Codecs of the request and reply that fetch a node's metadata string (its `remark` option). Nodes of older releases drop these messages.
 */
export const metadataWire: Readonly<Record<'metadataRequest' | 'metadataResponse', MessageCodec>> = {
  metadataRequest: { ...message<MetadataRequest>('metadataRequest', {}), since: 2 },
  metadataResponse: { ...message<MetadataResponse>('metadataResponse', { text }), since: 2 },
};
