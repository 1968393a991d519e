import { AsyncSubject, type Observable } from 'rxjs';
import { digestText } from '../encoding/digest.js';
import type { Disk, DiskFile } from '../storage/disk.js';
import type { Delay } from './delay-distributions.js';
import { DiskContents, type SyncPoint } from './disk-contents.js';
import type { DiskMedium, DiskOperation, InFlight } from './disk-operation-types.js';
import type { SeededRandom } from './seeded-random.js';
import type { ChildScheduler } from './virtual-scheduler.js';

/** Describes a disk operation: its latency, its effect, and the partial effect that a crash during it may leave. */
interface OperationSpec<T> {
  readonly latency: Delay;
  /** Performs the operation after its latency has elapsed. A thrown error becomes the operation's error. */
  readonly act: () => T;
  readonly tear?: InFlight['tear'];
  /** The contents of the file that this disk operation writes to, if any. */
  readonly contents?: DiskContents;
  /** Called if fault injection makes this operation's sync fail. Randomly decides which of the unsynced data is lost. */
  readonly fail?: (random: SeededRandom) => void;
}

/**
 * A simulated disk as one incarnation of a process sees it. As in an operating system, operations start when called, not on subscription;
 * with a latency of 0 they complete synchronously. After `kill`, no operation completes or has any effect.
 */
export class MountedDisk implements Disk {
  #alive = true;

  constructor(
    readonly disk: DiskMedium,
    private readonly scheduler: ChildScheduler,
  ) {}

  get alive(): boolean {
    return this.#alive && this.scheduler.alive;
  }

  kill(): void {
    this.#alive = false;
  }

  lock(): Observable<boolean> {
    return this.performOnMetadata('lock', '', () => this.disk.lock(this));
  }

  unlock(): Observable<void> {
    return this.performOnMetadata('unlock', '', () => this.disk.unlock(this));
  }

  list(): Observable<readonly string[]> {
    return this.performOnMetadata('list', '', () => [...this.disk.names.keys()].sort());
  }

  open(name: string, mode: 'create' | 'existing'): Observable<DiskFile> {
    const { disk } = this;
    if (mode === 'existing') return this.performOnMetadata('open', name, () => new MountedFile(this, name, this.#existing(name)));
    return this.#change('create', name, () => {
      if (disk.names.has(name)) throw platformError('EEXIST', `file already exists: ${name}`);
      const contents = new DiskContents();
      disk.change({ change: 'set', name, contents });
      return new MountedFile(this, name, contents);
    });
  }

  rename(from: string, to: string): Observable<void> {
    return this.#change('rename', from, () => this.disk.change({ change: 'rename', from, to, contents: this.#existing(from) }));
  }

  remove(name: string): Observable<void> {
    return this.#change('remove', name, () => this.disk.change({ change: 'remove', name, contents: this.#existing(name) }));
  }

  syncDirectory(): Observable<void> {
    const point = this.disk.directoryPoint();
    return this.perform('syncDirectory', '', { latency: this.disk.latency.sync, act: () => this.disk.settleDirectory(point) });
  }

  /** Starts an operation. The returned observable emits the result of `act`, and completes. */
  perform<T>(operation: DiskOperation, name: string, { latency, act, tear, contents, fail }: OperationSpec<T>): Observable<T> {
    const { disk, scheduler } = this;
    const answer = new AsyncSubject<T>();
    scheduler.markCrashPoint();
    if (!this.alive) return answer;
    const fault = disk.faultOf(operation, name);
    disk.trace?.record('disk', disk.node, operation, digestText(name), disk.trace.sink && { operation, file: name });
    const inFlight: InFlight | undefined = tear && !(fault instanceof Error) ? { contents, tear } : undefined;
    if (inFlight !== undefined) disk.inFlight.add(inFlight);
    scheduler.markCrashPoint();
    if (fault === 'hang') return answer;
    const finish = (): void => {
      if (!this.alive) return;
      if (inFlight !== undefined) disk.inFlight.delete(inFlight);
      let result: T;
      try {
        if (fault === 'failed sync') fail?.(disk.random);
        if (fault !== undefined) throw fault instanceof Error ? fault : platformError('EIO', `i/o error, ${operation} ${name}`);
        result = act();
      } catch (error) {
        answer.error(error);
        return;
      }
      scheduler.markCrashPoint();
      if (!this.alive) return;
      answer.next(result);
      answer.complete();
    };
    const ms = latency(disk.random);
    if (ms === 0) finish();
    else this.scheduler.schedule(finish, ms);
    return answer;
  }

  performOnMetadata<T>(operation: DiskOperation, name: string, act: () => T): Observable<T> {
    return this.perform(operation, name, { latency: this.disk.latency.name, act });
  }

  #change<T>(operation: DiskOperation, name: string, act: () => T): Observable<T> {
    const tear = (keep: () => boolean): void => {
      try {
        if (keep()) act();
      } catch {
        // The operation would have failed, but its process is dead, so the error is dropped.
      }
    };
    return this.perform(operation, name, { latency: this.disk.latency.name, act, tear });
  }

  #existing(name: string): DiskContents {
    const contents = this.disk.names.get(name);
    if (contents === undefined) throw platformError('ENOENT', `no such file: ${name}`);
    return contents;
  }
}

/** An open file. As on POSIX, it stays usable after it is renamed or removed. */
class MountedFile implements DiskFile {
  #open = true;
  /** True if this handle has written data that no sync has covered. */
  #dirty = false;

  constructor(
    private readonly mounted: MountedDisk,
    private readonly name: string,
    private readonly contents: DiskContents,
  ) {}

  get size(): number {
    return this.contents.size;
  }

  read(position: number, length: number): Observable<Uint8Array> {
    return this.#perform('read', { latency: this.mounted.disk.latency.read, act: () => this.contents.read(position, length) });
  }

  write(position: number, bytes: Uint8Array): Observable<void> {
    const { contents } = this;
    this.#dirty = true;
    return this.#perform('write', {
      latency: this.mounted.disk.latency.write,
      act: () => contents.write(position, bytes),
      tear: (keep, torn = contents) => torn.write(position, bytes, keep),
    });
  }

  writeNow(position: number, bytes: Uint8Array): boolean {
    if (this.mounted.alive) this.contents.write(position, bytes.slice());
    return this.mounted.alive;
  }

  sync(): Observable<void> {
    const { contents } = this;
    const point = contents.syncPoint();
    this.#dirty = false;
    return this.#perform('sync', {
      latency: this.mounted.disk.latency.sync,
      act: () => contents.completeSync(point),
      fail: (random) => contents.failSync(point, random),
    });
  }

  /**
   * Writes and syncs. As on a real disk, earlier writes are synced too only if they went through this handle. Data written by an earlier
   * process may exist only in the page cache.
   */
  writeDurably(position: number, bytes: Uint8Array): Observable<void> {
    const { contents } = this;
    const { write, sync } = this.mounted.disk.latency;
    const all = this.#dirty;
    const point = (): SyncPoint => (all ? contents.syncPoint() : contents.writePoint(position, bytes.length));
    return this.#perform('writeDurably', {
      latency: (random) => write(random) + sync(random),
      act: () => {
        contents.write(position, bytes);
        contents.completeSync(point());
      },
      tear: (keep, torn = contents) => torn.write(position, bytes, keep),
      fail: (random) => {
        contents.write(position, bytes);
        contents.failSync(point(), random);
      },
    });
  }

  truncate(size: number): Observable<void> {
    const { contents } = this;
    this.#dirty = true;
    return this.#perform('truncate', {
      latency: this.mounted.disk.latency.write,
      act: () => contents.truncate(size),
      tear: (keep, torn = contents) => {
        if (keep()) torn.truncate(size);
      },
    });
  }

  close(): Observable<void> {
    return this.mounted.performOnMetadata('close', this.name, () => {
      this.#open = false;
    });
  }

  #perform<T>(operation: DiskOperation, spec: OperationSpec<T>): Observable<T> {
    const act = (): T => {
      if (!this.#open) throw platformError('EBADF', `${operation} on closed file ${this.name}`);
      return spec.act();
    };
    return this.mounted.perform(operation, this.name, { ...spec, act, contents: this.contents });
  }
}

/** Creates an error with a `code`, like the platform's I/O errors. */
export const platformError = (code: string, message: string): Error & { readonly code: string } =>
  Object.assign(new Error(`${code}: ${message}`), { code });
