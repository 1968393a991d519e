import { randomBytes } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { retryIfBlocked } from '@synod/core/internal';
import { isDiskFull } from '@synod/storage-file/internal';

const FILE_NAME = 'quota-probe.tmp';
const BLOCK_BYTES = 1 << 20;

/**
 * Measures the room under a quota, which the disk's free space does not show, by writing a temporary file. LevelDB must not reach the quota
 * itself, because it cannot continue after a failed write.
 */
export class QuotaProbe {
  /** The bytes that the last measurement has found beyond the headroom, less those reserved since. */
  #roomBytes = 0;
  #hasReachedQuota = false;

  /** `headroomBytes` must stay free. `check` throws if the storage has been closed. */
  constructor(
    private readonly directory: string,
    private readonly headroomBytes: number,
    private readonly check: () => void,
  ) {}

  /** Resolves to true if `bytes` fit, and counts them as used. */
  async reserve(bytes: number): Promise<boolean> {
    if (bytes > this.#roomBytes && !this.#hasReachedQuota) {
      // The surplus lets many small reservations share one measurement.
      const wantedBytes = bytes + 1.5 * this.headroomBytes;
      const writtenBytes = await this.#write(wantedBytes);
      this.#hasReachedQuota = writtenBytes < wantedBytes;
      this.#roomBytes = writtenBytes - this.headroomBytes;
    }
    if (bytes > this.#roomBytes) return false;
    this.#roomBytes -= bytes;
    return true;
  }

  /** Writes until it has `wantedBytes` or reaches the quota, and resolves to the bytes that have fitted. */
  async #write(wantedBytes: number): Promise<number> {
    const path = join(this.directory, FILE_NAME);
    // A file system may compress regular data.
    const block = randomBytes(BLOCK_BYTES);
    let writtenBytes = 0;
    try {
      await using file = await open(path, 'w', 0o600);
      // A crash must not leave a file that uses up the quota.
      await retryIfBlocked(() => rm(path));
      for (; writtenBytes < wantedBytes; writtenBytes += BLOCK_BYTES) {
        this.check();
        await file.appendFile(block);
      }
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      // A network file system may report the quota only when the file is closed.
      if (writtenBytes >= wantedBytes) return 0;
    }
    return writtenBytes;
  }
}
