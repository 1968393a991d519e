import { createReadStream, createWriteStream, mkdirSync, readdirSync, renameSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gzipSync } from 'node:zlib';
import { blockBytes } from '@synod/storage-file';

/** Max number of trace files. The oldest are deleted. */
const MAX_TRACE_FILES = 8;
/** Min free disk space in bytes for writing a trace. The node's data has priority. */
const MIN_FREE_DISK_BYTES = 512 << 20;
const TRACE_EXTENSION = '.trace.gz';
const TEMP_SUFFIX = '.part';
/** gzip options: the fastest level, because the node is also serving. */
export const GZIP_OPTIONS = { level: 1 };

/** A node's trace files on disk. Only the newest few are kept, and none is written when disk space is low. */
export class TraceFiles {
  readonly #prefix: string;

  constructor(
    private readonly directory: string,
    node: string,
  ) {
    this.#prefix = `${encodeURIComponent(node)}-`;
  }

  /** The path of the file to which the running node appends its rare trace events, so that they survive if the process is killed. */
  get runningPath(): string {
    return join(this.directory, `${this.#prefix}running.trace`);
  }

  /** The names of the saved trace files, oldest first. */
  get names(): readonly string[] {
    return this.#namesWith(TRACE_EXTENSION);
  }

  read(name: string): Readable {
    return createReadStream(join(this.directory, name));
  }

  /** Writes a trace file, and resolves with its path. Rejects if disk space is low. */
  async write(text: AsyncIterable<string>, signal: AbortSignal): Promise<string> {
    const path = this.#prepareNextPath();
    try {
      await pipeline(Readable.from(text), createGzip(GZIP_OPTIONS), createWriteStream(path + TEMP_SUFFIX, { mode: 0o600 }), { signal });
      renameSync(path + TEMP_SUFFIX, path);
      return path;
    } catch (error) {
      rmSync(path + TEMP_SUFFIX, { force: true });
      throw error;
    }
  }

  /** Writes a trace file synchronously, for a process that is about to exit. Returns its path. */
  writeSync(text: Iterable<string>): string {
    const path = this.#prepareNextPath();
    try {
      writeFileSync(path + TEMP_SUFFIX, gzipSync([...text].join(''), GZIP_OPTIONS), { mode: 0o600 });
      renameSync(path + TEMP_SUFFIX, path);
      return path;
    } catch (error) {
      rmSync(path + TEMP_SUFFIX, { force: true });
      throw error;
    }
  }

  /** Deletes old and unfinished files, and returns the path for a new one. Throws if disk space is low. */
  #prepareNextPath(): string {
    mkdirSync(this.directory, { recursive: true });
    for (const name of [...this.names.slice(0, 1 - MAX_TRACE_FILES), ...this.#namesWith(TEMP_SUFFIX)])
      rmSync(join(this.directory, name), { force: true });
    const stats = statfsSync(this.directory);
    if (stats.bavail * blockBytes(stats) < MIN_FREE_DISK_BYTES)
      throw new Error(`the disk of ${this.directory} has less than ${MIN_FREE_DISK_BYTES >> 20} MB left`);
    return join(this.directory, `${this.#prefix}${new Date().toISOString().slice(0, 23).replaceAll(/[:.]/g, '-')}Z${TRACE_EXTENSION}`);
  }

  #namesWith(suffix: string): readonly string[] {
    try {
      return readdirSync(this.directory)
        .filter((name) => name.startsWith(this.#prefix) && name.endsWith(suffix))
        .sort();
    } catch {
      return [];
    }
  }
}
