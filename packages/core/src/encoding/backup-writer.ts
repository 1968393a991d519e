import { ByteWriter } from './byte-reader-writer.js';
import { concatBytes } from './concat-bytes.js';
import { crc32 } from './crc32.js';
import { encodeField } from './field-bytes.js';
import { type Field, index, list, orNone, structure, text } from './field-codecs.js';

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
/** Version of a backup whose states are encrypted (`backup-encryption.ts`). */
export const ENCRYPTED_VERSION = 2;
export const MAGIC = new TextEncoder().encode('synod backup');
export const FILE_HEADER_BYTES = MAGIC.length + 8;
export const PART_HEADER_BYTES = 13;

/**
 * The kinds of parts, by their stored number. `piece` holds a whole state chunk or its last fragment; `fragment` holds an earlier
 * fragment. `end` identifies the source cluster; earlier versions ignore its payload. A `piece` that precedes `about` lists the cluster's
 * members. Release 0.14 skips it, so a backup remains usable after a rollback. `encrypted` replaces `fragment` and `piece` in version 2.
 */
export const KINDS = ['about', 'group', 'fragment', 'piece', 'end', 'encrypted'] as const;
export type Kind = (typeof KINDS)[number];

/** A member of the cluster at the time of a backup. */
export interface BackupMember {
  readonly node: string;
  /** The roles as they were assigned. `*` means every role. */
  readonly roles: readonly string[];
  /** The address that the node has advertised, in its transport's format. */
  readonly at: string | undefined;
}

/** The metadata at the start of a backup. */
export interface BackupMetadata {
  readonly cluster: string;
  /** The name of the node that made the backup. */
  readonly node: string;
  /** Start time of the backup, in ms since 1970, on the clock of the node that made it. */
  readonly time: number;
  /**
   * The names of all live groups of the cluster, including any that the backup leaves out. Releases up to 0.14 list only those of the node,
   * and releases up to 0.6 only the included ones.
   */
  readonly groups: readonly string[];
  /** The members of all groups. Absent in a saved state, and in a backup of release 0.14 or earlier. */
  readonly members?: readonly BackupMember[];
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

/** A backup is a `header`, then each `group` followed by its `state` or `encrypted` parts, and the `end`. */
export type BackupPart =
  | { readonly kind: 'header'; readonly metadata: BackupMetadata; readonly isEncrypted: boolean }
  | { readonly kind: 'group'; readonly group: GroupState }
  /** `ends` is true in the last fragment of a chunk. */
  | { readonly kind: 'state'; readonly bytes: Uint8Array; readonly ends: boolean }
  | { readonly kind: 'encrypted'; readonly bytes: Uint8Array }
  /** `founding` is the encoded set of founding nodes, which identifies the cluster. It is empty if the cluster had no id yet. */
  | { readonly kind: 'end'; readonly founding: Uint8Array };

export const membersField: Field<readonly BackupMember[]> = list(
  structure<BackupMember>({ node: text, roles: list(text, 4), at: orNone(text) }),
  9,
);
export const metadataField: Field<BackupMetadata> = structure<Omit<BackupMetadata, 'members'>>({
  cluster: text,
  node: text,
  time: index,
  groups: list(text, 4),
});
export const groupField: Field<GroupState> = structure<GroupState>({ name: text, protocol: text, role: text, next: index, logTime: index });

const EMPTY_BYTES = new Uint8Array(0);

export class BackupWriter {
  #checksum = 0;

  encode(part: BackupPart): Uint8Array {
    switch (part.kind) {
      case 'header':
        return this.#encodeHeader(part.metadata, part.isEncrypted ? ENCRYPTED_VERSION : VERSION);
      case 'group':
        return this.#encodePart('group', encodeField(groupField, part.group));
      case 'state':
        return this.#encodePart(part.ends ? 'piece' : 'fragment', part.bytes);
      case 'encrypted':
        return this.#encodePart('encrypted', part.bytes);
      case 'end':
        return this.#encodePart('end', part.founding);
    }
  }

  #encodeHeader(metadata: BackupMetadata, version: number): Uint8Array {
    const writer = new ByteWriter(FILE_HEADER_BYTES, true);
    for (const byte of MAGIC) writer.u8(byte);
    writer.u32(version);
    this.#checksum = crc32(writer.bytes, 0, 0, writer.length);
    writer.u32(this.#checksum);
    const members = metadata.members === undefined ? EMPTY_BYTES : this.#encodePart('piece', encodeField(membersField, metadata.members));
    return concatBytes([writer.bytes, members, this.#encodePart('about', encodeField(metadataField, metadata))]);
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

export async function* encodeBackup(parts: AsyncIterable<BackupPart>): AsyncGenerator<Uint8Array, void, undefined> {
  const writer = new BackupWriter();
  for await (const part of parts) yield writer.encode(part);
}
