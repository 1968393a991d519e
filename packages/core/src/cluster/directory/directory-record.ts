import type { RecoveredRole } from '../../actor/actor.js';
import { ByteReader, ByteWriter } from '../../encoding/byte-reader-writer.js';
import { ascii, flag, list, orNone, structure, text } from '../../encoding/field-codecs.js';
import { StorageError } from '../../errors.js';
import { type AdvertisedGroups, type Founder, founders, type GossipState, gossipFields } from '../messages/directory.js';

/** The state that peer discovery (`Directory`) persists: node addresses, group memberships, and the cluster's initial nodes. */
export interface DirectoryRecord extends GossipState {
  /**
   * The cluster's initial nodes and their roles. Undefined while they need not be stored: on a client, or if the program lists them and the
   * membership has never changed.
   */
  readonly founders: readonly Founder[] | undefined;
  /** True if this node was removed from the cluster while it had its current data. It then no longer advertises its address. */
  readonly hasLeft: boolean;
  /**
   * The groups that other members reported running without this node. Stored after the other fields, and only if not empty; earlier
   * releases ignore it.
   */
  readonly advertised?: readonly AdvertisedGroups[];
}

const FORMAT = 1;
const recordField = structure<Omit<DirectoryRecord, 'advertised'>>({ ...gossipFields, founders: orNone(founders), hasLeft: flag });
const advertisedField = list(structure<AdvertisedGroups>({ node: ascii, groups: text }), 5);

export const encodeDirectoryRecord = (state: DirectoryRecord): Uint8Array => {
  const { advertised = [] } = state;
  const writer = new ByteWriter(1 + recordField.size(state) + (advertised.length > 0 ? advertisedField.size(advertised) : 0));
  writer.u8(FORMAT);
  recordField.write(state, writer);
  if (advertised.length > 0) advertisedField.write(advertised, writer);
  return writer.bytes;
};

/**
 * Returns the last persisted directory state, or undefined if there is none. Throws `MalformedError` or `StorageError` (`UNKNOWN_FORMAT`).
 */
export const lastDirectoryRecord = (recovered: RecoveredRole | undefined): DirectoryRecord | undefined => {
  const last = [...(recovered?.checkpoint ?? []), ...(recovered?.records ?? [])].at(-1);
  if (last === undefined) return undefined;
  const reader = new ByteReader(last);
  if (reader.u8() !== FORMAT)
    throw new StorageError(
      'UNKNOWN_FORMAT',
      "this node's stored peer directory was written by a newer version of Synod. Install that version or a later one on this node. The data is unchanged",
    );
  const state = recordField.read(reader);
  return reader.remaining > 0 ? { ...state, advertised: advertisedField.read(reader) } : state;
};
