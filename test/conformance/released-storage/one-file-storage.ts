// The example storage of release 0.9, unchanged except for the package names in its imports. Do not update it.
import { setImmediate } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { StoppedError, StorageError, SynodError } from '@synod/core';
import { type Disk, type DiskFile, type LogRecord, type Recovered, STORAGE, type Storage, type StorageIdentity } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { ContainerModule } from 'inversify';
import { from, lastValueFrom, type ObservableInput } from 'rxjs';

type Role = { checkpoint?: Uint8Array[]; records: { position: number; bytes: Uint8Array }[] };
/** The full state of the storage, stored in the first frame. Every other frame is a batch of records. */
type StoredState = { cluster: string; node: string; generation: string; position: number; roles: Map<string, Role> };

const [FILE, TEMPORARY_FILE, HEADER_BYTES] = ['data', 'data.next', 12];

const toPromise = <T>(input: ObservableInput<T>): Promise<T> => lastValueFrom(from(input), { defaultValue: undefined as T });

const add = (stored: StoredState, batch: readonly LogRecord[]): void => {
  for (const { role, bytes } of batch) {
    const found = stored.roles.get(role) ?? { records: [] };
    found.records.push({ position: stored.position++, bytes });
    stored.roles.set(role, found);
  }
};

/** Frame header: the length and checksum of the contents, and a checksum of both and the offset, so that a stray copy is invalid. */
const frame = (at: number, contents: unknown): Buffer => {
  const body = serialize(contents);
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), body]);
  bytes.writeUInt32BE(body.length, 0);
  bytes.writeUInt32BE(crc32(body), 4);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, 8), at >>> 0), 8);
  return bytes;
};

const bodyAt = (bytes: Buffer, at: number): Buffer | undefined => {
  if (at + HEADER_BYTES > bytes.length || crc32(bytes.subarray(at, at + 8), at >>> 0) !== bytes.readUInt32BE(at + 8)) return undefined;
  const body = bytes.subarray(at + HEADER_BYTES, at + HEADER_BYTES + bytes.readUInt32BE(at));
  return crc32(body) === bytes.readUInt32BE(at + 4) ? body : undefined;
};

/**
 * Keeps everything in memory and in one file: the state at the last checkpoint, then a frame for each batch. An incomplete frame is the last batch, torn
 * by a crash, unless a complete one follows it. Damage to the very last batch looks the same: `synod/storage-file` writes a mark after it.
 */
export class OneFileStorage implements Storage {
  readonly capabilities = { durable: true };
  /** Serializes operations. An error breaks the promise chain, so nothing after it is ever acknowledged. */
  #queue: Promise<unknown> = Promise.resolve();
  #locked = false;
  #open: { readonly file: DiskFile; readonly stored: StoredState; end: number } | undefined;
  #closed: Promise<void> | undefined;

  constructor(readonly disk: Disk) {}

  open({ cluster, node, newGeneration }: StorageIdentity): Promise<Recovered> {
    return this.#enqueue(async () => {
      this.#locked = await toPromise(this.disk.lock());
      if (!this.#locked) throw new StorageError('STORAGE_LOCKED', 'another storage has this directory open; stop it first');
      try {
        if ((await toPromise(this.disk.list())).includes(FILE)) await this.#read();
        else await this.#rewrite({ cluster, node, generation: newGeneration, position: 0, roles: new Map() });
        const { stored } = this.#opened;
        if (stored.cluster !== cluster || stored.node !== node)
          throw new StorageError('FOREIGN_STORAGE', `the data belongs to node ${stored.node} of cluster ${stored.cluster}`);
        const { generation, position } = stored;
        const roles = [...stored.roles].map(
          ([name, role]) => [name, { ...role, records: role.records.map(({ bytes }) => bytes) }] as const,
        );
        return { generation, position, roles: new Map(roles) };
      } catch (error) {
        await this.#release();
        throw error;
      }
    });
  }

  append(records: readonly LogRecord[]): Promise<void> {
    return this.#enqueue(async () => {
      const open = this.#opened;
      if (records.length === 0) return;
      const bytes = frame(open.end, records);
      await toPromise(open.file.writeDurably(open.end, bytes));
      open.end += bytes.length;
      add(open.stored, records);
    });
  }

  async checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
    const collected = collectChunks(state);
    // Appends continue meanwhile. A failure here breaks the chain too.
    await collected.catch(() => {});
    return this.#enqueue(async () => {
      const { stored, file } = this.#opened;
      const records = (stored.roles.get(role)?.records ?? []).filter(({ position }) => position >= covers);
      await this.#rewrite({ ...stored, roles: new Map(stored.roles).set(role, { checkpoint: await collected, records }) });
      await toPromise(file.close());
    });
  }

  close(): Promise<void> {
    const release = () => this.#release();
    this.#closed ??= this.#queue.then(release, release);
    this.#queue = this.#closed.then(() => Promise.reject(new StoppedError('STOPPED', 'the storage is closed')));
    this.#queue.catch(() => {});
    return this.#closed;
  }

  async #read(): Promise<void> {
    const file = await toPromise(this.disk.open(FILE, 'existing'));
    const { buffer, byteOffset, length } = await toPromise(file.read(0, file.size));
    const bytes = Buffer.from(buffer, byteOffset, length);
    const damaged = (at: number) => new StorageError('DAMAGED_LOG', `${FILE} is damaged at byte ${at}: acknowledged records are lost`);
    const first = bodyAt(bytes, 0);
    // The file was renamed only once it was complete.
    if (first === undefined) throw damaged(0);
    const stored: StoredState = deserialize(first);
    let end = HEADER_BYTES + first.length;
    for (let body = bodyAt(bytes, end); body; body = bodyAt(bytes, end)) {
      add(stored, deserialize(body));
      end += HEADER_BYTES + body.length;
    }
    // The last batch may be torn, but was never acknowledged. No batch starts before the previous one is durable.
    for (let at = end + 1; at < length; at++) if (bodyAt(bytes, at)) throw damaged(end);
    await toPromise(file.truncate(end));
    // The writes of a crashed process are visible, but neither the contents nor the directory entry need be on disk yet.
    await toPromise(file.sync());
    await toPromise(this.disk.syncDirectory());
    this.#open = { file, stored, end };
  }

  /** Writes a new file, and makes it durable before it replaces the old one. */
  async #rewrite(stored: StoredState): Promise<void> {
    if ((await toPromise(this.disk.list())).includes(TEMPORARY_FILE)) await toPromise(this.disk.remove(TEMPORARY_FILE));
    const file = await toPromise(this.disk.open(TEMPORARY_FILE, 'create'));
    const bytes = frame(0, stored);
    await toPromise(file.writeDurably(0, bytes));
    await toPromise(this.disk.rename(TEMPORARY_FILE, FILE));
    await toPromise(this.disk.syncDirectory());
    this.#open = { file, stored, end: bytes.length };
  }

  get #opened() {
    if (this.#open) return this.#open;
    throw new StorageError('STORAGE_NOT_OPEN', 'wait for open to complete first');
  }

  async #release(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    if (open) await toPromise(open.file.close());
    if (this.#locked) await toPromise(this.disk.unlock());
    this.#locked = false;
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#queue.then(work).catch((error) => {
      throw error instanceof SynodError ? error : new StorageError('STORAGE_FAILED', `the disk failed: ${error}`, { cause: error });
    });
    this.#queue = next;
    next.catch(() => {});
    return next;
  }
}

/** Reads the state chunk by chunk, yielding to other work in between. */
const collectChunks = async (state: Iterable<Uint8Array>): Promise<Uint8Array[]> => {
  const chunks: Uint8Array[] = [];
  for (const chunk of state) {
    chunks.push(chunk);
    await setImmediate();
  }
  return chunks;
};

/** The storage as a part of a deployment. */
export const oneFileStorage = (options: { readonly directory: string }): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(STORAGE)
      .toDynamicValue(() => new OneFileStorage(new NodeDisk(options.directory)))
      .inSingletonScope();
  });
