import { StorageError } from '../errors.js';
import {
  type BackupMetadata,
  FILE_HEADER_BYTES,
  type GroupState,
  groupField,
  KINDS,
  type Kind,
  MAGIC,
  metadataField,
  PART_HEADER_BYTES,
  VERSION,
} from './backup-writer.js';
import { ByteReader, MalformedError, sameBytes } from './byte-reader-writer.js';
import { concatBytes } from './concat-bytes.js';
import { crc32 } from './crc32.js';
import { decodeExactly } from './field-bytes.js';

export interface Backup extends BackupMetadata {
  /** Each group's metadata and state machine snapshot. `pieces` are the snapshot's chunks, split as the replica produced them. */
  readonly states: readonly (GroupState & { readonly pieces: readonly Uint8Array[] })[];
  /** The encoded set of founding nodes, which identifies the cluster that the backup came from; empty if that cluster had no id yet. */
  readonly founding: Uint8Array;
}

interface PartHeader {
  readonly kind: Kind;
  readonly length: number;
  readonly checksum: number;
}

/** Max number of wrong bytes among the 12 magic bytes for a file to count as a corrupt backup rather than as some other file. */
const MAX_WRONG_MAGIC_BYTES = 4;

/** Streaming parser for backups; accepts input in chunks of any size. Throws `StorageError`. */
export class BackupReader {
  readonly #byteQueue = new ByteQueue();
  #checksum = 0;
  #hasReadHeader = false;
  #partHeader: PartHeader | undefined;
  #backupMetadata: BackupMetadata | undefined;
  readonly #states: (GroupState & { readonly pieces: Uint8Array[] })[] = [];
  #fragments: Uint8Array[] = [];
  /** The payload of the final `end` part, once it has been read. */
  #endPayload: Uint8Array | undefined;

  /** `label` names the backup in error messages. */
  constructor(private readonly label: string) {}

  add(bytes: Uint8Array): this {
    this.#byteQueue.add(bytes);
    if (!this.#hasReadHeader) {
      const fileHeader = this.#byteQueue.take(FILE_HEADER_BYTES);
      if (fileHeader === undefined) return this;
      this.#readFileHeader(fileHeader);
    }
    while (this.#readPart());
    return this;
  }

  /** The metadata at the start of the backup, once it has been read. */
  get metadata(): BackupMetadata | undefined {
    return this.#backupMetadata;
  }

  /** Removes and returns the chunks that were parsed so far, for a caller that cannot hold the whole backup. */
  takeChunks(): Backup['states'] {
    return this.#states.map((state) => ({ ...state, pieces: state.pieces.splice(0) }));
  }

  /** Returns the parsed backup. Call this after all bytes were added. */
  finish(): Backup {
    if (!this.#hasReadHeader) {
      const bytes = this.#byteQueue.take(this.#byteQueue.length) as Uint8Array;
      if (!sameBytes(bytes.subarray(0, MAGIC.length), MAGIC.subarray(0, bytes.length))) throw this.#notABackupError();
    }
    if (this.#endPayload === undefined || this.#backupMetadata === undefined)
      throw new StorageError(
        'BACKUP_TRUNCATED',
        `${this.label} is truncated: it ends after ${this.#byteQueue.consumed + this.#byteQueue.length} bytes, and the end of the backup is missing. Copy it again, or use another backup`,
      );
    return { ...this.#backupMetadata, states: this.#states, founding: this.#endPayload };
  }

  #readFileHeader(bytes: Uint8Array): void {
    const magic = bytes.subarray(0, MAGIC.length);
    if (MAGIC.filter((byte, i) => magic[i] !== byte).length > MAX_WRONG_MAGIC_BYTES) throw this.#notABackupError();
    const reader = new ByteReader(bytes.subarray(MAGIC.length));
    const version = reader.u32();
    this.#checksum = crc32(bytes, 0, 0, FILE_HEADER_BYTES - 4);
    if (reader.u32() !== this.#checksum) throw this.#corruptError();
    if (version !== VERSION)
      throw new StorageError(
        'BACKUP_VERSION',
        `${this.label} is a backup in format ${version}, but this version of Synod reads format ${VERSION}. Use the version that created it, or a later one`,
      );
    this.#hasReadHeader = true;
  }

  /** Parses the next part. Returns false if more input is needed. */
  #readPart(): boolean {
    if (this.#endPayload !== undefined && this.#byteQueue.length > 0) throw this.#corruptError();
    if (this.#partHeader === undefined) {
      const head = this.#byteQueue.take(PART_HEADER_BYTES);
      if (head === undefined) return false;
      this.#partHeader = this.#parsePartHeader(head);
    }
    const payload = this.#byteQueue.take(this.#partHeader.length);
    if (payload === undefined) return false;
    const { kind, checksum } = this.#partHeader;
    if (crc32(payload) !== checksum) throw this.#corruptError();
    this.#partHeader = undefined;
    try {
      this.#handlePart(kind, payload);
    } catch (error) {
      throw error instanceof MalformedError ? this.#corruptError() : error;
    }
    return true;
  }

  #parsePartHeader(bytes: Uint8Array): PartHeader {
    const reader = new ByteReader(bytes);
    const kind = KINDS[reader.u8()];
    const [length, checksum] = [reader.u32(), reader.u32()];
    this.#checksum = crc32(bytes, this.#checksum, 0, PART_HEADER_BYTES - 4);
    if (reader.u32() !== this.#checksum || kind === undefined) throw this.#corruptError();
    return { kind, length, checksum };
  }

  #handlePart(kind: Kind, payload: Uint8Array): void {
    switch (kind) {
      case 'about':
        this.#backupMetadata = decodeExactly(metadataField, payload);
        return;
      case 'group':
        this.#states.push({ ...decodeExactly(groupField, payload), pieces: [] });
        return;
      case 'fragment':
        this.#fragments.push(payload);
        return;
      case 'piece':
        this.#states.at(-1)?.pieces.push(concatBytes([...this.#fragments, payload]));
        this.#fragments = [];
        return;
      case 'end':
        this.#endPayload = payload;
    }
  }

  #notABackupError(): StorageError {
    return new StorageError('NO_BACKUP', `${this.label} is not a backup: it lacks the header that node.backup() writes`);
  }

  #corruptError(): StorageError {
    return new StorageError(
      'BACKUP_DAMAGED',
      `${this.label} is damaged before byte ${this.#byteQueue.consumed}: checksum mismatch. Copy it again, or use another backup`,
    );
  }
}

/** A queue of bytes that were received but not yet consumed. */
class ByteQueue {
  readonly #chunks: Uint8Array[] = [];
  length = 0;
  consumed = 0;

  add({ buffer, byteOffset, length }: Uint8Array): void {
    // Chunks may be Node `Buffer`s, which must not end up in a state machine's state.
    if (length > 0) this.#chunks.push(new Uint8Array(buffer, byteOffset, length));
    this.length += length;
  }

  /** Consumes `length` bytes. Returns undefined if fewer are available. */
  take(length: number): Uint8Array | undefined {
    if (length > this.length) return undefined;
    const taken: Uint8Array[] = [];
    for (let left = length; left > 0;) {
      const first = this.#chunks[0] as Uint8Array;
      taken.push(first.subarray(0, left));
      if (first.length > left) this.#chunks[0] = first.subarray(left);
      else this.#chunks.shift();
      left -= Math.min(left, first.length);
    }
    this.length -= length;
    this.consumed += length;
    return concatBytes(taken);
  }
}
