import type { RecoveredRole } from '../../actor/actor.js';
import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { concatBytes } from '../../encoding/concat-bytes.js';
import { encodeField } from '../../encoding/field-bytes.js';
import { ascii, flag, list, orNone, structure, text, trailing } from '../../encoding/field-codecs.js';
import { StorageError } from '../../errors.js';
import { lastRecordOf } from '../../storage/with-last-records.js';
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
  readonly advertised?: readonly AdvertisedGroups[] | undefined;
}

const FORMAT = 1;
const advertised = trailing(list(structure<AdvertisedGroups>({ node: ascii, groups: text }), 5));
const recordField = structure<DirectoryRecord>({ ...gossipFields, founders: orNone(founders), hasLeft: flag, advertised });

export const encodeDirectoryRecord = (state: DirectoryRecord): Uint8Array => {
  const advertised = state.advertised?.length ? state.advertised : undefined;
  return concatBytes([Uint8Array.of(FORMAT), encodeField(recordField, { ...state, advertised })]);
};

/** Throws `MalformedError` or `StorageError` (`UNKNOWN_FORMAT`). */
export const lastDirectoryRecord = (recovered: RecoveredRole | undefined): DirectoryRecord | undefined => {
  const last = lastRecordOf(recovered);
  if (last === undefined) return undefined;
  const reader = new ByteReader(last);
  if (reader.u8() !== FORMAT)
    throw new StorageError(
      'UNKNOWN_FORMAT',
      "this node's stored peer directory was written by a newer version of Synod. Install that version or a later one on this node. The data is unchanged",
    );
  return recordField.read(reader);
};
