import { createReadStream, createWriteStream, mkdirSync, readdirSync, renameSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gzipSync } from 'node:zlib';
import { blockBytes } from '@synod/storage-file';

/** Max number of trace files. The oldest are deleted. */
const KEPT = 8;
/** Min free disk space in bytes for writing a trace. The node's data has priority. */
const LEFT_FREE = 512 << 20;
const ENDING = '.trace.gz';
const UNFINISHED = '.part';
/** gzip options: the fastest level, because the node is also serving. */
export const QUICK = { level: 1 };

/** A node's trace files on disk. Only the newest few are kept, and none is written when disk space is low. */
export class TraceFiles {
  readonly #own: string;

  constructor(
    private readonly directory: string,
    node: string,
  ) {
    this.#own = `${encodeURIComponent(node)}-`;
  }

  /** The path of the file that the node appends to while it runs. */
  get running(): string {
    return join(this.directory, `${this.#own}running.trace`);
  }

  /** The names of the saved trace files, oldest first. */
  get names(): readonly string[] {
    return this.#namesWith(ENDING);
  }

  read(name: string): Readable {
    return createReadStream(join(this.directory, name));
  }

  /** Writes a trace file, and resolves with its path. Rejects if disk space is low. */
  async write(text: AsyncIterable<string>, signal: AbortSignal): Promise<string> {
    const path = this.#next();
    try {
      await pipeline(Readable.from(text), createGzip(QUICK), createWriteStream(path + UNFINISHED, { mode: 0o600 }), { signal });
      renameSync(path + UNFINISHED, path);
      return path;
    } catch (error) {
      rmSync(path + UNFINISHED, { force: true });
      throw error;
    }
  }

  /** Writes a trace file synchronously, for a process that is about to exit. Returns its path. */
  writeAtOnce(text: Iterable<string>): string {
    const path = this.#next();
    try {
      writeFileSync(path + UNFINISHED, gzipSync([...text].join(''), QUICK), { mode: 0o600 });
      renameSync(path + UNFINISHED, path);
      return path;
    } catch (error) {
      rmSync(path + UNFINISHED, { force: true });
      throw error;
    }
  }

  /** Deletes old and unfinished files, and returns the path for a new one. Throws if disk space is low. */
  #next(): string {
    mkdirSync(this.directory, { recursive: true });
    for (const name of [...this.names.slice(0, 1 - KEPT), ...this.#namesWith(UNFINISHED)])
      rmSync(join(this.directory, name), { force: true });
    const found = statfsSync(this.directory);
    if (found.bavail * blockBytes(found) < LEFT_FREE)
      throw new Error(`the disk of ${this.directory} has less than ${LEFT_FREE >> 20} MB left`);
    return join(this.directory, `${this.#own}${new Date().toISOString().slice(0, 23).replaceAll(/[:.]/g, '-')}Z${ENDING}`);
  }

  #namesWith(ending: string): readonly string[] {
    try {
      return readdirSync(this.directory)
        .filter((name) => name.startsWith(this.#own) && name.endsWith(ending))
        .sort();
    } catch {
      return [];
    }
  }
}
