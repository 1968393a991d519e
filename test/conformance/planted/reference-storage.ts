import { StorageError } from '@synod/core';
import type { LogRecord, Recovered, Storage, StorageIdentity } from '@synod/core/storage';
import type { StoragePlace } from '@synod/core/testing';

export interface Checkpoint {
  readonly covers: number;
  readonly pieces: readonly Uint8Array[];
}

/** The durable data. It is immutable, and is replaced as a whole. */
export interface Data {
  readonly identity: StorageIdentity | undefined;
  /** All records by position. Readers skip the records that a checkpoint covers. */
  readonly log: readonly LogRecord[];
  readonly checkpoints: ReadonlyMap<string, Checkpoint>;
}

const EMPTY: Data = { identity: undefined, log: [], checkpoints: new Map() };

/** Waits for the next turn of the event loop, during which a crash may happen. */
export const moment = (): Promise<void> => new Promise((done) => setTimeout(done, 0));

export const sizeOf = ({ pieces }: Checkpoint): number => pieces.reduce((sum, { length }) => sum + length, 0);

const covered = ({ checkpoints }: Data, role: string): number => checkpoints.get(role)?.covers ?? 0;

/** A minimal durable storage in memory. A crash leaves either the old or the new data. */
export class ReferencePlace implements StoragePlace {
  data: Data;
  /** The other states that a crash may leave while an operation is in flight. */
  readonly underWay = new Set<() => readonly Data[]>();
  locked = false;
  failing = false;

  constructor(
    readonly make: (place: ReferencePlace) => ReferenceStorage,
    data = EMPTY,
  ) {
    this.data = data;
  }

  storage(): ReferenceStorage {
    return this.make(this);
  }

  async crashes(): Promise<readonly StoragePlace[]> {
    const left = [this.data, ...[...this.underWay].flatMap((parts) => parts())];
    return left.map((data) => new ReferencePlace(this.make, data));
  }

  async size(): Promise<number> {
    const { log, checkpoints } = this.data;
    const records = log.reduce((sum, { role, bytes }, at) => sum + (at < covered(this.data, role) ? 0 : bytes.length), 0);
    return [...checkpoints.values()].reduce((sum, checkpoint) => sum + sizeOf(checkpoint), records);
  }

  fail(): void {
    this.failing = true;
  }

  repair(): void {
    this.failing = false;
  }

  async close(): Promise<void> {}

  /** Runs `work`, during which a crash may also leave one of `parts`. */
  async while<T>(parts: () => readonly Data[], work: () => Promise<T>): Promise<T> {
    this.underWay.add(parts);
    try {
      return await work();
    } finally {
      this.underWay.delete(parts);
    }
  }
}

export class ReferenceStorage implements Storage {
  readonly capabilities = { durable: true };
  protected isOpen = false;
  protected failure: Error | undefined;
  #busy: Promise<unknown> = Promise.resolve();

  constructor(readonly place: ReferencePlace) {}

  async open(identity: StorageIdentity): Promise<Recovered> {
    this.lock();
    try {
      const known = this.place.data.identity ?? (await this.create(identity));
      this.checkIdentity(known, identity);
      this.isOpen = true;
      return this.recovered(this.place.data, known);
    } catch (error) {
      this.place.locked = false;
      throw error;
    }
  }

  append(records: readonly LogRecord[]): Promise<void> {
    return this.busy(() => this.write(records));
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
    return this.busy(async () => {
      this.check();
      const pieces = await this.pull(state);
      this.check();
      await this.replace(role, { covers, pieces });
    });
  }

  async close(): Promise<void> {
    await this.#busy;
    if (this.isOpen) this.place.locked = false;
    this.isOpen = false;
  }

  protected lock(): void {
    if (this.place.locked) throw new StorageError('STORAGE_LOCKED', 'in use');
    this.place.locked = true;
  }

  protected async create(identity: StorageIdentity): Promise<StorageIdentity> {
    await moment();
    this.place.data = { ...this.place.data, identity };
    return identity;
  }

  protected checkIdentity(known: StorageIdentity, { node, cluster }: StorageIdentity): void {
    if (known.node !== node || known.cluster !== cluster) throw new StorageError('FOREIGN_STORAGE', 'of another');
  }

  protected recovered(data: Data, { newGeneration: generation }: StorageIdentity): Recovered {
    const names = new Set([...data.log.map(({ role }) => role), ...data.checkpoints.keys()]);
    const roles = [...names].map((role) => {
      const checkpoint = data.checkpoints.get(role)?.pieces;
      const records = data.log.flatMap((record, at) => (record.role === role && at >= covered(data, role) ? [record.bytes] : []));
      return [role, { ...(checkpoint && { checkpoint }), records }] as const;
    });
    return { generation, position: data.log.length, roles: new Map(roles) };
  }

  protected check(): void {
    if (!this.isOpen) throw new StorageError('STORAGE_NOT_OPEN', 'not open');
    if (this.failure) throw this.failure;
    if (this.place.failing) throw new StorageError('STORAGE_FAILED', 'the disk is broken');
  }

  /** Returns the parts of a batch that a crash may leave. */
  protected parts(records: readonly LogRecord[]): readonly LogRecord[][] {
    return [records.slice(0, Math.ceil(records.length / 2)), [...records]];
  }

  protected async write(records: readonly LogRecord[]): Promise<void> {
    this.check();
    await this.place.while(() => this.parts(records).map((part) => this.with(part)), moment);
    this.check();
    this.place.data = this.with(records);
  }

  protected async pull(state: Iterable<Uint8Array>): Promise<readonly Uint8Array[]> {
    const pieces = [...state];
    await moment();
    return pieces;
  }

  protected async replace(role: string, checkpoint: Checkpoint): Promise<void> {
    await moment();
    const { data } = this.place;
    this.place.data = { ...data, checkpoints: new Map(data.checkpoints).set(role, checkpoint) };
  }

  protected with(records: readonly LogRecord[]): Data {
    const { data } = this.place;
    return { ...data, log: [...data.log, ...records] };
  }

  /** Runs work that `close` waits for. After the first error, every call fails with it. */
  protected busy(work: () => Promise<void>): Promise<void> {
    const doing = work().catch((error: Error) => {
      this.failed(error);
      throw error;
    });
    this.#busy = Promise.allSettled([this.#busy, doing]);
    return doing;
  }

  protected failed(error: Error): void {
    if (this.isOpen) this.failure ??= error;
  }
}
