import { ByteWriter } from './byte-reader-writer.js';
import { concatBytes } from './concat-bytes.js';
import { crc32 } from './crc32.js';
import { encodeField } from './field-bytes.js';
import { type Field, index, list, structure, text } from './field-codecs.js';

/**
 * Version of the backup format. A backup is a header followed by parts:
 *
 *     header: the 12 characters `synod backup`, u32 version, u32 crc32 of these 16 bytes
 *     part:   u8 kind, u32 length, u32 crc32 of the payload, u32 crc32 of these 9 bytes, payload
 *
 * The second checksum of each part is chained from that of the previous part, or of the header. The last one therefore covers the whole
 * backup, and a missing, duplicated or foreign part is detected immediately. Numbers are big-endian.
 */
export const VERSION = 1;
export const MAGIC = new TextEncoder().encode('synod backup');
export const FILE_HEADER_BYTES = MAGIC.length + 8;
export const PART_HEADER_BYTES = 13;

/**
 * The kinds of parts, in their order in a backup. `piece` holds a whole state chunk or its last fragment; `fragment` holds an earlier
 * fragment. `end` identifies the source cluster; earlier versions ignore its payload.
 */
export const KINDS = ['about', 'group', 'fragment', 'piece', 'end'] as const;
export type Kind = (typeof KINDS)[number];

/** The metadata at the start of a backup. */
export interface BackupMetadata {
  readonly cluster: string;
  /** The name of the node that made the backup. */
  readonly node: string;
  /** Start time of the backup, in ms since 1970, on the clock of the node that made it. */
  readonly time: number;
  /** The names of all groups of the node, including any that the backup leaves out. Releases up to 0.6 list only the included ones. */
  readonly groups: readonly string[];
}

/** The metadata that precedes a group's state in a backup. */
export interface GroupState {
  readonly name: string;
  /** The protocol's name and version. */
  readonly protocol: string;
  /** The role that loads this state as its checkpoint when the backup is restored. */
  readonly role: string;
  /** The state includes all slots up to `next - 1`. */
  readonly next: number;
  /** The timestamp that the group's replicated log had reached when the state was captured, in ms since 1970. */
  readonly logTime: number;
}

export const metadataField: Field<BackupMetadata> = structure<BackupMetadata>({
  cluster: text,
  node: text,
  time: index,
  groups: list(text, 4),
});
export const groupField: Field<GroupState> = structure<GroupState>({ name: text, protocol: text, role: text, next: index, logTime: index });

const EMPTY_BYTES = new Uint8Array(0);

export class BackupWriter {
  #checksum = 0;

  encodeHeader(metadata: BackupMetadata): Uint8Array {
    const writer = new ByteWriter(FILE_HEADER_BYTES, true);
    for (const byte of MAGIC) writer.u8(byte);
    writer.u32(VERSION);
    this.#checksum = crc32(writer.bytes, 0, 0, writer.length);
    writer.u32(this.#checksum);
    return concatBytes([writer.bytes, this.#encodePart('about', encodeField(metadataField, metadata))]);
  }

  encodeGroup(state: GroupState): Uint8Array {
    return this.#encodePart('group', encodeField(groupField, state));
  }

  /** Encodes a fragment of state. `ends` is true if it is the last fragment of a chunk. */
  encodeStateFragment(bytes: Uint8Array, ends: boolean): Uint8Array {
    return this.#encodePart(ends ? 'piece' : 'fragment', bytes);
  }

  /**
   * Encodes the final part of a backup. `founding` is the encoded set of founding nodes, which identifies the cluster; omit it if the
   * cluster has no id yet.
   */
  encodeTrailer(founding: Uint8Array = EMPTY_BYTES): Uint8Array {
    return this.#encodePart('end', founding);
  }

  #encodePart(kind: Kind, payload: Uint8Array): Uint8Array {
    const writer = new ByteWriter(PART_HEADER_BYTES + payload.length, true);
    writer.u8(KINDS.indexOf(kind));
    writer.u32(payload.length);
    writer.u32(crc32(payload));
    this.#checksum = crc32(writer.bytes, this.#checksum, 0, writer.length);
    writer.u32(this.#checksum);
    writer.bytes.set(payload, PART_HEADER_BYTES);
    return writer.bytes;
  }
}
