import { crc32, withLastRecords } from '@synod/core/internal';
import type { Disk, DiskFile, LogRecord, Recovered } from '@synod/core/storage';
import type { Observable } from 'rxjs';
import { type Steps, start, wait } from './observable-coroutines.js';

const UNSYNCED_FILE = 'UNSYNCED';
/** Each role has one slot of this size, so that a write never spans two sectors. */
const SLOT_BYTES = 512;
/** A slot begins with the checksum of its contents (u32), and the lengths of its role and of its record (u16 each). */
const HEADER_BYTES = 8;

/**
 * Implements `Storage.keepUnsynced` with a file that holds the last such record of each role. It is never synced, so it outlives a kill,
 * but perhaps no power cut. The first record creates it, so that opening a directory changes nothing. A new directory on a file system
 * gets it at once, because a process that hangs at its first record cannot wait for it.
 */
export class UnsyncedRecords {
  readonly #slots = new Map<string, { readonly position: number; readonly role: Uint8Array }>();
  readonly #buffer = new Uint8Array(SLOT_BYTES);
  readonly #view = new DataView(this.#buffer.buffer);
  readonly #recovered = new Map<string, Uint8Array>();
  readonly #salt: number;
  #file: DiskFile | undefined;
  #end = 0;
  #creating: Observable<void> | undefined;
  #isClosed = false;

  /** `generation` enters the checksums, so that the file of a deleted data directory is ignored. */
  constructor(
    private readonly disk: Disk,
    generation: string,
  ) {
    this.#salt = crc32(new TextEncoder().encode(generation));
  }

  /** Reads the file, if the directory's `names` include it. A damaged slot counts as lost in a power cut. */
  *open(names: readonly string[], isNewDirectory: boolean): Steps<void> {
    if (!names.includes(UNSYNCED_FILE)) return isNewDirectory && this.disk.isFileSystem ? yield* this.#create() : undefined;
    const file = (this.#file = yield* wait(this.disk.open(UNSYNCED_FILE, 'existing')));
    const bytes = yield* wait(file.read(0, file.size));
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let position = 0; position + HEADER_BYTES <= bytes.length; position += SLOT_BYTES) {
      const roleEnd = position + HEADER_BYTES + view.getUint16(position + 4);
      const end = roleEnd + view.getUint16(position + 6);
      if ((crc32(bytes.subarray(position + 4, end)) ^ this.#salt) >>> 0 !== view.getUint32(position)) continue;
      const role = bytes.slice(position + HEADER_BYTES, roleEnd);
      const name = new TextDecoder().decode(role);
      this.#slots.set(name, { position, role });
      this.#end = position + SLOT_BYTES;
      this.#recovered.set(name, bytes.slice(roleEnd, end));
    }
  }

  /** Adds the records that `open` has found to the recovered `roles`. */
  addTo(roles: Recovered['roles']): Recovered['roles'] {
    return withLastRecords(roles, this.#recovered);
  }

  /** Returns false if the record was not written. */
  keep({ role, bytes }: LogRecord): boolean {
    if (this.#isClosed) return false;
    if (this.#file === undefined) this.#creating ??= start(() => this.#create());
    if (this.#file?.writeNow === undefined) return false;
    let slot = this.#slots.get(role);
    if (slot === undefined) {
      this.#slots.set(role, (slot = { position: this.#end, role: new TextEncoder().encode(role) }));
      this.#end += SLOT_BYTES;
    }
    const end = HEADER_BYTES + slot.role.length + bytes.length;
    if (end > SLOT_BYTES) return false;
    this.#view.setUint16(4, slot.role.length);
    this.#view.setUint16(6, bytes.length);
    this.#buffer.set(slot.role, HEADER_BYTES);
    this.#buffer.set(bytes, end - bytes.length);
    this.#view.setUint32(0, crc32(this.#buffer.subarray(4, end)) ^ this.#salt);
    return this.#file.writeNow(slot.position, this.#buffer.subarray(0, end));
  }

  /** If the file cannot be created, as on a full disk, the records are synced to the log instead, and each tries again. */
  *#create(): Steps<void> {
    try {
      this.#file = yield* wait(this.disk.open(UNSYNCED_FILE, 'create'));
    } catch {
      this.#creating = undefined;
    }
  }

  *close(): Steps<void> {
    this.#isClosed = true;
    if (this.#creating) yield* wait(this.#creating);
    if (this.#file) yield* wait(this.#file.close());
    this.#file = undefined;
  }
}
