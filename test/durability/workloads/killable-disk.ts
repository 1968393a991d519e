import type { Disk, DiskFile } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { defer, finalize, map, NEVER, type Observable, type ObservableInput } from 'rxjs';
import { done } from '../../support/storage.js';

type Method = (...args: unknown[]) => ObservableInput<unknown>;

/** A real disk whose user can be stopped just before a sync, as if its process were killed. The page cache keeps the unsynced changes. */
export class KillableDisk {
  readonly disk: Disk;
  readonly #real: NodeDisk;
  readonly #openFiles = new Set<DiskFile>();
  #operationsInFlight = 0;
  #previousOperation = '';
  #killPoint: { readonly operations: RegExp; readonly isTorn: boolean; readonly onKilled: () => void } | undefined;
  #isKilled = false;

  constructor(directory: string) {
    this.#real = new NodeDisk(directory);
    this.disk = this.#intercept(this.#real);
  }

  /** Resolves once no operation is in flight. */
  async idle(): Promise<void> {
    do await new Promise((resolve) => setTimeout(resolve, 1));
    while (this.#operationsInFlight > 0);
  }

  /**
   * Starts `work`, and stops it at the first operation that matches `operations`, such as `rename IDENTITY.tmp, syncDirectory`: the previous
   * and the current operation. A durable write reaches only the page cache. If `isTorn`, its first half reaches the disk instead.
   */
  async killDuring(work: () => Promise<void>, operations: RegExp, isTorn = false): Promise<void> {
    await new Promise<void>((onKilled, reject) => {
      this.#killPoint = { operations, isTorn, onKilled };
      work().then(() => reject(new Error(`no operation matched ${operations}`)), reject);
    });
    await this.idle();
    for (const file of this.#openFiles) await done(file.close());
    await done(this.#real.unlock());
  }

  #intercept<T extends Disk | DiskFile>(target: T, fileName?: string): T {
    return new Proxy(target, {
      get: (_, method: string) => {
        const value: unknown = Reflect.get(target, method);
        if (typeof value !== 'function') return value;
        if (method === 'readNow' || method === 'readRangeNow') return value.bind(target);
        return (...args: unknown[]) => defer(() => this.#perform(target, method, args, fileName ?? args[0]));
      },
    });
  }

  #perform(target: Disk | DiskFile, method: string, args: unknown[], name: unknown): Observable<unknown> {
    if (this.#isKilled) return NEVER;
    const operation = `${method} ${name ?? ''}`.trim();
    if (this.#killPoint?.operations.test(`${this.#previousOperation}, ${operation}`)) {
      const { isTorn, onKilled } = this.#killPoint;
      this.#isKilled = true;
      if (method !== 'writeDurably') onKilled();
      else {
        const [file, position, bytes] = [target as DiskFile, ...(args as [number, Uint8Array])];
        void done(isTorn ? file.writeDurably(position, bytes.subarray(0, bytes.length / 2)) : file.write(position, bytes)).then(onKilled);
      }
      return NEVER;
    }
    this.#previousOperation = operation;
    this.#operationsInFlight++;
    if (method === 'close') this.#openFiles.delete(target as DiskFile);
    return defer(() => (Reflect.get(target, method) as Method).apply(target, args)).pipe(
      map((result) => {
        if (method !== 'open') return result;
        this.#openFiles.add(result as DiskFile);
        return this.#intercept(result as DiskFile, String(name));
      }),
      finalize(() => this.#operationsInFlight--),
    );
  }
}
