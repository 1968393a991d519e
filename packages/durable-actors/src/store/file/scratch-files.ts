import { Buffer } from 'node:buffer';
import { randomUUID } from 'node:crypto';
import { close, openSync, readSync, statfsSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/core';
import { blockBytes, crc32, retryIfBlockedSync } from '@synod/core/internal';
import type { ScratchBlock, ScratchSpace } from './key-value-file.js';

/** An open file without a name. The operating system frees it when it is closed, or when the process dies. */
interface Segment {
  readonly descriptor: number;
  size: number;
  liveBlocks: number;
}

const MIN_SEGMENT_BYTES = 4 * 1024 * 1024;
/** Segments grow with the total, so that few are open and little of the oldest one is unused. */
const SEGMENT_FRACTION = 1 / 16;
const FREE_SPACE_TTL_MS = 1000;
const FAILURE_PAUSE_MS = 60_000;

/** The scratch space in which core keeps the recent log for lagging replicas. Blocks are appended to segments, and are never synced. */
export class ScratchFiles implements ScratchSpace {
  /** The last one receives the next block. */
  readonly #segments: Segment[] = [];
  #free = { bytes: 0, validUntil: 0 };
  #isClosed = false;

  constructor(
    private readonly directory: string,
    private readonly logger: Pick<Logger, 'warn'>,
  ) {}

  freeBytes(): number {
    const now = performance.now();
    if (now < this.#free.validUntil) return this.#free.bytes;
    try {
      const stats = statfsSync(this.directory);
      this.#free = { bytes: stats.bavail * blockBytes(stats), validUntil: now + FREE_SPACE_TTL_MS };
    } catch (error) {
      // The directory exists once the store has a file.
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') this.#free = { bytes: 0, validUntil: now + FREE_SPACE_TTL_MS };
      else this.#fail(error);
    }
    return this.#free.bytes;
  }

  write(bytes: Uint8Array): ScratchBlock | undefined {
    if (this.#isClosed) return undefined;
    let segment: Segment | undefined;
    try {
      segment = this.#segmentWithRoom();
      segment.liveBlocks++;
      if (writeSync(segment.descriptor, bytes, 0, bytes.length, segment.size) < bytes.length) throw new Error('the disk is full');
    } catch (error) {
      if (segment !== undefined) this.#release(segment);
      return this.#fail(error);
    }
    const block = this.#blockAt(segment, segment.size, bytes.length, crc32(bytes));
    segment.size += bytes.length;
    this.#free.bytes = Math.max(0, this.#free.bytes - bytes.length);
    return block;
  }

  close(): void {
    this.#isClosed = true;
    for (const { descriptor } of this.#segments.splice(0)) close(descriptor, () => {});
  }

  #blockAt(segment: Segment, position: number, length: number, checksum: number): ScratchBlock {
    const read = (): Uint8Array | undefined => {
      if (this.#isClosed) return undefined;
      try {
        const bytes = Buffer.allocUnsafe(length);
        if (readSync(segment.descriptor, bytes, 0, length, position) === length && crc32(bytes) === checksum) return bytes;
        throw new Error('a block is corrupt');
      } catch (error) {
        return this.#fail(error);
      }
    };
    return { read, release: () => this.#release(segment) };
  }

  #segmentWithRoom(): Segment {
    const last = this.#segments.at(-1);
    const totalBytes = this.#segments.reduce((sum, { size }) => sum + size, 0);
    if (last !== undefined && last.size < Math.max(MIN_SEGMENT_BYTES, totalBytes * SEGMENT_FRACTION)) return last;
    const path = join(this.directory, `scratch-${randomUUID()}`);
    const segment = { descriptor: openSync(path, 'wx+', 0o600), size: 0, liveBlocks: 0 };
    this.#segments.push(segment);
    retryIfBlockedSync(() => unlinkSync(path));
    return segment;
  }

  #release(segment: Segment): void {
    if (--segment.liveBlocks > 0 || this.#isClosed) return;
    this.#segments.splice(this.#segments.indexOf(segment), 1);
    close(segment.descriptor, () => {});
  }

  #fail(error: unknown): undefined {
    this.#free = { bytes: 0, validUntil: performance.now() + FAILURE_PAUSE_MS };
    const problem = `the recent log cannot be kept in ${this.directory} (${(error as Error).message})`;
    this.logger.warn(`${problem}, so a lagging node may have to copy all durable actors. Check the disk and its free space`);
  }
}
