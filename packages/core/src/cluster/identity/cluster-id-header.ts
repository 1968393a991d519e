import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { ascii, flag, structure, trailing } from '../../encoding/field-codecs.js';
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
  /** True if the sender knows the cluster id. */
  readonly isKnown: boolean;
  /** The nodes that had met when the cluster got its id or, while the sender has no id, the voting nodes that it has met so far. */
  readonly founding: BootstrapSet;
  /** True if the sender has restored data, and no id yet. Releases up to 0.13 neither send nor read it. */
  readonly isRestored?: boolean | undefined;
}

const detailsField = structure<HeaderDetails>({
  generation: ascii,
  isKnown: flag,
  founding: bootstrapSetField,
  isRestored: trailing(flag),
});

const field = structure<ClusterIdHeader>({ identity: ascii, more: trailing(detailsField) });

export const encodeClusterIdHeader = (clusterIdHeader: ClusterIdHeader): Uint8Array => encodeField(field, clusterIdHeader);

/** Decodes a cluster-id header. Throws `MalformedError` on invalid input. */
export const decodeClusterIdHeader = (bytes: Uint8Array): ClusterIdHeader => decodeField(field, bytes);
