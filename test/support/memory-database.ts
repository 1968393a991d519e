/* Imports only types, so that it also works with the `defineStorage` of a release. */
import type { StorageDriver, StorageOwner, StoredRecord } from '@synod/core/storage';

export interface StoredCheckpoint {
  role: string;
  covers: number;
  chunks: Uint8Array[];
}

/** The data of a storage driver in memory, which a test may inspect and damage. It has no lock. */
export class MemoryDatabase {
  owner: StorageOwner | undefined;
  records: StoredRecord[] = [];
  checkpoints: StoredCheckpoint[] = [];

  /** Returns a deep copy. */
  clone(): MemoryDatabase {
    return Object.assign(new MemoryDatabase(), structuredClone({ ...this }));
  }

  driver(): StorageDriver {
    return {
      lock: async () => this.owner,
      create: async (owner) => (this.owner = owner),
      load: async () => this.clone(),
      append: async (records) => this.records.push(...records.map((record) => ({ ...record, bytes: new Uint8Array(record.bytes) }))),
      checkpoint: async (role, covers, source) => {
        const chunks = Array.from(source, (chunk) => new Uint8Array(chunk));
        this.checkpoints = [...this.checkpoints.filter((checkpoint) => checkpoint.role !== role), { role, covers, chunks }];
        this.records = this.records.filter((record) => record.role !== role || record.position >= covers);
      },
      close: async () => {},
    };
  }
}
