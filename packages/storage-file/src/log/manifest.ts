import { crc32 } from '@synod/core/internal';
import type { Disk, DiskFile } from '@synod/core/storage';
import { AsyncSubject } from 'rxjs';
import type { SpaceAllocator } from './disk-space-budget.js';
import { saltOf } from './frame.js';
import { MANIFEST_FILE, readWholeFile, removeTemporaryFor, writeAtomically } from './log-files.js';
import { type Steps, wait } from './observable-coroutines.js';

/** The manifest of the file storage: the segments, checkpoints and frames that must exist. */
export interface ManifestData {
  /** Number of the first segment of the log. */
  from: number;
  /**
   * Each range of deleted segments in the middle of the log: the segment that now holds its gap marker, and the segment where the log
   * continues. Recovery refuses a marker that is not listed, which can occur in a directory that was copied while in use.
   */
  gaps: readonly (readonly [segment: number, next: number])[];
  /** File numbers of the active checkpoints. */
  checkpoints: readonly number[];
  /** Number of log frames known to be acknowledged. Every frame with a lower sequence number must exist. */
  frames: number;
}

/** Everything needed to read and write a manifest: its disk, the unique id of the data directory, and the policy for a full disk. */
export interface ManifestLocation {
  readonly disk: Disk;
  /** The unique id of the node's data directory. It salts the checksum, so that another node's manifest is not accepted. */
  readonly generation: string;
  readonly take: SpaceAllocator;
}

/** Min size in bytes of each manifest copy, so that no sector or page holds parts of both copies. */
const MIN_COPY_BYTES = 4096;
const LAYOUT = /^crc32 ([0-9a-f]{8})\n(\{.*\})\n/;
const utf8 = new TextEncoder();
const text = new TextDecoder();

/**
 * The storage's manifest (superblock): records which data must exist, and how far it was acknowledged. It is a separate file, so that one
 * loss cannot destroy both the data and the record of it.
 *
 * The file holds two copies that are overwritten alternately, so one survives a torn or corrupt write. Each copy consists of two
 * human-readable lines, a checksum and JSON.
 */
export class Manifest<Facts extends object> {
  /** Number of manifest saves requested so far. */
  #requestedSaves = 0;
  /** Number of requested manifest saves that are durable. */
  #durableSaves = 0;
  #writing: AsyncSubject<void> | undefined;
  /** The first write error. Nothing is written after it, because the other copy may be the only intact one. */
  #failure: { readonly error: unknown } | undefined;

  private constructor(
    private readonly location: ManifestLocation,
    /** The manifest's contents in memory. After changing them, call `save` or `saveBothCopies` to write them to disk. */
    readonly facts: Facts,
    /** The open manifest file. Undefined while it is being replaced by a larger one. */
    private file: DiskFile | undefined,
    private version: number,
  ) {}

  /** Creates the manifest in a new file, replacing any existing one. */
  static *create<Facts extends object>(location: ManifestLocation, facts: Facts): Steps<Manifest<Facts>> {
    return new Manifest(location, facts, yield* writeFile(location, encode(location, facts, 1)), 1);
  }

  /** Opens the manifest. Returns undefined if the file is missing or neither copy is intact. */
  static *open<Facts extends object>(location: ManifestLocation, names: readonly string[]): Steps<Manifest<Facts> | undefined> {
    if (!names.includes(MANIFEST_FILE)) return undefined;
    const bytes = yield* readWholeFile(location.disk, MANIFEST_FILE);
    const half = bytes.length / 2;
    const [newest] = [bytes.subarray(0, half), bytes.subarray(half)]
      .flatMap((copy) => decode<Facts & { version: number }>(location, copy) ?? [])
      .sort((a, b) => b.version - a.version);
    if (newest === undefined) return undefined;
    const { version, ...facts } = newest;
    return new Manifest(location, facts as unknown as Facts, yield* wait(location.disk.open(MANIFEST_FILE, 'existing')), version);
  }

  /** Completes once the current values are durable. Calls made during a write share the next write. */
  *save(): Steps<void> {
    const requested = ++this.#requestedSaves;
    while (this.#durableSaves < requested) {
      if (this.#writing) yield* wait(this.#writing);
      else yield* this.#write();
    }
  }

  /**
   * Saves the current values to both copies in the manifest file. Call it before deleting files that the old values refer to: if one copy
   * were corrupted later, recovery would otherwise fall back to the old values.
   */
  *saveBothCopies(): Steps<void> {
    yield* this.save();
    yield* this.save();
  }

  *close(): Steps<void> {
    if (this.file) yield* wait(this.file.close());
  }

  *#write(): Steps<void> {
    if (this.#failure) throw this.#failure.error;
    const { location } = this;
    const requested = this.#requestedSaves;
    const writing = new AsyncSubject<void>();
    this.#writing = writing;
    try {
      const bytes = encode(location, this.facts, ++this.version);
      const { file } = this;
      const half = (file?.size ?? 0) / 2;
      if (file === undefined || bytes.length > half) {
        this.file = undefined;
        if (file) yield* wait(file.close());
        this.file = yield* writeFile(location, bytes);
      } else yield* location.take(() => file.writeDurably((this.version % 2) * half, bytes));
      this.#durableSaves = requested;
    } catch (error) {
      this.#failure = { error };
      throw error;
    } finally {
      this.#writing = undefined;
      writing.complete();
    }
  }
}

function* writeFile({ disk, take }: ManifestLocation, bytes: Uint8Array): Steps<DiskFile> {
  // Leave space for the manifest to grow.
  const half = MIN_COPY_BYTES * Math.ceil((1.5 * bytes.length) / MIN_COPY_BYTES);
  const image = new Uint8Array(2 * half);
  image.set(bytes);
  image.set(bytes, half);
  // Remove any temporary file that a crash left from an earlier attempt.
  yield* removeTemporaryFor({ disk, take }, MANIFEST_FILE);
  yield* writeAtomically(disk, MANIFEST_FILE, image, take);
  return yield* take(() => disk.open(MANIFEST_FILE, 'existing'));
}

const checksum = ({ generation }: ManifestLocation, json: string): string =>
  crc32(utf8.encode(json), saltOf(`${generation}/contents`, 0))
    .toString(16)
    .padStart(8, '0');

const encode = (location: ManifestLocation, facts: object, version: number): Uint8Array => {
  const json = JSON.stringify({ version, ...facts });
  return utf8.encode(`crc32 ${checksum(location, json)}\n${json}\n`);
};

const decode = <T>(location: ManifestLocation, copy: Uint8Array): T | undefined => {
  const [, sum, json = ''] = LAYOUT.exec(text.decode(copy)) ?? [];
  return sum === checksum(location, json) ? (JSON.parse(json) as T) : undefined;
};
