import { StorageError } from '../errors.js';
import {
  type BackupMetadata,
  type BackupPart,
  ENCRYPTED_VERSION,
  FILE_HEADER_BYTES,
  groupField,
  KINDS,
  type Kind,
  MAGIC,
  membersField,
  metadataField,
  PART_HEADER_BYTES,
  VERSION,
} from './backup-writer.js';
import { ByteReader, MalformedError, sameBytes } from './byte-reader-writer.js';
import { concatBytes } from './concat-bytes.js';
import { crc32 } from './crc32.js';
import { decodeExactly, decodeField } from './field-bytes.js';

interface PartHeader {
  readonly kind: Kind;
  readonly length: number;
  readonly checksum: number;
}

/** Max number of wrong bytes among the 12 magic bytes for a file to count as a corrupt backup rather than as some other file. */
const MAX_WRONG_MAGIC_BYTES = 4;

/**
 * Parses a backup from chunks of any size, and verifies its checksums. It yields the part `end` only if the backup is complete. Fails with
 * `StorageError`, in which `label` names the backup, or with the error of `bytes`.
 */
export async function* decodeBackup(label: string, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<BackupPart, void, undefined> {
  const reader = new BackupReader(label);
  for await (const chunk of bytes) yield* reader.add(chunk);
  yield reader.finish();
}

/** Returns true if these are the first `FILE_HEADER_BYTES` or more of a backup whose states are encrypted. */
export const isEncryptedBackup = (start: Uint8Array): boolean =>
  start.length >= FILE_HEADER_BYTES &&
  sameBytes(start.subarray(0, MAGIC.length), MAGIC) &&
  new ByteReader(start.subarray(MAGIC.length)).u32() === ENCRYPTED_VERSION;

class BackupReader {
  readonly #byteQueue = new ByteQueue();
  #checksum = 0;
  #version: number | undefined;
  #partHeader: PartHeader | undefined;
  #members: BackupMetadata['members'];
  #hasMetadata = false;
  /** The payload of the final `end` part, once it has been read. */
  #endPayload: Uint8Array | undefined;

  constructor(private readonly label: string) {}

  *add(bytes: Uint8Array): Generator<BackupPart> {
    this.#byteQueue.add(bytes);
    if (this.#version === undefined) {
      const fileHeader = this.#byteQueue.take(FILE_HEADER_BYTES);
      if (fileHeader === undefined) return;
      this.#readFileHeader(fileHeader);
    }
    for (let stored = this.#readPart(); stored !== undefined; stored = this.#readPart()) {
      let part: BackupPart | undefined;
      try {
        part = this.#decodePart(...stored);
      } catch (error) {
        throw error instanceof MalformedError ? this.#corruptError() : error;
      }
      if (part !== undefined) yield part;
    }
  }

  /** Returns the last part. Call this after all bytes were added. */
  finish(): BackupPart {
    if (this.#version === undefined) {
      const bytes = this.#byteQueue.take(this.#byteQueue.length) as Uint8Array;
      if (!sameBytes(bytes.subarray(0, MAGIC.length), MAGIC.subarray(0, bytes.length))) throw this.#notABackupError();
    }
    if (this.#endPayload === undefined)
      throw new StorageError(
        'BACKUP_TRUNCATED',
        `${this.label} is truncated: it ends after ${this.#byteQueue.consumed + this.#byteQueue.length} bytes, and the end of the backup is missing. Copy it again, or use another backup`,
      );
    return { kind: 'end', founding: this.#endPayload };
  }

  #readFileHeader(bytes: Uint8Array): void {
    const magic = bytes.subarray(0, MAGIC.length);
    if (MAGIC.filter((byte, i) => magic[i] !== byte).length > MAX_WRONG_MAGIC_BYTES) throw this.#notABackupError();
    const reader = new ByteReader(bytes.subarray(MAGIC.length));
    const version = reader.u32();
    this.#checksum = crc32(bytes, 0, 0, FILE_HEADER_BYTES - 4);
    if (reader.u32() !== this.#checksum) throw this.#corruptError();
    if (version !== VERSION && version !== ENCRYPTED_VERSION)
      throw new StorageError(
        'BACKUP_VERSION',
        `${this.label} is a backup in format ${version}, but this version of Synod reads formats up to ${ENCRYPTED_VERSION}. Use the version that created it, or a later one`,
      );
    this.#version = version;
  }

  /** Returns the next stored part, or undefined if more input is needed. */
  #readPart(): [Kind, Uint8Array] | undefined {
    if (this.#endPayload !== undefined && this.#byteQueue.length > 0) throw this.#corruptError();
    if (this.#partHeader === undefined) {
      const head = this.#byteQueue.take(PART_HEADER_BYTES);
      if (head === undefined) return undefined;
      this.#partHeader = this.#parsePartHeader(head);
    }
    const payload = this.#byteQueue.take(this.#partHeader.length);
    if (payload === undefined) return undefined;
    const { kind, checksum } = this.#partHeader;
    if (crc32(payload) !== checksum) throw this.#corruptError();
    this.#partHeader = undefined;
    return [kind, payload];
  }

  #parsePartHeader(bytes: Uint8Array): PartHeader {
    const reader = new ByteReader(bytes);
    const kind = KINDS[reader.u8()];
    const [length, checksum] = [reader.u32(), reader.u32()];
    this.#checksum = crc32(bytes, this.#checksum, 0, PART_HEADER_BYTES - 4);
    if (reader.u32() !== this.#checksum || kind === undefined) throw this.#corruptError();
    return { kind, length, checksum };
  }

  #decodePart(kind: Kind, payload: Uint8Array): BackupPart | undefined {
    const isEncrypted = this.#version === ENCRYPTED_VERSION;
    if (!this.#hasMetadata) {
      if (kind === 'piece') return void (this.#members = decodeField(membersField, payload));
      if (kind !== 'about') throw this.#corruptError();
      this.#hasMetadata = true;
      const metadata = { ...decodeExactly(metadataField, payload), ...(this.#members && { members: this.#members }) };
      return { kind: 'header', metadata, isEncrypted };
    }
    if (kind === 'group') return { kind, group: decodeExactly(groupField, payload) };
    if (kind === 'end') return void (this.#endPayload = payload);
    if (kind === 'about' || (kind === 'encrypted') !== isEncrypted) throw this.#corruptError();
    return kind === 'encrypted' ? { kind, bytes: payload } : { kind: 'state', bytes: payload, ends: kind === 'piece' };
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
