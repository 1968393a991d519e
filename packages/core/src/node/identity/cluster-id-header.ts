import { ascii, type Field, flag, structure } from '../../encoding/fields.js';
import { type BootstrapSet, bootstrapSetField, decodeField, encodeField } from './bootstrap-set.js';

/**
 * The cluster-id header of a frame. Nodes that know the id need only `identity`; others are also sent `more`. While the sender has no id,
 * `founding` holds the voting nodes that it has met so far.
 */
export interface ClusterIdHeader {
  readonly identity: string;
  readonly more?: HeaderDetails;
}

interface HeaderDetails {
  /** The generation of the sender's data directory. */
  readonly generation: string;
  readonly isKnown: boolean;
  readonly founding: BootstrapSet;
}

const moreField = structure<HeaderDetails>({ generation: ascii, isKnown: flag, founding: bootstrapSetField });

const field: Field<ClusterIdHeader> = {
  size: ({ identity, more }) => ascii.size(identity) + (more === undefined ? 0 : moreField.size(more)),
  write({ identity, more }, writer) {
    ascii.write(identity, writer);
    if (more !== undefined) moreField.write(more, writer);
  },
  read(reader) {
    const identity = ascii.read(reader);
    return reader.remaining === 0 ? { identity } : { identity, more: moreField.read(reader) };
  },
};

export const encodeClusterIdHeader = (clusterIdHeader: ClusterIdHeader): Uint8Array => encodeField(field, clusterIdHeader);

/** Decodes an introduction. Throws `MalformedError` on invalid input. */
export const decodeClusterIdHeader = (bytes: Uint8Array): ClusterIdHeader => decodeField(field, bytes);
