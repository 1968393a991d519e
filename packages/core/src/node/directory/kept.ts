import type { RecoveredRole } from '../../actor/actor.js';
import { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { ascii, flag, list, orNone, structure, text } from '../../encoding/fields.js';
import { StorageError } from '../../errors.js';
import { type Advertised, type Founder, founders, type News, newsFields } from './messages.js';

/** What the directory of a node keeps. */
export interface Kept extends News {
  /** The topology that the cluster began with; undefined as long as it says no more than the program does. */
  readonly founders: readonly Founder[] | undefined;
  /** The node was a member with these data, and is none any more. */
  readonly hasLeft: boolean;
  /** Stored after the other fields, and only if there is any: earlier releases ignore it. */
  readonly advertised?: readonly Advertised[];
}

const FORMAT = 1;
const kept = structure<Omit<Kept, 'advertised'>>({ ...newsFields, founders: orNone(founders), hasLeft: flag });
const advertisedField = list(structure<Advertised>({ node: ascii, groups: text }), 5);

export const encodeKept = (state: Kept): Uint8Array => {
  const { advertised = [] } = state;
  const writer = new ByteWriter(1 + kept.size(state) + (advertised.length > 0 ? advertisedField.size(advertised) : 0));
  writer.u8(FORMAT);
  kept.write(state, writer);
  if (advertised.length > 0) advertisedField.write(advertised, writer);
  return writer.bytes;
};

/** What was kept last; undefined if nothing was. Throws `MalformedError`, and `StorageError` (`UNKNOWN_FORMAT`). */
export const lastKept = (recovered: RecoveredRole | undefined): Kept | undefined => {
  const last = [...(recovered?.checkpoint ?? []), ...(recovered?.records ?? [])].at(-1);
  if (last === undefined) return undefined;
  const reader = new ByteReader(last);
  if (reader.u8() !== FORMAT)
    throw new StorageError(
      'UNKNOWN_FORMAT',
      'what this node keeps of other nodes was written by a newer version of Synod: install that version on this node, or a later one; its data are as they were',
    );
  const state = kept.read(reader);
  return reader.remaining > 0 ? { ...state, advertised: advertisedField.read(reader) } : state;
};
