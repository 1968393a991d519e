import { MemoryStorage } from '@synod/core';
import type { DataCopy, LogRecord, Recovered, StorageIdentity } from '@synod/core/storage';
import { finalize, map, type Observable } from 'rxjs';
import { follow } from '../support/follow.js';

/** The free space of a nearly full disk, which is less than the reserve of a log, and that of any other. */
const LOW_FREE_BYTES = 1e6;
const AMPLE_FREE_BYTES = 1e11;

/** A node's disk, which can be copied, and read while its node runs. */
export class Volume extends MemoryStorage {
  override readonly capabilities = { durable: true };
  /** The number of times that the volume was opened. */
  starts = 0;
  /** True for a copy that lacks later writes of its original, and for an original whose copy has taken over or caused its rejection. */
  isOutdated = false;
  /** True for an original if a voter may have recorded the start of its copy. */
  mayBeRejected = false;
  /** The cluster's id, once a node has reported it while it ran on this volume. */
  clusterId: string | undefined;
  /** The groups in which a node has voted and executed commands on this volume. */
  readonly replicas = new Set<string>();
  /** For a voter in a group, as `group generation`, the value of its `starts` that this volume has certainly recorded. */
  readonly knownStarts = new Map<string, number>();
  #identity: StorageIdentity | undefined;
  #writes: ((storage: MemoryStorage) => Observable<never>)[] = [];

  /** A restore would draw the generation from the system, and the history would not be repeatable. */
  constructor(
    readonly generation: string,
    private readonly isFull: () => boolean,
  ) {
    super();
  }

  /** The number of writes so far. */
  get version(): number {
    return this.#writes.length;
  }

  freeBytes(): number {
    return this.isFull() ? LOW_FREE_BYTES : AMPLE_FREE_BYTES;
  }

  override open(identity: StorageIdentity): Observable<Recovered> {
    this.starts++;
    this.#identity ??= { cluster: identity.cluster, node: identity.node, newGeneration: this.generation };
    return super.open({ ...identity, newGeneration: this.generation });
  }

  override append(records: readonly LogRecord[]): Observable<never> {
    this.#writes.push((storage) => storage.append(records));
    return super.append(records);
  }

  override checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
    const chunks = [...state];
    this.#writes.push((storage) => storage.checkpoint(role, covers, chunks));
    return super.checkpoint(role, covers, chunks);
  }

  clone(): Volume {
    const clone = new Volume(this.generation, this.isFull);
    this.#replayInto(clone);
    clone.starts = this.starts;
    clone.clusterId = this.clusterId;
    for (const group of this.replicas) clone.replicas.add(group);
    clone.isOutdated = this.isOutdated;
    clone.mayBeRejected = this.mayBeRejected;
    for (const [voter, starts] of this.knownStarts) clone.knownStarts.set(voter, starts);
    return clone;
  }

  /** Returns the data, or undefined if the volume was never opened. */
  read(): Recovered | undefined {
    return this.#identity && follow(this.#replayInto(new MemoryStorage()).open(this.#identity)).value;
  }

  /** The volume must have been opened. */
  asCopy(label: string): DataCopy {
    const identity = this.#identity!;
    const { cluster, node } = identity;
    const storage = this.#replayInto(new MemoryStorage());
    const data$ = storage.open(identity).pipe(
      map((data) => ({ ...data, cluster, node })),
      finalize(() => storage.close()),
    );
    return { label, read: () => data$ };
  }

  #replayInto(storage: MemoryStorage): MemoryStorage {
    if (this.#identity === undefined) return storage;
    follow(storage.open(this.#identity));
    for (const write of this.#writes) follow(write(storage));
    follow(storage.close());
    return storage;
  }
}
