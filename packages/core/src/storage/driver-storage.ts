import { lengthOf, piecesOf } from '../actor/byte-chunks.js';
import { ConfigurationError, StoppedError, StorageError } from '../errors.js';
import { ChecksumFormat } from './checksum-format.js';
import { IS_NEW } from './is-new-key.js';
import type { PersistedData } from './offline-reader-interface.js';
import { type RecoveredStore, recoverStoredData } from './recover-stored-data.js';
import { REPLACEMENT_ADVICE } from './replacement-advice.js';
import type { LogRecord, Recovered, Storage, StorageCapabilities, StorageIdentity } from './storage.js';
import {
  MAX_APPEND_RECORDS,
  MAX_WRITE_BYTES,
  type StorageDriver,
  type StorageHost,
  type StorageOwner,
  type StoredRecord,
} from './storage-driver.js';
import { storageFailure } from './storage-failure.js';
import { type FormatChoice, PLAIN_FORMAT, SKIPS_CHECKSUMS } from './store-format.js';

const METHODS = ['lock', 'create', 'load', 'append', 'checkpoint', 'close'] as const;

/** Implements `Storage` on a `StorageDriver`: the lifecycle, the owner check, positions, checksums and error types. It can be opened once. */
export class DriverStorage implements Storage {
  readonly capabilities: StorageCapabilities = { durable: true };
  readonly freeBytes?: () => number;
  readonly #driver: StorageDriver;
  /** Aborts with the first error, or on `close`. Its reason is the error of every later call. */
  readonly #ended = new AbortController();
  readonly #pending = new Set<Promise<unknown>>();
  #state: 'new' | 'opening' | 'open' = 'new';
  #position = 0;
  /** Set by `open`. */
  #format = PLAIN_FORMAT;
  #owner: Promise<StorageOwner | undefined> | undefined;
  #identity: StorageIdentity | undefined;
  #closed: Promise<unknown> | undefined;

  /** Throws `ConfigurationError` (`BAD_PART`) if the driver lacks a method. */
  constructor(createDriver: (host: StorageHost) => StorageDriver) {
    this.#driver = createDriver({ signal: this.#ended.signal, fail: (cause) => void this.#fail(cause) });
    const missing = METHODS.filter((name) => typeof this.#driver?.[name] !== 'function');
    if (missing.length > 0)
      throw new ConfigurationError(
        'BAD_PART',
        `defineStorage: the driver lacks ${missing.join(', ')}. Return an object with these methods, and not a promise of one`,
      );
    if (this.#driver.freeBytes !== undefined) this.freeBytes = this.#driver.freeBytes.bind(this.#driver);
  }

  get stateDirectory(): string | undefined {
    return this.#driver.stateDirectory;
  }

  async open(identity: StorageIdentity & FormatChoice): Promise<Recovered> {
    if (this.#state !== 'new') throw new StorageError('STORAGE_LOCKED', 'this storage was already opened. Give every node its own');
    this.#state = 'opening';
    const { cluster, node, newGeneration } = identity;
    try {
      const owner = await (this.#owner ??= this.#lock());
      if (owner === undefined) await this.#call(async () => this.#driver.create({ cluster, node, generation: newGeneration }));
      else if (owner.cluster !== cluster || owner.node !== node)
        throw new StorageError(
          'FOREIGN_STORAGE',
          `the storage holds the data of node "${owner.node}" of cluster "${owner.cluster}", but was given to node "${node}" of cluster "${cluster}". Give each node its own`,
        );
      const { format, position, roles } = await this.#load('the storage');
      if (owner === undefined && roles.size > 0)
        throw new StorageError(
          'DAMAGED_LOG',
          `the storage has data, but the driver's lock returned no owner. Correct it. ${REPLACEMENT_ADVICE}`,
        );
      this.#ended.signal.throwIfAborted();
      this.#format = format ?? (identity[SKIPS_CHECKSUMS]?.() ? PLAIN_FORMAT : new ChecksumFormat());
      this.#position = position;
      this.#identity = identity;
      this.#state = 'open';
      return { generation: owner?.generation ?? newGeneration, position, roles };
    } catch (error) {
      await this.close().catch(() => {});
      throw error;
    }
  }

  /** @internal Takes the lock, which is held until `close`. */
  async [IS_NEW](): Promise<boolean> {
    return (await (this.#owner ??= this.#lock())) === undefined;
  }

  /** Reads the data of a stopped node without changing it, and closes the driver. Implements `DataCopy.read`. */
  async read(label: string): Promise<PersistedData> {
    try {
      const owner = await this.#lock();
      if (owner === undefined) throw new StorageError('NO_DATA', `${label} holds no node data`);
      const { cluster, node, generation } = owner;
      const { stateDirectory } = this;
      const { position, roles } = await this.#load(label);
      return { position, roles, cluster, node, generation, ...(stateDirectory !== undefined && { stateDirectory }) };
    } finally {
      // Nothing was written, so an error of `close` loses nothing, and must not hide the outcome.
      await this.close().catch(() => {});
    }
  }

  append(records: readonly LogRecord[]): Promise<unknown> {
    return this.#write(async () => {
      for (let start = 0; start < records.length;) {
        this.#ended.signal.throwIfAborted();
        const batch = this.#nextBatch(records, start);
        start += batch.length;
        await this.#driver.append(batch);
      }
    });
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<unknown> {
    const { signal } = this.#ended;
    const format = this.#format;
    let isComplete = false;
    function* chunks(): Generator<Uint8Array> {
      for (const chunk of format.encodeChunks(role, covers, state)) {
        signal.throwIfAborted();
        yield chunk;
      }
      isComplete = true;
    }
    return this.#write(async () => {
      // Recovery would take the records that are appended later, up to `covers`, as replaced.
      if (covers > this.#position)
        throw new StorageError(
          'INVALID_CHECKPOINT',
          `the checkpoint of ${role} covers all records below ${covers}, but the log ends at ${this.#position}. A checkpoint may cover only durable records`,
        );
      await this.#driver.checkpoint(role, covers, chunks());
      if (!isComplete) throw new Error(`the driver's checkpoint of ${role} completed before it had read all chunks`);
    });
  }

  close(): Promise<unknown> {
    this.#ended.abort(new StoppedError('STOPPED', 'the storage is closed'));
    // The microtask lets a call register as pending if it has caused this `close` synchronously, through `host.fail`.
    this.#closed ??= Promise.resolve()
      .then(() => Promise.allSettled(this.#pending))
      .then(() => this.#driver.close())
      .catch((cause) => Promise.reject(storageFailure(cause)));
    return this.#closed;
  }

  #lock(): Promise<StorageOwner | undefined> {
    return this.#call(async () => {
      const owner = (await this.#driver.lock()) ?? undefined;
      if (owner === undefined || [owner.cluster, owner.node, owner.generation].every((field) => typeof field === 'string')) return owner;
      throw new Error("the driver's lock must return undefined, or the cluster, node and generation that create has stored");
    });
  }

  #load(label: string): Promise<RecoveredStore> {
    return this.#call(async () => recoverStoredData(await this.#driver.load(), label));
  }

  /** Encodes the records from index `start` on that fit in one `append` of the driver, and assigns their positions. */
  #nextBatch(records: readonly LogRecord[], start: number): StoredRecord[] {
    const batch: StoredRecord[] = [];
    let bytes = 0;
    for (let i = start; i < records.length && batch.length < MAX_APPEND_RECORDS; i++) {
      const record = records[i]!;
      bytes += this.#format.headerBytes + lengthOf(piecesOf(record) ?? record.bytes);
      if (bytes > MAX_WRITE_BYTES && batch.length > 0) break;
      const position = this.#position++;
      batch.push({ position, role: record.role, bytes: this.#format.encodeRecord(position, record) });
    }
    return batch;
  }

  #write(work: () => Promise<void>): Promise<void> {
    if (this.#state === 'open') return this.#call(work);
    return Promise.reject(new StorageError('STORAGE_NOT_OPEN', 'the storage is not open. Wait for open to complete first'));
  }

  /** Calls the driver through the async function `work`. Fails if the storage has closed or failed, before or during the call. */
  async #call<T>(work: () => Promise<T>): Promise<T> {
    const { signal } = this.#ended;
    signal.throwIfAborted();
    const call = work();
    this.#pending.add(call);
    try {
      const result = await call;
      signal.throwIfAborted();
      return result;
    } catch (cause) {
      this.#fail(cause);
      throw signal.reason;
    } finally {
      this.#pending.delete(call);
    }
  }

  /** Before the storage is open, the failure reaches the node as the error of `open`. */
  #fail(cause: unknown): void {
    if (this.#ended.signal.aborted) return;
    const failure = storageFailure(cause);
    this.#ended.abort(failure);
    this.#identity?.fail?.(failure);
  }
}
