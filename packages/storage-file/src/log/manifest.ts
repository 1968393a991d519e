import type { Disk, DiskFile } from '@synod/core/storage';
import { AsyncSubject } from 'rxjs';
import { crc32 } from './crc32.js';
import type { SpaceAllocator } from './disk-space-budget.js';
import { MANIFEST_FILE, readWholeFile, removeTemporaryFor, writeAtomically } from './files.js';
import { saltOf } from './frame.js';
import { type Steps, wait } from './sequence.js';

/** The manifest of the file storage: the segments, checkpoints and frames that must exist. */
export interface ManifestData {
  /** Number of the first segment of the log. */
  from: number;
  /**
   * Segments in the middle of the log that were replaced by a gap marker, each with the segment where the log continues. In a copied
   * directory, a marker newer than this list leaves a hole in the log.
   */
  gaps: readonly (readonly [segment: number, next: number])[];
  /** File numbers of the active checkpoints. */
  checkpoints: readonly number[];
  /** All frames with a lower sequence number were acknowledged. */
  frames: number;
}

/** The location of a manifest: its disk, the owning node's generation, and the policy for a full disk. */
export interface ManifestLocation {
  readonly disk: Disk;
  /** The node's generation. It salts the checksum, so that another node's manifest is not accepted. */
  readonly generation: string;
  readonly take: SpaceAllocator;
}

/** Min size in bytes of each manifest copy, so that no sector or page holds parts of both copies. */
const MIN_COPY_BYTES = 4096;
const LAYOUT = /^crc32 ([0-9a-f]{8})\n(\{.*\})\n/;
const utf8 = new TextEncoder();
const text = new TextDecoder();

/**
 * The storage's manifest: records which data must exist, and how far it was acknowledged. It is a separate file, so that one loss cannot
 * destroy both the data and the record of it.
 *
 * The file holds two copies that are overwritten alternately, so one survives a torn or corrupt write. Each copy consists of two
 * human-readable lines, a checksum and JSON.
 */
export class Manifest<Facts extends object> {
  /** Number of saves requested (`#asked`), and how many of them are durable (`#saved`). */
  #asked = 0;
  #saved = 0;
  #writing: AsyncSubject<void> | undefined;
  #isWritten = true;
  /** The first write error. Nothing is written after it, because the other copy may be the only intact one. */
  #failure: { readonly error: unknown } | undefined;

  private constructor(
    private readonly place: ManifestLocation,
    /** The current manifest values. Call `save` or `settle` after changing them. */
    readonly facts: Facts,
    /** The open manifest file; undefined until it is first written. */
    private file: DiskFile | undefined,
    private version: number,
  ) {}

  /**
   * Creates a manifest that writes nothing until `begin` is called. Until then the data may be reopened by an older version, which would
   * not keep this file up to date.
   */
  static unwritten<Facts extends object>(place: ManifestLocation, facts: Facts): Manifest<Facts> {
    const contents = new Manifest(place, facts, undefined, 0);
    contents.#isWritten = false;
    return contents;
  }

  /** Creates the manifest in a new file, replacing any existing one. */
  static *create<Facts extends object>(place: ManifestLocation, facts: Facts): Steps<Manifest<Facts>> {
    return new Manifest(place, facts, yield* writeFile(place, encode(place, facts, 1)), 1);
  }

  /** Opens the manifest. Returns undefined if the file is missing or neither copy is intact. */
  static *open<Facts extends object>(place: ManifestLocation, names: readonly string[]): Steps<Manifest<Facts> | undefined> {
    if (!names.includes(MANIFEST_FILE)) return undefined;
    const bytes = yield* readWholeFile(place.disk, MANIFEST_FILE);
    const half = bytes.length / 2;
    const [newest] = [bytes.subarray(0, half), bytes.subarray(half)]
      .flatMap((copy) => decode<Facts & { version: number }>(place, copy) ?? [])
      .sort((a, b) => b.version - a.version);
    if (newest === undefined) return undefined;
    const { version, ...facts } = newest;
    return new Manifest(place, facts as unknown as Facts, yield* wait(place.disk.open(MANIFEST_FILE, 'existing')), version);
  }

  /** Completes once the current values are durable. Calls made during a write share the next write. */
  *save(): Steps<void> {
    if (!this.#isWritten) return;
    const asked = ++this.#asked;
    while (this.#saved < asked) {
      if (this.#writing) yield* wait(this.#writing);
      else yield* this.#write();
    }
  }

  /**
   * Saves the current values to both copies. After that, corruption of one copy cannot bring back the old values, so the files they
   * referred to may be deleted.
   */
  *settle(): Steps<void> {
    yield* this.save();
    yield* this.save();
  }

  /** Enables writing, and saves both copies. */
  *begin(): Steps<void> {
    this.#isWritten = true;
    yield* this.settle();
  }

  *close(): Steps<void> {
    if (this.file) yield* wait(this.file.close());
  }

  *#write(): Steps<void> {
    if (this.#failure) throw this.#failure.error;
    const { place } = this;
    const asked = this.#asked;
    const writing = new AsyncSubject<void>();
    this.#writing = writing;
    try {
      const bytes = encode(place, this.facts, ++this.version);
      const { file } = this;
      const half = (file?.size ?? 0) / 2;
      if (file === undefined || bytes.length > half) {
        this.file = undefined;
        if (file) yield* wait(file.close());
        this.file = yield* writeFile(place, bytes);
      } else yield* place.take(() => file.writeDurably((this.version % 2) * half, bytes));
      this.#saved = asked;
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

const encode = (place: ManifestLocation, facts: object, version: number): Uint8Array => {
  const json = JSON.stringify({ version, ...facts });
  return utf8.encode(`crc32 ${checksum(place, json)}\n${json}\n`);
};

const decode = <T>(place: ManifestLocation, copy: Uint8Array): T | undefined => {
  const [, sum, json = ''] = LAYOUT.exec(text.decode(copy)) ?? [];
  return sum === checksum(place, json) ? (JSON.parse(json) as T) : undefined;
};
