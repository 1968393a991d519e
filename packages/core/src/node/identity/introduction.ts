import { ascii, type Field, flag, structure } from '../../encoding/fields.js';
import { decoded, encoded, type Founding, foundingField } from './founding.js';

/**
 * The cluster-id header of a frame. Nodes that know the id need only `identity`; others are also sent `more`. While the sender has no id,
 * `founding` holds the voting nodes that it has met so far.
 */
export interface Introduction {
  readonly identity: string;
  readonly more?: More;
}

interface More {
  /** The generation of the sender's data directory. */
  readonly generation: string;
  readonly isKnown: boolean;
  readonly founding: Founding;
}

const moreField = structure<More>({ generation: ascii, isKnown: flag, founding: foundingField });

const field: Field<Introduction> = {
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

export const writeIntroduction = (introduction: Introduction): Uint8Array => encoded(field, introduction);

/** Decodes an introduction. Throws `MalformedError` on invalid input. */
export const readIntroduction = (bytes: Uint8Array): Introduction => decoded(field, bytes);
