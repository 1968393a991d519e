import { defer, EMPTY, type Observable, of, throwError } from 'rxjs';
import { MAX_RECORD_SLAB_BYTES } from '../encoding/slab.js';
import { unpinned } from '../encoding/unpinned.js';
import { errorFrom, StorageError } from '../errors.js';
import { IS_NEW } from './is-new-key.js';
import type { LogRecord, Recovered, Storage, StorageCapabilities, StorageIdentity } from './storage.js';
import { withLastRecords } from './with-last-records.js';

interface StoredRole {
  checkpoint?: Uint8Array[];
  /** The log position that `checkpoint` covers: it replaces the role's records below this position. */
  covers: number;
  records: { position: number; bytes: Uint8Array }[];
}

/**
 * In-memory storage, which keeps records as long as this object exists. To let a node recover, pass the same object to its next
 * incarnation. A node that restarts with a new object has lost its data, and the other nodes will not let it vote under its old name.
 */
export class MemoryStorage implements Storage {
  readonly capabilities: StorageCapabilities = { durable: false };
  readonly #roles = new Map<string, StoredRole>();
  readonly #unsynced = new Map<string, Uint8Array>();
  #identity: StorageIdentity | undefined;
  #position = 0;
  #open = false;
  /** The first error, if any. After it, nothing is acknowledged until the storage is opened again. */
  #failure: Error | undefined;

  open(identity: StorageIdentity): Observable<Recovered> {
    return defer(() => {
      if (this.#open) throw new StorageError('STORAGE_LOCKED', 'this memory storage is already open. Give every node its own');
      this.#identity ??= identity;
      const { node, cluster, newGeneration: generation } = this.#identity;
      if (node !== identity.node || cluster !== identity.cluster)
        throw new StorageError(
          'FOREIGN_STORAGE',
          `this memory storage holds the data of node "${node}" of cluster "${cluster}", but was given to node "${identity.node}" of cluster "${identity.cluster}". Give each node its own MemoryStorage(), and reuse it when that node restarts`,
        );
      this.#open = true;
      this.#failure = undefined;
      const roles = new Map(
        [...this.#roles].map(([role, { checkpoint, records }]) => [
          role,
          { ...(checkpoint && { checkpoint }), records: records.map(({ bytes }) => bytes) },
        ]),
      );
      return of({ generation, position: this.#position, roles: withLastRecords(roles, this.#unsynced) });
    });
  }

  /** @internal */
  [IS_NEW](): Observable<boolean> {
    return of(this.#identity === undefined);
  }

  append(records: readonly LogRecord[]): Observable<never> {
    const writeError = this.#writeError();
    if (writeError) return throwError(() => writeError);
    for (const { role, bytes } of records)
      this.#storedRole(role).records.push({ position: this.#position++, bytes: unpinned(bytes, MAX_RECORD_SLAB_BYTES) });
    return EMPTY;
  }

  keepUnsynced({ role, bytes }: LogRecord): boolean {
    if (this.#writeError()) return false;
    this.#unsynced.set(role, bytes);
    return true;
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
    return defer(() => {
      const writeError = this.#writeError();
      if (writeError) throw writeError;
      let checkpoint: Uint8Array[];
      try {
        checkpoint = Array.from(state, unpinned);
      } catch (error) {
        this.#failure = errorFrom(error);
        throw error;
      }
      const stored = this.#storedRole(role);
      stored.checkpoint = checkpoint;
      stored.covers = covers;
      stored.records = stored.records.filter(({ position }) => position >= covers);
      return EMPTY;
    });
  }

  close(): Observable<never> {
    this.#open = false;
    return EMPTY;
  }

  #writeError(): Error | undefined {
    if (!this.#open) return new StorageError('STORAGE_NOT_OPEN', 'this memory storage is not open. Wait for open to complete first');
    return this.#failure;
  }

  #storedRole(role: string): StoredRole {
    return this.#roles.getOrInsertComputed(role, () => ({ covers: 0, records: [] }));
  }
}
