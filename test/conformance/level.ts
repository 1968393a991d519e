import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Storage } from '@synod/core/storage';
import type { StoragePlace, StorageUnderTest } from '@synod/core/testing';
import { ClassicLevel } from 'classic-level';
import { defer, type ObservableInput, tap } from 'rxjs';
import { LevelStorage } from '../../packages/storage-level/dist/level-storage.js';
import { copyDirectory } from '../support/copy-directory.js';
import { bytesIn } from '../support/directory-size.js';

/** The directories in which every write fails. */
const broken = new Set<string>();

for (const operation of ['_batch', '_put', '_clear'] as const) {
  const prototype = ClassicLevel.prototype as unknown as Record<string, (this: ClassicLevel, ...given: unknown[]) => Promise<unknown>>;
  const original = prototype[operation] as (...given: unknown[]) => Promise<unknown>;
  prototype[operation] = async function (...given) {
    if (broken.has(this.location)) throw Object.assign(new Error('IO error: the disk is broken'), { code: 'LEVEL_IO_ERROR' });
    return original.apply(this, given);
  };
}

/** A temporary directory. A crash leaves it intact, or truncates the newest log of LevelDB somewhere after its last acknowledged write. */
class Directory implements StoragePlace {
  readonly path = join(mkdtempSync(join(tmpdir(), 'synod-conformance-')), 'a');
  /** The length of each log at its last acknowledged write. */
  readonly #acknowledged = new Map<string, number>();
  /** The watermark at the last acknowledged write. It advances only after the log is synced, so a torn log never meets a later one. */
  #watermark: Buffer | undefined;

  storage(): Storage {
    const storage = new LevelStorage({ directory: this.path, writeBufferBytes: 64 << 10 });
    const noting = <T>(call: () => ObservableInput<T>): ObservableInput<T> => defer(call).pipe(tap({ complete: () => this.#note() }));
    return {
      capabilities: storage.capabilities,
      open: (identity) => noting(() => storage.open(identity)),
      append: (records) => noting(() => storage.append(records)),
      checkpoint: (role, covers, state) => noting(() => storage.checkpoint(role, covers, state)),
      close: () => storage.close(),
    };
  }

  async crashes(): Promise<readonly StoragePlace[]> {
    const whole = new Directory();
    if (!existsSync(this.path)) return [whole];
    // The copy is synchronous, so nothing is acknowledged during it.
    copyDirectory(this.path, whole.path);
    const log = newestLog(whole.path);
    if (log === undefined) return [whole];
    const [from, to] = [this.#acknowledged.get(log) ?? 0, statSync(join(whole.path, log)).size];
    const lengths = new Set([from, from + 1, Math.floor((from + to) / 2), to - 1].filter((length) => length >= from && length < to));
    return [whole, ...[...lengths].map((length) => whole.#cut(log, length, this.#watermark))];
  }

  #cut(log: string, length: number, watermark: Buffer | undefined): Directory {
    const torn = new Directory();
    copyDirectory(this.path, torn.path);
    truncateSync(join(torn.path, log), length);
    if (watermark !== undefined) writeFileSync(join(torn.path, 'CONTENTS'), watermark);
    return torn;
  }

  size(): Promise<number> {
    return bytesIn(this.path);
  }

  fail(): void {
    broken.add(this.path);
  }

  repair(): void {
    broken.delete(this.path);
  }

  async close(): Promise<void> {
    broken.delete(this.path);
    rmSync(join(this.path, '..'), { recursive: true });
  }

  #note(): void {
    const watermark = join(this.path, 'CONTENTS');
    if (existsSync(watermark)) this.#watermark = readFileSync(watermark);
    for (;;) {
      const log = newestLog(this.path);
      if (log === undefined) return;
      const found = statSync(join(this.path, log), { throwIfNoEntry: false });
      if (found !== undefined) {
        this.#acknowledged.set(log, found.size);
        return;
      }
      // The background thread of LevelDB has started the next log and removed this one.
    }
  }
}

/** Returns the log with the highest file number. */
const newestLog = (directory: string): string | undefined =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .at(-1);

export const levelStorages: StorageUnderTest = {
  name: 'LevelDB',
  capabilities: { durable: true },
  failing: true,
  create: async () => new Directory(),
};
