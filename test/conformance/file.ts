import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disk, DiskFile } from '@synod/core/storage';
import type { StoragePlace, StorageUnderTest } from '@synod/core/testing';
import { NodeDisk } from '@synod/storage-file';
import {
  BehaviorSubject,
  defer,
  filter,
  finalize,
  firstValueFrom,
  from,
  map,
  type ObservableInput,
  switchMap,
  take,
  throwError,
} from 'rxjs';
import { FileStorage } from '../../packages/storage-file/dist/log/file-storage.js';
import { copyDirectory } from '../support/copy-directory.js';
import { bytesIn } from '../support/directory-size.js';

const WRITING = ['create', 'rename', 'remove', 'syncDirectory', 'write', 'sync', 'writeDurably', 'truncate'];

/** Forwards, pauses or fails the operations of a disk. */
class Gate {
  readonly #open$ = new BehaviorSubject(true);
  readonly #inFlight$ = new BehaviorSubject(0);
  failing = false;

  /** Returns a proxy of `target` whose asynchronous methods go through this gate. */
  guard<T extends Disk | DiskFile>(target: T): T {
    return new Proxy(target, {
      get: (_, name) => {
        const value: unknown = Reflect.get(target, name);
        if (typeof value !== 'function') return value;
        // A synchronous method cannot be paused.
        if (name === 'readNow' || name === 'readRangeNow') return value.bind(target);
        return (...given: unknown[]) => this.#pass(given[1] === 'create' ? 'create' : String(name), () => value.apply(target, given));
      },
    });
  }

  /** Runs `work` while no operation is in flight. */
  async quiet<T>(work: () => Promise<T>): Promise<T> {
    this.#open$.next(false);
    await firstValueFrom(this.#inFlight$.pipe(filter((count) => count === 0)));
    try {
      return await work();
    } finally {
      this.#open$.next(true);
    }
  }

  #pass(operation: string, act: () => ObservableInput<unknown>): ObservableInput<unknown> {
    if (this.failing && WRITING.includes(operation)) return throwError(() => new Error('EIO: the disk is broken'));
    return this.#open$.pipe(
      filter((open) => open),
      take(1),
      switchMap(() =>
        defer(() => {
          this.#inFlight$.next(this.#inFlight$.value + 1);
          return from(act());
        }).pipe(
          map((result) => (operation === 'open' || operation === 'create' ? this.guard(result as DiskFile) : result)),
          finalize(() => this.#inFlight$.next(this.#inFlight$.value - 1)),
        ),
      ),
    );
  }
}

/** A temporary directory. A crash leaves the files as a process that is killed between two disk operations would. */
class Directory implements StoragePlace {
  readonly #gate = new Gate();

  private constructor(readonly path: string) {}

  static async make(): Promise<Directory> {
    return new Directory(await mkdtemp(join(tmpdir(), 'synod-conformance-')));
  }

  storage(): FileStorage {
    return new FileStorage(this.#gate.guard(new NodeDisk(this.path)), { segmentBytes: 64 * 1024, markDelay: 5, label: this.path });
  }

  async crashes(): Promise<readonly StoragePlace[]> {
    const copy = await Directory.make();
    // An abandoned operation may still be running in the thread pool.
    await this.#gate.quiet(async () => copyDirectory(this.path, copy.path));
    return [copy];
  }

  size(): Promise<number> {
    return bytesIn(this.path);
  }

  fail(): void {
    this.#gate.failing = true;
  }

  repair(): void {
    this.#gate.failing = false;
  }

  async close(): Promise<void> {
    await rm(this.path, { recursive: true });
  }
}

export const fileStorages: StorageUnderTest = {
  name: 'file, in a directory',
  capabilities: { durable: true },
  failing: true,
  create: () => Directory.make(),
};
