import {
  createReadStream,
  createWriteStream,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  type StatsFs,
  statfsSync,
  writeFileSync,
} from 'node:fs';
import { mkdir, readdir, rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gzipSync } from 'node:zlib';
import { blockBytes } from '@synod/core/internal';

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
    try {
      return this.#namesWith(TRACE_EXTENSION, readdirSync(this.directory));
    } catch {
      return [];
    }
  }

  read(name: string): Readable {
    return createReadStream(join(this.directory, name));
  }

  /** Writes a trace file, and resolves with its path. Rejects if disk space is low. Never blocks, since the incident may be a hung disk. */
  async write(text: AsyncIterable<string>, signal: AbortSignal): Promise<string> {
    await mkdir(this.directory, { recursive: true });
    for (const old of this.#obsoletePaths(await readdir(this.directory))) await rm(old, { force: true });
    const path = this.#nextPath(await statfs(this.directory));
    try {
      await pipeline(Readable.from(text), createGzip(GZIP_OPTIONS), createWriteStream(path + TEMP_SUFFIX, { mode: 0o600 }), { signal });
      await rename(path + TEMP_SUFFIX, path);
      return path;
    } catch (error) {
      await rm(path + TEMP_SUFFIX, { force: true });
      throw error;
    }
  }

  /** Writes a trace file synchronously, for a process that is about to exit. Returns its path. */
  writeSync(text: Iterable<string>): string {
    mkdirSync(this.directory, { recursive: true });
    for (const old of this.#obsoletePaths(readdirSync(this.directory))) rmSync(old, { force: true });
    const path = this.#nextPath(statfsSync(this.directory));
    try {
      writeFileSync(path + TEMP_SUFFIX, gzipSync([...text].join(''), GZIP_OPTIONS), { mode: 0o600 });
      renameSync(path + TEMP_SUFFIX, path);
      return path;
    } catch (error) {
      rmSync(path + TEMP_SUFFIX, { force: true });
      throw error;
    }
  }

  /** Returns the old and unfinished files among the directory's entries, which are deleted before a new one is written. */
  #obsoletePaths(entries: readonly string[]): readonly string[] {
    const old = this.#namesWith(TRACE_EXTENSION, entries).slice(0, 1 - MAX_TRACE_FILES);
    return [...old, ...this.#namesWith(TEMP_SUFFIX, entries)].map((name) => join(this.directory, name));
  }

  /** Returns the path for a new file. Throws if disk space is low. */
  #nextPath(stats: StatsFs): string {
    if (stats.bavail * blockBytes(stats) < MIN_FREE_DISK_BYTES)
      throw new Error(`the disk of ${this.directory} has less than ${MIN_FREE_DISK_BYTES >> 20} MB left`);
    return join(this.directory, `${this.#prefix}${new Date().toISOString().slice(0, 23).replaceAll(/[:.]/g, '-')}Z${TRACE_EXTENSION}`);
  }

  #namesWith(suffix: string, entries: readonly string[]): readonly string[] {
    return entries.filter((name) => name.startsWith(this.#prefix) && name.endsWith(suffix)).sort();
  }
}
