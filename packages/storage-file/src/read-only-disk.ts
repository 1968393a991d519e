import { type FileHandle, open, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Disk, DiskFile } from '@synod/core/storage';
import { defer, EMPTY, lastValueFrom, type Observable, of } from 'rxjs';
import { NodeDisk } from './node-disk.js';

const LOCK = 'LOCK';
/** Error codes for media or copies that this user may only read, which means that no node is running there. */
const READ_ONLY_CODES: readonly unknown[] = ['EROFS', 'EACCES', 'EPERM'];

/** A file that serves reads and discards writes. */
class ReadOnlyFile implements DiskFile {
  /** `handle` is absent for a file that recovery asked to create, and that does not really exist on the read-only disk. */
  constructor(
    readonly size: number,
    private readonly handle?: FileHandle,
  ) {}

  read(position: number, length: number): Observable<Uint8Array> {
    return defer(async () => {
      const bytes = new Uint8Array(Math.max(0, Math.min(length, this.size - position)));
      let filled = 0;
      while (this.handle !== undefined && filled < bytes.length) {
        // Node reads less than 2 GiB per call.
        const { bytesRead } = await this.handle.read(bytes, filled, Math.min(bytes.length - filled, 1 << 30), position + filled);
        if (bytesRead === 0) return bytes.subarray(0, filled);
        filled += bytesRead;
      }
      return bytes;
    });
  }

  write(): Observable<never> {
    return EMPTY;
  }

  sync(): Observable<never> {
    return EMPTY;
  }

  writeDurably(): Observable<never> {
    return EMPTY;
  }

  truncate(): Observable<never> {
    return EMPTY;
  }

  close(): Observable<void> {
    return defer(async () => this.handle?.close());
  }
}

/**
 * A read-only `Disk` whose writes report success but do nothing. The log can be opened on it, because recovery reads all that it needs
 * before repairing anything.
 */
export class ReadOnlyDisk implements Disk {
  readonly directory: string;
  #locked: NodeDisk | undefined;

  constructor(directory: string) {
    this.directory = resolve(directory);
  }

  /** Emits false if a node is running in the directory. */
  lock(): Observable<boolean> {
    return defer(async () => {
      // Without a lock file no node is running here, so there is nothing to lock.
      if (!(await readdir(this.directory)).includes(LOCK)) return true;
      const disk = new NodeDisk(this.directory);
      try {
        if (!(await lastValueFrom(disk.lockExisting()))) return false;
        this.#locked = disk;
      } catch (error) {
        if (!READ_ONLY_CODES.includes((error as NodeJS.ErrnoException).code)) throw error;
      }
      return true;
    });
  }

  unlock(): Observable<void> {
    return this.#locked?.unlock() ?? of(undefined);
  }

  list(): Observable<readonly string[]> {
    return defer(async () => (await readdir(this.directory)).filter((name) => name !== LOCK).sort());
  }

  open(name: string, mode: 'create' | 'existing'): Observable<DiskFile> {
    return defer(async () => {
      if (mode === 'create' || !(await readdir(this.directory)).includes(name)) return new ReadOnlyFile(0);
      const handle = await open(join(this.directory, name), 'r');
      return new ReadOnlyFile((await handle.stat()).size, handle);
    });
  }

  rename(): Observable<never> {
    return EMPTY;
  }

  remove(): Observable<never> {
    return EMPTY;
  }

  syncDirectory(): Observable<never> {
    return EMPTY;
  }
}
