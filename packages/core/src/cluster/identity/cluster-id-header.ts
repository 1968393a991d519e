import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { ascii, flag, structure, trailing } from '../../encoding/field-codecs.js';
import { hash32 } from '../../encoding/hash32.js';
import type { HandshakeMessage } from '../../transport/cluster-handshake-interface.js';
import { type BootstrapSet, bootstrapSetField } from './founding-nodes.js';

/**
 * The frame header that identifies the sender's cluster. Nodes that know the cluster id are sent only the id (`identity`); others also get
 * the details needed to create or adopt it (`more`).
 */
export interface ClusterIdHeader {
  readonly identity: string;
  readonly more?: HeaderDetails | undefined;
}

interface HeaderDetails {
  /** The random id of the sender's data directory, which changes if the node loses its data. */
  readonly generation: string;
  readonly isKnown: boolean;
  /** The nodes that had met when the cluster got its id or, while the sender has no id, the voting nodes that it has met so far. */
  readonly founding: BootstrapSet;
  /** True if the sender has restored data, and no id yet. */
  readonly isRestored?: boolean | undefined;
}

const detailsField = structure<HeaderDetails>({
  generation: ascii,
  isKnown: flag,
  founding: bootstrapSetField,
  isRestored: trailing(flag),
});

const field = structure<ClusterIdHeader>({ identity: ascii, more: trailing(detailsField) });

/** The group id that marks a message in a frame as the cluster-id header. No other group has it. */
const HEADER_GROUP_ID = hash32('@introduction/1');

/** Encodes a cluster-id header as the first message of a frame. */
export const encodeHeader = (header: ClusterIdHeader): HandshakeMessage => ({ group: HEADER_GROUP_ID, bytes: encodeField(field, header) });

/** Extracts the cluster-id header from a message. Returns undefined for any other message. */
export const clusterIdHeaderIn = ({ group, bytes }: HandshakeMessage): Uint8Array | undefined =>
  group === HEADER_GROUP_ID ? bytes : undefined;

/** Decodes a cluster-id header. Throws `MalformedError` on invalid input. */
export const decodeClusterIdHeader = (bytes: Uint8Array): ClusterIdHeader => decodeField(field, bytes);
